/** Finds where two runs diverge by comparing checkpoints: event hashes taken during each run. */

import type { FingerprintCheckpoint } from '../host/base/fingerprint';

/** The last checkpoint at which two runs match and the first at which they differ, if any. */
export interface CheckpointDivergence {
  readonly same: FingerprintCheckpoint | undefined;
  readonly differs: FingerprintCheckpoint | undefined;
}

/** Compares the checkpoints that both runs took at the same event count. */
export function findCheckpointDivergence(
  before: readonly FingerprintCheckpoint[],
  now: readonly FingerprintCheckpoint[],
): CheckpointDivergence {
  const known = new Map(now.map((point) => [point.events, point.fingerprint]));
  let same: FingerprintCheckpoint | undefined;
  for (const point of before) {
    const fingerprint = known.get(point.events);
    if (fingerprint === undefined) continue;
    if (fingerprint !== point.fingerprint) return { same, differs: point };
    same = point;
  }
  return { same, differs: undefined };
}
