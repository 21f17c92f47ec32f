/** Summary statistics of the points earned over several runs. */

import { medianOf } from '../../../analysis/measures/confidence-intervals';

export interface PointSpread {
  readonly of: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
  /** Number of runs that earned full points. */
  readonly passed: number;
  readonly runs: number;
}

/**
 * Computes summary statistics of the points earned.
 * @param points the points of each run; must not be empty
 */
export function computeSpread(points: readonly number[], of: number): PointSpread {
  const rising = [...points].sort((a, b) => a - b);
  return {
    of,
    min: rising[0]!,
    median: medianOf(rising),
    max: rising.at(-1)!,
    passed: points.filter((earned) => earned === of).length,
    runs: points.length,
  };
}
