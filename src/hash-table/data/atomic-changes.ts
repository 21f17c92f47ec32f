/**
 * The atomic changes that the client library, the gRPC API and simulated clients share. A lock is a
 * key with a TTL whose value identifies its owner, so locks also exclude Redis clients that use SET
 * with NX.
 */

import { type Change, changeOf, type ChangeResult, expiryMode } from './change';

/**
 * @param expected undefined requires that the key does not exist
 * @param ttlMs 0 if the value never expires
 */
export function compareAndSetChange(
  expected: string | undefined,
  value: string,
  ttlMs: number,
): Change {
  return changeOf({
    ...(expected === undefined ? { condition: 'absent' } : { condition: 'equal', expected }),
    action: 'set',
    operand: value,
    expiry: expiryMode('after', ttlMs),
    time: ttlMs,
  });
}

export function lockChange(owner: string, ttlMs: number): Change {
  return { ...compareAndSetChange(undefined, owner, ttlMs), returns: 'token' };
}

export function extendLockChange(owner: string, ttlMs: number): Change {
  return changeOf({ condition: 'equal', expected: owner, expiry: 'after', time: ttlMs });
}

export function unlockChange(owner: string): Change {
  return changeOf({ condition: 'equal', expected: owner, action: 'delete' });
}

/** Explains why an increment was not applied. */
export function incrementProblem(status: ChangeResult['status']): string {
  return status === 'overflow'
    ? 'the sum would be outside the range of a signed 64-bit integer'
    : "the key's value is not a signed 64-bit integer in decimal notation";
}
