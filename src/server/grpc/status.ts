/**
 * The errors of gRPC calls. A write that had no effect is reported as ABORTED, not UNAVAILABLE,
 * because client libraries also report UNAVAILABLE when the connection is lost during a call.
 */

import { status } from '@grpc/grpc-js';
import type { Outcome } from '../../hash-table/messages/store-messages';
import { isPreconditionFailure, withAdvice } from '../../node/redis/commands/error-replies';

export class CallError extends Error {
  constructor(
    readonly code: status,
    readonly details: string,
  ) {
    super(details);
  }
}

export function invalidArgument(problem: string): CallError {
  return new CallError(status.INVALID_ARGUMENT, problem);
}

export function failedPrecondition(problem: string): CallError {
  return new CallError(status.FAILED_PRECONDITION, problem);
}

export function readError(reason: string): CallError {
  return new CallError(status.UNAVAILABLE, `the request failed: ${withAdvice(reason)}`);
}

/** The error for a write that failed or has an unknown outcome. */
export function writeError(outcome: Outcome, reason: string): CallError {
  const cause = withAdvice(reason);
  if (outcome === 'unknown')
    return new CallError(status.UNKNOWN, `the write may or may not have taken effect: ${cause}`);
  const otherCode = isPreconditionFailure(reason) ? status.FAILED_PRECONDITION : status.ABORTED;
  const code = reason === 'out of memory' ? status.RESOURCE_EXHAUSTED : otherCode;
  return new CallError(code, `the write failed and had no effect: ${cause}`);
}
