/** Acquires a lock by polling, and extends and releases it on behalf of its owner. */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Change, ChangeResult } from '../node/data/change';
import { extendLockChange, lockChange, unlockChange } from '../server/atomic-changes';
import { checkWait, requireTtl } from './arguments';
import { CALL_OPTIONS, checkOptions } from './options';
import type { CallOptions, Lock, LockOptions } from './types';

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
  const ifHeld = (method: string, change: Change) => async (callOptions?: CallOptions) => {
    checkOptions(method, callOptions, CALL_OPTIONS);
    return (await apply(change, callOptions)).status === 'applied';
  };
  for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
    const { status, number } = await apply(acquire, options);
    if (status === 'applied') {
      const extend = ifHeld('extend', extendLockChange(owner, ttlMs));
      return { token: BigInt(number), extend, release: ifHeld('release', unlockChange(owner)) };
    }
    const leftMs = deadline - performance.now();
    if (leftMs <= 0) return undefined;
    // The random part keeps waiting clients from trying at the same moments.
    await sleep(Math.min((pauseMs * (1 + Math.random())) / 2, leftMs));
  }
}
