/** Formats what a plug-in's `inspect()` returns as a table, with one column per node. */

import { formatValue } from '../../explain/format/message-fields';
import { isCompound, snapshotOf } from '../../explain/format/state-diff';

export interface StateTable {
  readonly nodes: readonly string[];
  /** A cell is undefined if its node is down. */
  readonly rows: readonly { path: string; cells: readonly (string | undefined)[] }[];
  readonly omitted: number;
}

const CELL_MAX = 200;
const ITEMS_MAX = 8;

/**
 * @param states by the name of the node; undefined for a node that is down
 * @param key comes first, if it is a field of the state or of one of the state's fields
 * @param paths the fields that come next
 */
export function tabulate(
  states: ReadonlyMap<string, unknown>,
  rowsMax: number,
  key = '',
  paths: readonly string[] = [],
): StateTable {
  const first: string[] = [];
  const fields = Array.from(states.values(), (state) => {
    if (state === undefined) return undefined;
    const copy = snapshotOf(state);
    const own = new Map(isCompound(copy) ? Object.entries(copy) : [['state', copy]]);
    for (const [name, value] of [...own]) {
      if (!isCompound(value) || !Object.hasOwn(value, key)) continue;
      own.set(`${name}.${key}`, value[key]);
      first.push(`${name}.${key}`);
    }
    return own;
  });
  const all = new Set(fields.flatMap((own) => [...(own?.keys() ?? [])]));
  const ordered = [...new Set([key, ...first, ...paths, ...all])].filter((path) => all.has(path));
  const rows = ordered.slice(0, rowsMax).map((path) => {
    return { path, cells: fields.map((own) => own && formatField(own.get(path))) };
  });
  return { nodes: [...states.keys()], rows, omitted: all.size - rows.length };
}

/** Formats a list of records, such as a log, by its length and its newest entry. */
function formatField(value: unknown): string {
  if (value === undefined) return 'none';
  if (Array.isArray(value) && value.length > 1 && isCompound(value.at(-1)))
    return `${value.length} entries, last: ${formatField(value.at(-1))}`;
  const text = formatValue(value, ITEMS_MAX);
  return text.length > CELL_MAX ? `${text.slice(0, CELL_MAX)}…` : text;
}
