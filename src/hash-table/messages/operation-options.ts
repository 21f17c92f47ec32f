/** Builds the per-operation options that a client sends to its coordinator. */

import { NO_EXPIRY, NO_VERSION } from '../data/record';
import type { HybridTime, StoredRecord, Version } from '../../host/stored-record';
import type { Operation, OperationOptions } from './store-messages';

interface OptionsInput {
  readonly quorum?: number | undefined;
  readonly ttlTicks?: number | undefined;
  readonly seen?: HybridTime | undefined;
  readonly version?: Version | undefined;
  readonly context?: StoredRecord | undefined;
  readonly expected?: string | undefined;
}

/** Builds an operation's options. Returns undefined if all of them have their default values. */
export function operationOptions(input: OptionsInput): OperationOptions | undefined {
  const { quorum = 0, ttlTicks = 0, seen: { timestamp: seen, logical } = NO_VERSION } = input;
  const { version = NO_VERSION, context, expected } = input;
  const isDefault = quorum === 0 && ttlTicks === 0 && seen === 0 && version === NO_VERSION;
  const options = isDefault ? undefined : { quorum, ttlTicks, seen, seenLogical: logical, version };
  return withExpected(withContext(options, context), expected);
}

/** Adds the context of the read that a write is based on, if there is one. */
export function withContext(
  options: OperationOptions | undefined,
  context: StoredRecord | undefined,
): OperationOptions | undefined {
  return context === undefined ? options : { ...withAllFields(options), context };
}

/** Adds the value that a `compareAndSet` requires, if there is one. */
export function withExpected(
  options: OperationOptions | undefined,
  expected: string | undefined,
): OperationOptions | undefined {
  return expected === undefined ? options : { ...withAllFields(options), expected };
}

/** Marks a write of which an earlier attempt may have been applied. Returns a read unchanged. */
export function asRetry(attempt: Operation): Operation {
  if (attempt.operation === 'read') return attempt;
  return { ...attempt, options: { ...withAllFields(attempt.options), isRetry: true } };
}

/** The wire format can omit only trailing fields, so this fills in all that precede `context`. */
function withAllFields(options: OperationOptions | undefined): OperationOptions {
  const { quorum = 0, ttlTicks = 0, seen = 0, version = NO_VERSION, context } = options ?? {};
  const { seenLogical = 0, expiresAt = 0, isBlind = false, isRetry = false } = options ?? {};
  const { expected = '' } = options ?? {};
  return {
    quorum,
    ttlTicks,
    seen,
    version,
    seenLogical,
    expiresAt,
    isBlind,
    isRetry,
    expected,
    context,
  };
}

/**
 * Builds the options of a blind write, which can be repeated any number of times.
 * @param expiresAt the expiry time on the wall clock; 0 if the value never expires
 */
export function blindWriteOptions(version: Version, expiresAt: number): OperationOptions {
  return { ...stampedWriteOptions(version, expiresAt), isBlind: true };
}

/** Builds the options of a write with a fixed version and expiry time, or 0 for none. */
export function stampedWriteOptions(version: Version, expiresAt: number): OperationOptions {
  // `expiresAt` is ignored if `ttlTicks` is 0.
  const ttlTicks = expiresAt === NO_EXPIRY ? NO_EXPIRY : Math.max(1, expiresAt - version.timestamp);
  return { quorum: 0, ttlTicks, seen: 0, seenLogical: 0, version, expiresAt };
}
