/** `test.search`: defines a test that searches a scenario. */

import { callSiteOf, prepareSearch, type searchScenario } from '../api/search/search-scenario';
import type { RunningTest } from '../api/search/test-command';
import type { AddTest } from './test-seeds';

/** The largest timeout. Vitest's default would fail a search that passed after more than 5 s. */
export const NO_TIMEOUT_MS = 0x7fff_ffff;

/** Adds `search` to `test`, `test.only`, `test.skip` and `test.failing`. */
export interface SearchingTest {
  /**
   * Defines a test that runs a scenario with each seed and fails at the first run whose checks do
   * not give the expected results. The error message has a minimal scenario, the cause and a
   * command that opens the viewer. An undecided search fails too. If `RINGSIM_SEED` is set, only
   * that seed runs.
   * @param scenario the scenario, a function that builds one for each seed, or a plug-in's definition
   * @param assertion checks a run of each seed, to which the search adds nothing but faults
   */
  search: typeof searchScenario;
}

/**
 * Creates the `test.search` function.
 * @param add the framework's `test` function
 * @param running returns the currently running test
 */
export function searchingTest(
  add: AddTest,
  running: () => RunningTest,
  isFailing = false,
): SearchingTest['search'] {
  return function addSearch(...args) {
    const search = prepareSearch(callSiteOf(addSearch), running, ...args);
    const { name } = search.plan.first;
    const run = () => {
      try {
        search.run();
      } catch (error) {
        if (!isFailing || search.hasFailed) throw error;
        logMissingFailure(name, error);
      }
    };
    add(`${name}: meets its expectations with every seed`, run, NO_TIMEOUT_MS);
  };
}

/** Any error would satisfy `test.failing`, so a broken or undecided search must not throw. */
export function logMissingFailure(name: string, error: unknown): void {
  console.error(`${name}: found no failure: ${(error as Error).message}`);
}
