/** All matchers, in the form that `expect.extend` accepts. */

import { toHaveEventsInOrder } from './event-matchers';
import { toMeetExpectations } from './expectations-matcher';
import { toBeLinearizable } from './linearizable-matcher';
import type { MatcherContext, MatcherResult, Rejudge } from './matcher';
import { toHaveFalseRemovals, toHaveJoined, toHaveRemoved } from './membership-matchers';
import { toHaveOutcome, toReplicate } from './store-matchers';
import type { Expectation } from '../scenario/model/expectation';
import { checks } from '../scenario/generated/validators';
import { requireRun } from './observation';
import { requireNoPendingCall } from './pending-calls';
import { Failures } from '../api/simulation/failures';
import { buildResult } from './result';
import { expectationOf, findCheckToExplain, evaluateCheck } from './evaluate-check';

type CheckMatcher = (this: MatcherContext, received: unknown, parameters?: object) => MatcherResult;

/** Exposes every scenario check as a matcher with the same name. */
const checkMatchers: Readonly<Record<string, CheckMatcher>> = Object.fromEntries(
  (Object.keys(checks) as Expectation['check'][])
    .filter((check) => check !== 'assertion')
    .map((check) => [check, matcherOf(check)]),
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
      pass: holds,
      isUndecided: verdict === 'unknown',
      expected: `${check} to pass`,
      negated: `${check} to fail`,
      received: [verdict === 'unknown' ? `undecided: ${reason}` : reason],
      checks: this.isNot === true || check === 'sometimes' ? [] : [expectation],
      toExplain: () => findCheckToExplain(expectation, run),
    });
  };
}

type Matcher = (this: MatcherContext, received: unknown, ...args: never[]) => MatcherResult;

/** Each matcher with the number of arguments that it takes. */
const ALL: Readonly<Record<string, readonly [Matcher, number]>> = {
  toMeetExpectations: [toMeetExpectations, 0],
  toHaveJoined: [toHaveJoined, 2],
  toHaveRemoved: [toHaveRemoved, 2],
  toHaveFalseRemovals: [toHaveFalseRemovals, 0],
  toReplicate: [toReplicate, 2],
  toHaveOutcome: [toHaveOutcome, 2],
  toHaveEventsInOrder: [toHaveEventsInOrder, 1],
  toBeLinearizable: [toBeLinearizable, 2],
  ...Object.fromEntries(
    Object.entries(checkMatchers).map(([name, each]) => [name, [each, 1] as const]),
  ),
};

export const matchers = Object.fromEntries(
  Object.entries(ALL).map(([name, [matcher, most]]) => [name, asRegistered(name, matcher, most)]),
);

/** The checks behind the matchers that have other names. */
const CHECKS: Readonly<Record<string, string>> = {
  toHaveFalseRemovals: 'noFalseRemovals',
  toBeLinearizable: 'linearizable',
};

/**
 * Rejects extra arguments, notes which checks the test has looked at, and lets a failed matcher
 * evaluate itself on reruns.
 */
function asRegistered(name: string, matcher: Matcher, most: number) {
  return function (this: MatcherContext, received: unknown, ...args: unknown[]): MatcherResult {
    const rejudge: Rejudge = (rerun) => matcher.call(this, rerun, ...(args as never[])).judgment!;
    const context = Object.assign(Object.create(this) as MatcherContext, { rejudge });
    const result = matcher.call(context, received, ...(args as never[]));
    if (args.slice(most).some((arg) => arg !== undefined)) {
      const limit = ['no arguments', 'one argument'][most] ?? `${most} arguments`;
      throw new TypeError(`${name} takes ${limit}, but got ${args.length}`);
    }
    // With other options, a matcher can pass where the scenario's check fails.
    const hasPassed =
      result.judgment?.verdict !== 'unknown' && result.pass !== (name === 'toHaveFalseRemovals');
    Failures.of(Object(received) as object)?.lookAt(hasPassed ? [] : [CHECKS[name] ?? name]);
    requireNoPendingCall(received, name, args[0], this.isNot === true);
    return result;
  };
}
