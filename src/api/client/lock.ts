/** Acquires a lock by polling, and extends and releases it on behalf of its owner. */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Change, ChangeResult } from '../../hash-table/data/change';
import { extendLockChange, lockChange, unlockChange } from '../../hash-table/data/atomic-changes';
import { checkWait, requireTtl } from './arguments';
import { CALL_OPTIONS, checkOptions } from './options';
import type { CallOptions, Lock, LockOptions } from './types';
import { ClientError } from './client-error';

/** Applies a change to the lock's key. */
type Apply = (change: Change, options?: CallOptions) => Promise<ChangeResult>;

/** The pause between attempts doubles from the first of these limits to the second. */
const PAUSE_MS_MIN = 10;
const PAUSE_MS_MAX = 250;

export async function acquireLock(apply: Apply, options: LockOptions): Promise<Lock | undefined> {
  checkOptions('lock', options, ['ttlMs', 'waitMs', ...CALL_OPTIONS]);
  // A JavaScript caller may omit the options.
  const { ttlMs, waitMs = 0 } = { ...options };
  const owner = randomUUID();
  const acquire = lockChange(owner, requireTtl(ttlMs));
  const deadline = performance.now() + checkWait(waitMs);
  let validUntil = -Infinity;
  const remainingMs = () => Math.max(0, validUntil - performance.now());
  let isReleased = false;
  const hold = async (change: Change, callOptions?: CallOptions) => {
    // The TTL may start as soon as the request is sent, however late the response arrives.
    const sentAt = performance.now();
    const result = await apply(change, callOptions);
    if (result.status !== 'applied') validUntil = -Infinity;
    else if (!isReleased) validUntil = Math.max(validUntil, sentAt + ttlMs);
    return result;
  };
  const extend = async (callOptions?: CallOptions) => {
    checkOptions('extend', callOptions, CALL_OPTIONS);
    await hold(extendLockChange(owner, ttlMs), callOptions);
    return remainingMs() > 0;
  };
  const release = async (callOptions?: CallOptions) => {
    checkOptions('release', callOptions, CALL_OPTIONS);
    isReleased = true;
    validUntil = -Infinity;
    return (await apply(unlockChange(owner), callOptions)).status === 'applied';
  };
  for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
    const { status, number } = await hold(acquire, options);
    if (remainingMs() > 0) return { token: BigInt(number), remainingMs, extend, release };
    const leftMs = deadline - performance.now();
    if (leftMs <= 0 && status === 'applied') throw expiredError(ttlMs);
    if (leftMs <= 0) return undefined;
    // The random part keeps waiting clients from trying at the same moments.
    await sleep(Math.min((pauseMs * (1 + Math.random())) / 2, leftMs));
  }
}

function expiredError(ttlMs: number): ClientError {
  const message = `acquiring the lock took longer than its TTL of ${ttlMs} ms; raise ttlMs`;
  return new ClientError('TIMEOUT', message, true);
}
