/** Filters dbg.log entries by node, key, time and text. */

import { type Address, parseLoggedAddress } from '../host/base/address';
import type { LogEntry } from './dbg-log';

/** A filter for dbg.log entries. An entry must match every field that is set. */
export interface LogFilter {
  /** The node that logged the entry. */
  readonly node?: Address | undefined;
  /** A key, which must match the entry's key exactly. */
  readonly key?: string | undefined;
  /** The earliest tick to include. */
  readonly from?: number | undefined;
  /** The latest tick to include. */
  readonly to?: number | undefined;
  /** A case-insensitive substring of the entry's text. */
  readonly grep?: string | undefined;
}

export function matchesFilter({ address, time, text }: LogEntry, filter: LogFilter): boolean {
  const { node, key, from = 0, to = Infinity, grep } = filter;
  if (time < from || time > to) return false;
  if (node !== undefined && parseLoggedAddress(address) !== node) return false;
  if (key !== undefined && !containsKey(text, key)) return false;
  return grep === undefined || text.toLowerCase().includes(grep.toLowerCase());
}

/** The delimiters that can surround a key in an entry. */
const KEY_DELIMITERS: readonly { readonly before: string; readonly after: readonly string[] }[] = [
  { before: ' OPERATION KEY: ', after: [' VALUE: ', ' at time: '] },
  { before: ', key=', after: [', value='] },
];

function containsKey(text: string, key: string): boolean {
  return KEY_DELIMITERS.some(({ before, after }) => {
    const found = text.indexOf(before);
    const start = found + before.length;
    const end = start + key.length;
    if (found < 0 || !text.startsWith(key, start)) return false;
    return end === text.length || after.some((next) => text.startsWith(next, end));
  });
}
