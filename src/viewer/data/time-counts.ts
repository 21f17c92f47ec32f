/**
 * Divides a run into equal time intervals and counts the operation outcomes, suspicions,
 * removals and copies in each.
 */

import type { EventColumns } from './event-columns';
import { OUTCOMES } from './outcomes';

export const MARKED = ['suspected', 'removed', 'copied'] as const;
export const COUNTED = [...OUTCOMES, ...MARKED] as const;
export type CountedKind = (typeof COUNTED)[number];
export type TimelineCounts = Readonly<Record<CountedKind, Uint32Array>>;

const OPERATION_KINDS = ['asked', 'invoked', 'answered', 'completed'];

/**
 * Builds histograms over time of operation outcomes, suspicions, removals and copies. An
 * operation that never ends is counted as `unknown` at the time that it started.
 * @param length length of a histogram bucket in ticks
 * @param bucketCount number of buckets; the last one also counts all later events
 */
export function countByBucket(
  columns: EventColumns,
  length: number,
  bucketCount: number,
): TimelineCounts {
  const counts = Object.fromEntries(
    COUNTED.map((name) => [name, new Uint32Array(bucketCount)]),
  ) as TimelineCounts;
  const { at, kind, kinds, subtype } = columns;
  const outcomes = [undefined, ...OUTCOMES.map((name) => counts[name])];
  /** The histogram that each event is counted in, indexed by event kind and then by `subtype`. */
  const countsFor = kinds.map((name) => {
    if (OPERATION_KINDS.includes(name)) return outcomes;
    return MARKED.filter((marked) => marked === name).map((marked) => counts[marked]);
  });
  for (let i = 0; i < kind.length; i++) {
    const counted = countsFor[kind[i]!]![subtype[i]!];
    if (counted !== undefined) counted[Math.min(bucketCount - 1, Math.floor(at[i]! / length))]!++;
  }
  return counts;
}
