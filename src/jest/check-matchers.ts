/** Exposes every scenario check as a matcher with the same name. */

import type { MatcherContext, MatcherResult } from './matcher';
import type { Expectation } from '../scenario/model/expectation';
import { checks } from '../scenario/generated/validators';
import { requireRun, requireOptions } from './observation';
import { buildResult } from './result';
import { findCheckToExplain, evaluateCheck } from './evaluate-check';

type CheckMatcher = (this: MatcherContext, received: unknown, parameters?: object) => MatcherResult;

export const checkMatchers: Readonly<Record<string, CheckMatcher>> = Object.fromEntries(
  Object.entries(checks).map(([check, fields]) => [check, matcherOf(check, Object.keys(fields))]),
);

/**
 * Creates the matcher for one scenario check.
 * @param names the check's parameter names
 */
function matcherOf(check: string, names: readonly string[]): CheckMatcher {
  return function (received, parameters = {}) {
    const run = requireRun(received, check);
    requireOptions(parameters, names);
    const expectation = { check, ...parameters } as Expectation;
    const { verdict, reason } = evaluateCheck(expectation, run);
    const args = Object.keys(parameters).length === 0 ? [] : [parameters];
    return buildResult(this, run, check, args, {
      // An undecided check fails the assertion both with and without `.not`.
      pass: verdict === 'unknown' ? this.isNot === true : verdict === 'pass',
      expected: `${check} to pass`,
      negated: `${check} to fail`,
      received: [verdict === 'unknown' ? `undecided: ${reason}` : reason],
      toExplain: () => findCheckToExplain(expectation, run),
    });
  };
}
