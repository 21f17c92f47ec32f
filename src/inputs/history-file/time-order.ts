/** Puts the entries of a history in time order. */

import { formatValue } from '../../analysis/linearizability/models/values';
import { InputError } from '../../common/input-error';
import type { Entry } from './client-entries';

export interface OrderedEntries {
  /** The entries by time. Entries with equal times keep their file order. */
  readonly entries: readonly Entry[];
  /** The same entries in the order that decides which operations are concurrent. */
  readonly timeline: readonly Entry[];
  readonly wasSorted: boolean;
}

const NUMBER = /^-?\d+(\.\d+)?$/;
const ISO_8601 = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:?\d\d)?$/;

/**
 * Keeps the file order unless the `time` fields contradict it.
 * @throws InputError if the file is out of order and has no `time` to sort it by
 */
export function orderEntries(entries: readonly Entry[]): OrderedEntries {
  const times = new Map(entries.map((entry) => [entry, timeOf(entry)]));
  const untimed = entries.find((entry) => times.get(entry) === undefined);
  const late = firstOutOfOrder(entries, (entry) => times.get(entry));
  if (late === undefined) {
    if (untimed !== undefined) requireIndexOrder(entries);
    return { entries, timeline: entries, wasSorted: false };
  }
  if (untimed !== undefined)
    throw new InputError(
      untimed.place,
      `the "time" field is missing, but the history must be sorted because ${late.place} is out of time order`,
    );
  const byTime = (a: Entry, b: Entry) => times.get(a)! - times.get(b)!;
  const isCompletion = ({ type }: Entry) => Number(type !== 'invoke');
  const sorted = entries.toSorted(byTime);
  // The file order says nothing about equal times here, so operations that touch are concurrent.
  const timeline = sorted.toSorted((a, b) => byTime(a, b) || isCompletion(a) - isCompletion(b));
  return { entries: sorted, timeline, wasSorted: true };
}

function requireIndexOrder(entries: readonly Entry[]): void {
  const late = firstOutOfOrder(entries, ({ fields: { index } }) =>
    typeof index === 'number' ? index : undefined,
  );
  if (late === undefined) return;
  throw new InputError(
    late.place,
    'the "index" is lower than that of an earlier entry; put the entries in time order, or give each a "time"',
  );
}

function firstOutOfOrder(
  entries: readonly Entry[],
  rankOf: (entry: Entry) => number | undefined,
): Entry | undefined {
  let latest = -Infinity;
  for (const entry of entries) {
    const rank = rankOf(entry) ?? latest;
    if (rank < latest) return entry;
    latest = rank;
  }
  return undefined;
}

function timeOf({ place, fields: { time } }: Entry): number | undefined {
  if (time === undefined || time === null) return undefined;
  if (typeof time === 'number' || typeof time === 'bigint') return Number(time);
  if (typeof time === 'string') {
    const parsed = NUMBER.test(time) ? Number(time) : parseTimestamp(time);
    if (!Number.isNaN(parsed)) return parsed;
  }
  throw new InputError(
    place,
    `the "time" field must be a number or an ISO 8601 timestamp, but found ${formatValue(time)}`,
  );
}

/** Returns milliseconds since 1970, with the fraction that `Date.parse` would drop, or NaN. */
function parseTimestamp(text: string): number {
  const match = ISO_8601.exec(text);
  if (match === null) return NaN;
  const [, fraction = '0', zone = 'Z'] = match;
  return Date.parse(`${text.slice(0, 19)}${zone}`) + 1000 * Number(fraction);
}
