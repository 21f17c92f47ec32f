/** A table of what a custom store's `inspect()` returns, with one column per node. */

import { nodeName } from '../../host/base/address';
import { element } from '../ui/dom';
import type { NodeStateResponse } from '../worker/protocol';
import { formatInline } from './node-state-tree';

const ROWS_MAX = 7;

/** Formats a list of records, such as a log, by its length and its newest entry. */
function formatField(value: unknown): string {
  const last: unknown = Array.isArray(value) ? value.at(-1) : undefined;
  if (typeof last !== 'object') return formatInline(value);
  const { length } = value as readonly unknown[];
  return `${length} ${length === 1 ? 'entry:' : 'entries, last:'} ${formatInline(last)}`;
}

/**
 * @param states the state of each node's store; undefined for a node that is down
 * @param key if the state has a field with this name, as a map of keys does, only it is shown
 * @returns no elements if the store has no state to show
 */
export function drawStoreStates(
  title: string,
  states: readonly NodeStateResponse[],
  key = '',
): HTMLElement[] {
  const fields = states.map(({ state }) => {
    if (state === undefined) return undefined;
    const isCompound = typeof state === 'object' && state !== null;
    return new Map<string, unknown>(isCompound ? Object.entries(state) : [['state', state]]);
  });
  const all = [...new Set(fields.flatMap((each) => [...(each?.keys() ?? [])]))];
  if (all.length === 0) return [];
  const names = all.includes(key) ? [key] : all;
  const rows = names.slice(0, ROWS_MAX).map((name) => {
    const cells = fields.map((own) => {
      const text = own === undefined ? 'down' : own.has(name) ? formatField(own.get(name)) : '–';
      const cell = element('td', own?.has(name) === true ? '' : 'muted', text);
      cell.title = text;
      return cell;
    });
    return element('tr', '', element('th', '', name), ...cells);
  });
  const heads = states.map(({ node }) => element('th', '', nodeName(node)));
  const head = element('thead', '', element('tr', '', element('td', ''), ...heads));
  const more = names.length > ROWS_MAX ? ` (${ROWS_MAX} of ${names.length} fields)` : '';
  return [
    element('h2', '', `${title}${more}`),
    element('table', 'store-states', head, element('tbody', '', ...rows)),
  ];
}
