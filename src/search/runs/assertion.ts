/** Evaluates the user's own assertion on a run. */

import { InputError } from '../../common/input-error';
import type { Run } from '../../application/run';
import type { UnmetExpectation } from '../../run/run-evaluator';
import { limitAssertion } from '../../application/run-limits';
import type { Expectation } from '../../scenario/model/expectation';
import { HangError } from '../../simulation/hang-error';
import { ASSERTION, type Failure, failureOf } from '../../run/failure-identity';

/**
 * Checks a finished run. It fails by throwing, or by returning false, a list that contains false, an
 * Error or a description of the problem. It must be synchronous.
 */
export type Assertion = (run: Run) => unknown;

/** A check that a matcher evaluated. */
export interface MatchedCheck {
  readonly expectation: Expectation;
  /** Undefined if the check passed. */
  readonly unmet: UnmetExpectation | undefined;
}

/** What ringsim's matchers found while an assertion ran. */
interface MatcherLog {
  readonly checks: MatchedCheck[];
  lastFailure?: {
    readonly message: string;
    readonly check: MatchedCheck | undefined;
    readonly events: readonly number[];
  };
}

export interface AssertionFailure extends Failure {
  readonly thrown: unknown;
  readonly message: string;
  /** The stack inside the assertion. Its columns distinguish the calls on one line. */
  readonly frames: string;
  /** The check that fails in the same way, if a matcher has one. */
  readonly expectation?: Expectation;
  /** The IDs of the events that a ringsim matcher cites; undefined for another failure. */
  readonly events: readonly number[] | undefined;
}

export interface AssertionResult {
  readonly failure?: AssertionFailure;
  readonly checks: readonly MatchedCheck[];
}

/** Registered globally, because `jest.resetModules` loads a second copy of the library. */
const LOG = Symbol.for('ringsim.matcherLog');

/** Returns undefined unless a search is evaluating its assertion on this run. */
export function matcherLogOf(run: object): MatcherLog | undefined {
  return Reflect.get(run, LOG) as MatcherLog | undefined;
}

/** @throws InputError if the assertion is asynchronous, or passes invalid arguments to ringsim */
export function evaluateAssertion(assertion: Assertion, run: Run): AssertionResult {
  const log: MatcherLog = { checks: [] };
  const failed = (thrown: unknown, frames = framesOf(thrown)): AssertionResult => {
    const { message: text = thrown } = Object(thrown) as { message?: unknown };
    const message =
      typeof text === 'string' ? text : 'The assertion threw a value without a message.';
    // The assertion may have caught the matcher's error, and thrown another.
    const matcher = [log.lastFailure].find((last) => last && message.includes(last.message));
    const identity = matcher?.check
      ? { ...failureOf(matcher.check.unmet!), expectation: matcher.check.expectation }
      : { check: ASSERTION, code: 'failed', reason: message };
    const events = matcher?.events;
    return { checks: [], failure: { ...identity, thrown, message, frames, events } };
  };
  let returned: unknown;
  Object.defineProperty(run, LOG, { value: log, configurable: true });
  try {
    limitAssertion(() => (returned = assertion(run)));
  } catch (thrown) {
    if (thrown instanceof HangError || thrown instanceof InputError) throw thrown;
    return failed(thrown);
  } finally {
    Reflect.deleteProperty(run, LOG);
  }
  if (returned === false) return failed('The assertion returned false.', '');
  // A list of matchers' results holds `undefined`, so only `false` counts.
  if (Array.isArray(returned) && returned.flat(Infinity).includes(false))
    return failed('The assertion returned a list that contains false.', '');
  if (typeof returned === 'string' && returned !== '') return failed(returned, '');
  // An error from another realm is not an instance of Error.
  if (Object.prototype.toString.call(returned) === '[object Error]') return failed(returned);
  const promise = Object(returned) as Partial<PromiseLike<unknown>>;
  if (typeof promise.then !== 'function') return { checks: log.checks };
  // An unhandled rejection would end the test process.
  promise.then(undefined, () => undefined);
  throw new InputError(
    'assertion',
    'must not be async or return a promise; the run has already finished',
  );
}

/** Returns the stack inside the assertion, or the thrown value if it has none. */
function framesOf(thrown: unknown): string {
  const { stack } = Object(thrown) as Partial<Error>;
  if (typeof stack !== 'string') return String(thrown);
  const frames = stack.match(/^ +at .*:\d+\)?$/gm) ?? [];
  return frames.join('\n').split(` ${evaluateAssertion.name} (`)[0]!;
}
