/** Exposes every scenario check as a matcher with the same name. */

import type { MatcherContext, MatcherResult } from './matcher';
import type { Expectation } from '../scenario/model/expectation';
import { checks } from '../scenario/generated/validators';
import { requireRun } from './observation';
import { buildResult } from './result';
import { expectationOf, findCheckToExplain, evaluateCheck } from './evaluate-check';

type CheckMatcher = (this: MatcherContext, received: unknown, parameters?: object) => MatcherResult;

export const checkMatchers: Readonly<Record<string, CheckMatcher>> = Object.fromEntries(
  (Object.keys(checks) as Expectation['check'][]).map((check) => [check, matcherOf(check)]),
);

function matcherOf(check: Expectation['check']): CheckMatcher {
  return function (received, parameters = {}) {
    const run = requireRun(received, check);
    const expectation = expectationOf(check, parameters, run);
    const { verdict, reason, evidence } = evaluateCheck(expectation, run);
    // As a check, `sometimes` passes in every run, and only a search looks at its evidence.
    const holds = check === 'sometimes' ? evidence.length > 0 : verdict === 'pass';
    const args = Object.keys(parameters).length === 0 ? [] : [parameters];
    return buildResult(this, run, check, args, {
      // An undecided check fails the assertion both with and without `.not`.
      pass: verdict === 'unknown' ? this.isNot === true : holds,
      expected: `${check} to pass`,
      negated: `${check} to fail`,
      received: [verdict === 'unknown' ? `undecided: ${reason}` : reason],
      toExplain: () => findCheckToExplain(expectation, run),
    });
  };
}
