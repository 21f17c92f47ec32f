/**
 * Shows a node's internal state as a tree. Short values fit on a line; long ones are collapsible.
 */

import { element, findPart } from '../ui/dom';
import type { NodeStateResponse } from '../worker/protocol';
import { quoteValue } from '../../common/quote-value';

/** Maximum length, in characters, of a value shown on one line. */
const LINE_MAX = 160;
/** Maximum number of entries shown per list or object. */
const ENTRIES_MAX = 100;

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
  private node = 0;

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
    if (line.length <= LINE_MAX && !isLong) return this.leaf(path, isInList ? '' : name, line);
    const shown = entries
      .slice(0, ENTRIES_MAX)
      .map(([key, each]) => this.branch(path, key, each, isList));
    const more = entries.length - shown.length;
    const rest = more > 0 ? [element('li', 'muted', `and ${more} more`)] : [];
    const summary = element('summary', '', name, element('span', 'muted', ` ${entries.length}`));
    const details = element('details', '', summary, element('ul', '', ...shown, ...rest));
    details.open = this.isOpen.get(path) ?? parentPath === '';
    details.addEventListener('toggle', () => {
      this.isOpen.set(path, details.open);
    });
    return element('li', '', details);
  }

  private leaf(path: string, name: string, line: string): HTMLElement {
    this.now.set(path, line);
    const isNew = this.before.size > 0 && this.before.get(path) !== line;
    return element('li', isNew ? 'changed' : '', element('b', '', name), ` ${line}`);
  }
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
