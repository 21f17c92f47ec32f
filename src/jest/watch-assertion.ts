/** Detects the assertion of a search that passes without checking anything. */

import type { Assertion } from '../search/assertion';
import type { RunningTest } from './test-command';

export const NOTHING_ASSERTED =
  'The search is undecided, because the assertion reached no matcher with any seed. Check its conditions, or return true if it checks the run in another way.';

/** Returns the assertion to call instead, and whether all calls so far have checked nothing. */
export function watchAssertion(given: Assertion, running: () => RunningTest) {
  let hasChecked = false;
  // An assertion that neither uses `expect` nor returns a value only throws, which cannot be counted.
  let isCountable = /\bexpect\)?[(.]/.test(String(given));
  const assertion: Assertion = (run) => {
    const before = running().assertionCalls;
    const returned = given(run);
    hasChecked ||=
      returned === true ||
      returned === '' ||
      before === undefined ||
      running().assertionCalls !== before;
    isCountable ||= returned !== undefined;
    return returned;
  };
  return { assertion, takesRun: given.length > 0, isVacuous: () => isCountable && !hasChecked };
}
