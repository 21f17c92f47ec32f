/** Converts between commands and the named operations of messages and histories. */

import { type Change, changeOf, expiryMode } from '../data/change';
import { compareVersions, NO_EXPIRY, NO_VERSION, storedExpiry } from '../data/record';
import type {
  Operation,
  OperationName,
  OperationResponse,
  Reason,
} from '../messages/store-messages';
import { APPLIED, type Command, failure, NOT_FOUND, type Result, success } from './command';

type OperationEnd = Pick<OperationResponse, 'outcome' | 'reason' | 'value'>;

/** What each operation does, apart from its value and its TTL. */
export const EFFECTS: Readonly<Record<OperationName, Partial<Change>>> = {
  read: { returns: 'previous' },
  put: { action: 'set' },
  create: { action: 'set', condition: 'absent' },
  update: { action: 'set', condition: 'present' },
  delete: { action: 'delete', condition: 'present' },
  setIfAbsent: { action: 'set', condition: 'absent' },
  compareAndSet: { action: 'set', condition: 'equal' },
  increment: { action: 'increment', expiry: 'keep' },
};

export function commandOfOperation(of: Operation): Command {
  const { client, request, operation, key, value, options } = of;
  const { ttlTicks = 0, expected = '', version = NO_VERSION, context } = options ?? {};
  const expiry = expiryMode('after', ttlTicks);
  const change = changeOf({
    operand: value,
    expected,
    expiry,
    time: ttlTicks,
    ...EFFECTS[operation],
  });
  const isStamped = compareVersions(version, NO_VERSION) > 0;
  return {
    operation,
    key,
    change,
    context,
    request: { client, request },
    options: isStamped ? options : undefined,
  };
}

/** Describes a result as the end of an operation, for which a missing key is a failure. */
export function endOfOperation(
  operation: Command['operation'],
  value: string,
  result: Result,
): OperationEnd {
  const { outcome, reason, status, existed, previous, number } = result;
  const fail = (cause: Reason) => ({ outcome: 'fail', reason: cause, value }) as const;
  if (operation === 'read') {
    if (outcome !== 'ok') return { outcome: 'unknown', reason, value: '' };
    return existed ? { outcome, reason, value: previous } : { ...fail('no such key'), value: '' };
  }
  if (outcome !== 'ok') return { outcome, reason, value };
  if (status === 'applied')
    return { outcome, reason, value: operation === 'increment' ? number : value };
  if (status !== 'unmet') return fail('not an integer');
  if (!existed) return fail('no such key');
  return fail(operation === 'compareAndSet' ? 'mismatch' : 'exists');
}

/** The response to a simulated client. */
export function answerTo(
  { client, request, operation, value }: Operation,
  result: Result,
): OperationResponse {
  const { version, expiresAt, siblings } = result;
  const end = endOfOperation(operation, value, result);
  return {
    kind: 'answer',
    client,
    request,
    outcome: end.outcome,
    reason: end.reason,
    value: end.value,
    version,
    expiresAt: siblings === undefined ? storedExpiry(expiresAt) : expiresAt,
    siblings,
  };
}

/** The inverse of `answerTo`, for the operations of the eventual engine. */
export function resultOfAnswer(
  operation: Command['operation'],
  answer: Omit<OperationResponse, 'kind' | 'client' | 'request'>,
): Result {
  const { outcome, reason, value, version, expiresAt, siblings } = answer;
  const isRead = operation === 'read';
  if (outcome === 'ok') {
    const existed = operation !== 'put' && operation !== 'create';
    return success(
      { ...APPLIED, existed, previous: isRead ? value : '' },
      version,
      expiresAt,
      siblings,
    );
  }
  if (outcome === 'fail' && reason === 'exists')
    return success({ ...NOT_FOUND, existed: true }, version);
  if (outcome === 'fail' && reason === 'no such key')
    return success(isRead ? APPLIED : NOT_FOUND, version, NO_EXPIRY, siblings);
  return failure(outcome, reason, version);
}
