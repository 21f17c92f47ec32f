/** Finds a key or a member in a plug-in's records and messages, whose form is unknown. */

import { isCompound } from '../format/state-diff';
import type { Cell } from '../model/table';

/** @param pairs what `stored` has returned */
export function cellOfKey(pairs: readonly unknown[], key: string): Cell {
  const pair = (pairs as readonly [string, string?][]).findLast((each) => each[0] === key);
  if (pair === undefined) return { state: 'absent' };
  return pair[1] === undefined ? { state: 'tombstone' } : { state: 'value', value: pair[1] };
}

export function isSameCell(a: Cell, b: Cell): boolean {
  return a.state === b.state && (a.state !== 'value' || ('value' in b && a.value === b.value));
}

/** The name may be anywhere in the value, or be the name of a property. */
export function mentions(value: unknown, name: string): boolean {
  if (!isCompound(value)) return typeof value === 'string' && hasWord(value, name);
  if (Array.isArray(value)) return value.some((each) => mentions(each, name));
  return Object.keys(value).some(
    (key) => key !== 'kind' && (key === name || mentions(value[key], name)),
  );
}

/** A text may encode a whole batch, as JSON or as the bytes of a socket. `user:7` is one word. */
function hasWord(text: string, word: string): boolean {
  if (!text.includes(word)) return false;
  return new RegExp(`(?<!\\w[.:@-]?)${RegExp.escape(word)}(?![.:@-]?\\w)`).test(text);
}

/** Reduces a message to what it says about the name: of a batch, only the items that mention it. */
export function excerptOf(value: unknown, name: string): unknown {
  if (!isCompound(value) || !mentions(value, name) || 'ttlTicks' in value) return value;
  if (Array.isArray(value)) {
    if (!value.some(isCompound)) return value;
    const items = value.filter((each) => mentions(each, name)).map((each) => excerptOf(each, name));
    return items.length === 1 ? items[0] : items;
  }
  if (Object.hasOwn(value, name)) return { [name]: value[name] };
  const fields = Object.entries(value).filter(([, each]) => each !== name);
  return Object.fromEntries(fields.map(([key, each]) => [key, excerptOf(each, name)]));
}
