/** Detects the assertion of a search that passes without checking anything. */

import type { EmptyAssertion } from '../../run/result-rules';
import type { Assertion } from '../../search/runs/assertion';
import type { RunningTest } from './test-command';

/** Set while a search calls its assertion. A list of operations, unlike a run, has no link to it. */
let onList: ((hasResults: boolean) => void) | undefined;

export function isInSearch(): boolean {
  return onList !== undefined;
}

/**
 * Notes whether a list of operations had anything to check, which a search requires of only one
 * seed. Returns false outside a search.
 */
export function reportListToSearch(hasResults: boolean): boolean {
  onList?.(hasResults);
  return isInSearch();
}

/** Returns the assertion to call instead, and why all calls so far have checked nothing, if so. */
export function watchAssertion(given: Assertion, running: () => RunningTest) {
  let hasChecked = false;
  // An assertion that neither uses `expect` nor returns a value only throws, which cannot be counted.
  let isCountable = /\bexpect\)?[(.]/.test(String(given));
  let listsHadResults: boolean | undefined;
  const call: Assertion = (run) => {
    onList = (hasResults) => (listsHadResults = listsHadResults === true || hasResults);
    try {
      return given(run);
    } finally {
      onList = undefined;
    }
  };
  const assertion: Assertion = (run) => {
    const before = running().assertionCalls;
    const returned = call(run);
    hasChecked ||=
      returned === true ||
      (Array.isArray(returned) && returned.includes(true)) ||
      returned === '' ||
      before === undefined ||
      running().assertionCalls !== before;
    isCountable ||= returned !== undefined;
    return returned;
  };
  const whyVacuous = (): EmptyAssertion | undefined => {
    if (isCountable && !hasChecked) return 'noMatcher';
    return listsHadResults === false ? 'noOperations' : undefined;
  };
  return { assertion, takesRun: given.length > 0, whyVacuous };
}
