/** Compares a decoded value with one that a replayed node produced. */

import { crc32 } from '../host/base/crc32';
import { BytesChecksum, trimWordRange } from './format/value-tags';

export interface ValueDifference {
  /** The keys that lead to the first part that differs. */
  readonly path: string[];
  readonly recorded: unknown;
  readonly replayed: unknown;
}

type Fields = Readonly<Record<string, unknown>>;

const { isArray } = Array;
const isView = ArrayBuffer.isView.bind(ArrayBuffer);

/** Returns undefined if the values are equal. An undefined field equals an absent one. */
export function findDifference(recorded: unknown, replayed: unknown): ValueDifference | undefined {
  if (recorded === replayed) return undefined;
  if (!isObject(recorded) || !isObject(replayed))
    return Object.is(recorded, replayed) ? undefined : { path: [], recorded, replayed };
  if (isView(replayed)) {
    const isSame = isSameTypedArray(recorded, replayed as Uint8Array);
    return isSame ? undefined : { path: [], recorded, replayed };
  }
  if (isArray(recorded) !== isArray(replayed)) return { path: [], recorded, replayed };
  if (isArray(recorded)) return compareElements(recorded, replayed as unknown[]);
  // Trimming is rarely needed, so it is tried only after a plain comparison has failed.
  return (
    compareFields(recorded as Fields, replayed as Fields) &&
    compareFields(recorded as Fields, trimWordRange(replayed) as Fields)
  );
}

function compareElements(recorded: readonly unknown[], replayed: readonly unknown[]) {
  if (recorded.length !== replayed.length) return { path: [], recorded, replayed };
  for (let i = 0; i < recorded.length; i++) {
    const difference = findDifference(recorded[i], replayed[i]);
    if (difference !== undefined) return within(String(i), difference);
  }
  return undefined;
}

function compareFields(recorded: Fields, replayed: Fields): ValueDifference | undefined {
  let unmatched = 0;
  for (const key in replayed) {
    const value = replayed[key];
    const difference = findDifference(recorded[key], value);
    if (difference !== undefined) return within(key, difference);
    if (value !== undefined) unmatched--;
  }
  for (const key in recorded) if (recorded[key] !== undefined) unmatched++;
  if (unmatched === 0) return undefined;
  const missing = Object.keys(recorded).find(
    (key) => recorded[key] !== undefined && replayed[key] === undefined,
  )!;
  return { path: [missing], recorded: recorded[missing], replayed: undefined };
}

function isSameTypedArray(recorded: object, replayed: Uint8Array): boolean {
  if ((recorded as Uint8Array).length !== replayed.length) return false;
  if (recorded instanceof BytesChecksum) return recorded.crc === crc32(replayed);
  return replayed.every((element, i) => element === (recorded as Uint8Array)[i]);
}

function within(key: string, difference: ValueDifference): ValueDifference {
  difference.path.unshift(key);
  return difference;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
