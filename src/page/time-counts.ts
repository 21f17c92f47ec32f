/** Counts operations by outcome, suspicions and removals in equal time buckets. */

import type { Columns } from './columns';
import { OUTCOMES } from './outcomes';

export const COUNTED = [...OUTCOMES, 'suspected', 'removed'] as const;
export type Counted = (typeof COUNTED)[number];
export type Counts = Readonly<Record<Counted, Uint32Array>>;

/**
 * @param length length of a bucket in ticks
 * @param bucketCount number of buckets; the last one also counts all later events
 */
export function countsOf(columns: Columns, length: number, stretches: number): Counts {
  const counts = Object.fromEntries(
    COUNTED.map((name) => [name, new Uint32Array(stretches)]),
  ) as Counts;
  const { at, kind, kinds, word } = columns;
  const ends = [undefined, ...OUTCOMES.map((name) => counts[name])];
  /** The counter to increment, indexed by event kind and then by the `subtype` column. */
  const countsFor = kinds.map((name) => {
    if (name === 'answered' || name === 'completed') return ends;
    return name === 'suspected' || name === 'removed' ? [counts[name]] : [];
  });
  for (let i = 0; i < kind.length; i++) {
    const counted = countsFor[kind[i]!]![word[i]!];
    if (counted !== undefined) counted[Math.min(stretches - 1, Math.floor(at[i]! / length))]!++;
  }
  return counts;
}
