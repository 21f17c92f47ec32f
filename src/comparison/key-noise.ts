/** Estimates how much of the `largest key share` is due to which keys a workload happens to use. */

import type { Measures } from '../analysis/measures/measures';
import { ln } from '../membership/heartbeat/fan-out';

/** A smaller distortion gets no note. */
const NOTED_NOISE = 0.1;

/**
 * On an even ring, a node's number of keys is binomial, and the fullest of n nodes is at most about
 * sqrt(2 ln n) standard deviations above the mean. Returns that excess as a fraction of the mean.
 */
export function keyNoiseOf({ keyValue }: Pick<Measures, 'keyValue'>): number {
  const { keys = 0, keyShares = {} } = keyValue?.balance ?? {};
  const shares = Object.values(keyShares);
  const mean = shares.reduce((sum, share) => sum + share, 0) / shares.length;
  return mean > 0 ? Math.sqrt((2 * ln(shares.length) * (1 - mean)) / (mean * keys)) : 0;
}

export function keyNoiseNotes(noises: readonly number[]): string[] {
  const noise = noises.reduce((most, each) => Math.max(most, each), 0);
  if (noise < NOTED_NOISE) return [];
  const percent = Math.round(100 * noise);
  return [`chance can add ${percent}% to the largest key share; raise workload.keys`];
}
