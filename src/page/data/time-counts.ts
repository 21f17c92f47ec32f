/**
 * Divides a run into equal time intervals and counts the operation outcomes, node suspicions and
 * node removals in each.
 */

import type { EventColumns } from './event-columns';
import { OUTCOMES } from './outcomes';

export const COUNTED = [...OUTCOMES, 'suspected', 'removed'] as const;
export type CountedKind = (typeof COUNTED)[number];
export type TimelineCounts = Readonly<Record<CountedKind, Uint32Array>>;

/**
 * Builds histograms over time of operation outcomes, node suspicions and node removals.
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
  const ends = [undefined, ...OUTCOMES.map((name) => counts[name])];
  /** The histogram that each event is counted in, indexed by event kind and then by `subtype`. */
  const countsFor = kinds.map((name) => {
    if (name === 'answered' || name === 'completed') return ends;
    return name === 'suspected' || name === 'removed' ? [counts[name]] : [];
  });
  for (let i = 0; i < kind.length; i++) {
    const counted = countsFor[kind[i]!]![subtype[i]!];
    if (counted !== undefined) counted[Math.min(bucketCount - 1, Math.floor(at[i]! / length))]!++;
  }
  return counts;
}
