/**
 * Scales the trial counts of property tests. `make test` runs an eighth of each count.
 * `make test-slow` finds the tests that import this file, and runs the full count.
 */

export const trials = { share: 0.125 };

/**
 * Returns how many of `count` trials to run.
 * @param pinned how many to run outside `make test-slow`, if an eighth would take too long
 */
export function scaledTrials(count: number, pinned = Math.ceil(count * trials.share)): number {
  return trials.share < 1 ? pinned : count;
}

/** Returns the seeds from 1 to `count`, scaled down in the same way. */
export function trialSeeds(count: number): string[] {
  return Array.from({ length: scaledTrials(count) }, (_, i) => String(i + 1));
}

/** Returns the pinned cases of a sweep. `make test-slow` adds the others. */
export function sweep<Case>(pinned: readonly Case[], others: readonly Case[]): readonly Case[] {
  return trials.share < 1 ? pinned : [...pinned, ...others];
}
