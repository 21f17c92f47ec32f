/** Decides which runs fail in the same way. Messages play no part in that. */

import { siteOfStack } from '../common/failure-site';
import { InputError } from '../common/input-error';
import type { UnmetExpectation } from './run-evaluator';
import type { Problem } from '../history/verdict';
import { InvariantError } from '../host/base/invariant';
import { ReactorError } from '../simulation/execution-context';
import { HangError } from '../simulation/hang-error';

/** The check name under which exceptions and infinite loops are reported. */
export const CRASH = 'crash';
/** The code of a `crash` that exceeded a limit on events or time. */
export const HANG = 'hang';
/** The check name under which a failure is reported if a second run of its seed differs. */
export const NONDETERMINISM = 'nondeterminism';
/** The check name of the assertion that a test passes to a search. */
export const ASSERTION = 'assertion';

export interface FailureIdentity extends Pick<Problem, 'code' | 'site'> {
  /** The name of the failed check or course test, or `crash` if the run threw an exception. */
  readonly check: string;
}

export interface Failure extends FailureIdentity {
  readonly reason: string;
}

export function identityKey({ check, code, site }: FailureIdentity): string {
  return JSON.stringify([check, code, site]);
}

export function failureOf(unmet: UnmetExpectation, { code, site } = unmet.problems[0]!): Failure {
  return { check: unmet.name, code, site, reason: unmet.reason };
}

export function crashOf(error: unknown, isHang = false): Failure {
  const cause = error instanceof ReactorError ? error.cause : error;
  // The CLI wraps the exception of a plug-in in an InputError, whose text describes it.
  const [thrown, reason] =
    cause instanceof InputError ? [cause.cause ?? cause, cause.problem] : [cause, String(cause)];
  return {
    check: CRASH,
    ...(isHang || error instanceof HangError ? { code: HANG } : identifyThrown(thrown)),
    reason,
  };
}

function identifyThrown(
  thrown: unknown,
  wrappers: readonly unknown[] = [],
): Pick<Problem, 'code' | 'site'> {
  if (thrown instanceof InvariantError) return { code: 'invariant', site: thrown.invariant };
  // A string has no stack trace, so nothing but its value tells two of them apart.
  if (typeof thrown === 'string') return { code: 'thrown', site: thrown };
  // An error from another realm is not an instance of Error.
  const { name, message, stack, cause } = Object(thrown) as Partial<Error>;
  if (typeof stack !== 'string') return { code: 'thrown' };
  // One catch block may wrap the errors of many lines.
  if ('stack' in Object(cause) && !wrappers.includes(cause))
    return identifyThrown(cause, [...wrappers, thrown]);
  // Where the stack overflows depends on the thread and on the depth at which the run began.
  if (message === 'Maximum call stack size exceeded') return { code: 'stackOverflow' };
  return { code: String(name), site: siteOfStack(stack) };
}
