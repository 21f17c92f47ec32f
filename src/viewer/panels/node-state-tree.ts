/**
 * Shows a node's internal state as a tree. Short values fit on a line, long ones are collapsible,
 * and lists of flat records, such as a membership view, are tables.
 */

import { nodeName } from '../../host/base/address';
import { element, findPart } from '../ui/dom';
import type { NodeStateResponse } from '../worker/protocol';
import { quoteValue } from '../../common/quote-value';

/** Maximum length, in characters, of a value shown on one line. */
const LINE_MAX = 160;
/** Maximum number of entries shown per list or object. */
const ENTRIES_MAX = 100;
const COLUMNS_MAX = 6;
/** The columns that hold addresses, by their path. */
const ADDRESSES = /^\/(members\/member|ring\/(owners|next)\/(address|place))$/;

export class StateView {
  /**
   * The text that each tree entry had in the previous redraw, by path. It is used to highlight
   * changed values.
   */
  private before = new Map<string, string>();
  private now = new Map<string, string>();
  /**
   * Whether each branch of the tree is expanded, by path. It keeps branches open across redraws.
   */
  private readonly isOpen = new Map<string, boolean>();
  /** The node whose state was shown last. */
  node = 0;

  constructor(private readonly view: HTMLElement) {}

  show({ node, state }: NodeStateResponse): void {
    if (node !== this.node) this.now.clear();
    this.node = node;
    this.before = this.now;
    this.now = new Map();
    const parts =
      state === undefined
        ? [element('li', 'muted', 'The node is not running.')]
        : entriesOf(state).map(([name, value]) => this.branch('', name, value));
    findPart(this.view, 'node-state').replaceChildren(...parts);
  }

  private branch(parentPath: string, name: string, value: unknown, isInList = false): HTMLElement {
    const path = `${parentPath}/${name}`;
    const line = formatInline(value);
    const entries = entriesOf(value);
    const isList = Array.isArray(value);
    const isLong = isList && entries.some(([, each]) => typeof each === 'object');
    const hasList = entries.some(([, each]) => Array.isArray(each) && columnsOf(each));
    if (line.length <= LINE_MAX && !isLong && !hasList)
      return this.leaf(path, isInList ? '' : name, line);
    const some = entries.slice(0, ENTRIES_MAX);
    const columns = isList ? columnsOf(some.map(([, each]) => each)) : undefined;
    const shown = columns
      ? [element('li', '', this.table(path, columns, some))]
      : some.map(([key, each]) => this.branch(path, key, each, isList));
    const more = entries.length - some.length;
    const rest = more > 0 ? [element('li', 'muted', `and ${more} more`)] : [];
    const summary = element('summary', '', name, element('span', 'muted', ` ${entries.length}`));
    const details = element('details', '', summary, element('ul', '', ...shown, ...rest));
    details.open = this.isOpen.get(path) ?? parentPath === '';
    details.addEventListener('toggle', () => {
      this.isOpen.set(path, details.open);
    });
    return element('li', '', details);
  }

  private table(path: string, columns: readonly string[], rows: [string, unknown][]): HTMLElement {
    const words = (name: string) => name.replace(/(?<=[a-z])[A-Z]/g, (c) => ` ${c.toLowerCase()}`);
    const head = element('tr', '', ...columns.map((name) => element('th', '', words(name))));
    const body = rows.map(([index, row]) => {
      const cells = columns.map((name) => {
        const value = (row as Record<string, unknown>)[name];
        const text = formatCell(value, ADDRESSES.test(`${path}/${name}`));
        return element('td', this.styleOf(`${path}/${index}/${name}`, text), text);
      });
      return element('tr', '', ...cells);
    });
    return element('table', '', element('thead', '', head), element('tbody', '', ...body));
  }

  private leaf(path: string, name: string, line: string): HTMLElement {
    return element('li', this.styleOf(path, line), element('b', '', name), ` ${line}`);
  }

  /** Remembers an entry's text, and returns the class that highlights it if it has changed. */
  private styleOf(path: string, text: string): string {
    this.now.set(path, text);
    return this.before.size > 0 && this.before.get(path) !== text ? 'changed' : '';
  }
}

/** Returns the fields of a list of records, or undefined if they do not fit a table. */
function columnsOf(list: readonly unknown[]): string[] | undefined {
  const records = list
    .slice(0, ENTRIES_MAX)
    .map((each) => (Array.isArray(each) ? [] : entriesOf(each)));
  const isFlat = records.every(
    (fields) => fields.length > 0 && fields.every(([, value]) => typeof value !== 'object'),
  );
  const names = [...new Set(records.flat().map(([name]) => name))];
  return isFlat && names.length > 0 && names.length <= COLUMNS_MAX ? names : undefined;
}

function formatCell(value: unknown, isAddress: boolean): string {
  if (value === undefined) return '';
  if (isAddress && typeof value === 'number') return nodeName(value);
  return typeof value === 'string' && /^[a-z]{1,20}$/.test(value) ? value : formatInline(value);
}

function entriesOf(value: unknown): [name: string, value: unknown][] {
  const isCompound = typeof value === 'object' && value !== null;
  return isCompound ? Object.entries(value).filter(([, each]) => each !== undefined) : [];
}

/**
 * Formats a value on one line, such as `member 3, state alive`. Stops adding entries once the line
 * is longer than `LINE_MAX`.
 */
function formatInline(value: unknown): string {
  if (typeof value === 'string') return quoteValue(value);
  if (typeof value !== 'object' || value === null) return String(value);
  const entries = entriesOf(value);
  if (entries.length === 0) return 'none';
  let line = '';
  for (const [name, each] of entries) {
    const text =
      typeof each === 'object' && each !== null ? `(${formatInline(each)})` : formatInline(each);
    line += `${line === '' ? '' : ', '}${Array.isArray(value) ? '' : `${name} `}${text}`;
    if (line.length > LINE_MAX) break;
  }
  return line;
}
