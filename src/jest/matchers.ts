/** All matchers, in the form that `expect.extend` accepts. */

import { checkMatchers } from './check-matchers';
import { toHaveEventsInOrder } from './event-matchers';
import { toBeLinearizable } from './linearizable-matcher';
import type { MatcherContext, MatcherResult } from './matcher';
import { toHaveFalseRemovals, toHaveJoined, toHaveRemoved } from './membership-matchers';
import { toHaveOutcome, toReplicate } from './store-matchers';

type Matcher = (this: MatcherContext, received: unknown, ...args: never[]) => MatcherResult;

/** Each matcher with the number of arguments that it takes. */
const ALL: Readonly<Record<string, readonly [Matcher, number]>> = {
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
  Object.entries(ALL).map(([name, [matcher, most]]) => [name, limitArguments(name, matcher, most)]),
);

function limitArguments(name: string, matcher: Matcher, most: number) {
  return function (this: MatcherContext, received: unknown, ...args: unknown[]): MatcherResult {
    const result = matcher.call(this, received, ...(args as never[]));
    if (args.slice(most).some((arg) => arg !== undefined)) {
      const limit = ['no arguments', 'one argument'][most] ?? `${most} arguments`;
      throw new TypeError(`${name} takes ${limit}, but got ${args.length}`);
    }
    return result;
  };
}
