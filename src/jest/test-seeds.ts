/** `test.seeds`: defines one test per seed. */

import { nameFor, type SeedContext, seedsOf, withReplay } from '../api/search/seeds';
import type { RunningTest } from '../api/search/test-command';

/** Defines one test per seed, with the seed appended to its name. */
export type AddSeededTest = (
  name: string,
  body: (context: SeedContext) => unknown,
  timeoutMs?: number,
) => void;

/** Adds `seeds` to `test`, `test.only`, `test.skip` and `test.failing`. */
export interface SeededTest {
  /**
   * Defines one test per seed, like `test.each`. A failure message ends with the command that
   * reruns the failing seed. If `RINGSIM_SEED` is set, only that seed runs.
   * @param seeds a list of seeds, or a count N (at most 1,000,000) for the seeds '1' to 'N'
   */
  seeds: (seeds: number | readonly string[]) => AddSeededTest;
}

/** The part of the framework's `test` signature that this module uses. */
export type AddTest = (name: string, body: () => unknown, timeoutMs?: number) => void;

/**
 * Creates the `test.seeds` function.
 * @param add the framework's `test` function
 * @param running returns the currently running test
 */
export function seededTest(add: AddTest, running: () => RunningTest): SeededTest['seeds'] {
  return (seeds) => {
    const list = seedsOf(seeds);
    return (name, body, timeoutMs) => {
      for (const seed of list) {
        add(nameFor(name, seed), () => withReplay(body, seed, running), timeoutMs);
      }
    };
  };
}
