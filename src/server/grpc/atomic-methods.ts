/** The atomic methods of the `KVStore` service: compare-and-set, increment and locks. */

import { type Change, changeOf, type ChangeResult } from '../../hash-table/data/change';
import {
  compareAndSetChange,
  extendLockChange,
  incrementProblem,
  lockChange,
  unlockChange,
} from '../../hash-table/data/atomic-changes';
import { type KeyRequest, keyOf, requestIdOf, ttlOf, type ValueFields, valueOf } from './messages';
import type { CallContext, Method } from './service';
import { failedPrecondition, invalidArgument, writeError } from './status';
import { changeCommand } from '../../hash-table/requests/command';

interface CompareAndSetRequest extends KeyRequest, ValueFields {
  readonly expected: string;
  readonly expected_bytes: Buffer;
  readonly expect_absent: boolean;
  readonly ttl_ms: string;
}

interface IncrementRequest extends KeyRequest {
  readonly amount: string;
}

interface UnlockRequest extends KeyRequest {
  readonly owner: string;
}

interface LockRequest extends UnlockRequest {
  readonly ttl_ms: string;
}

export const atomicMethods: Readonly<Record<string, Method>> = {
  CompareAndSet: { run: compareAndSet, isWrite: true },
  Increment: { run: increment, isWrite: true },
  Lock: { run: lock, isWrite: true },
  ExtendLock: { run: extendLock, isWrite: true },
  Unlock: { run: unlock, isWrite: true },
};

async function compareAndSet(request: CompareAndSetRequest, context: CallContext) {
  const { expected: value, expected_bytes: bytes, expect_absent: isAbsent } = request;
  const expected = valueOf({ value, value_bytes: bytes }, 'expected');
  if (isAbsent && expected !== '')
    throw invalidArgument('set either expect_absent or an expected value, not both');
  const change = compareAndSetChange(
    isAbsent ? undefined : expected,
    valueOf(request),
    ttlOf(request),
  );
  return { succeeded: (await apply(request, change, context)).status === 'applied' };
}

async function increment(request: IncrementRequest, context: CallContext) {
  const change = changeOf({ action: 'increment', operand: request.amount });
  const { status, number } = await apply(request, change, context);
  if (status !== 'applied') throw failedPrecondition(incrementProblem(status));
  return { value: number };
}

async function lock(request: LockRequest, context: CallContext) {
  const change = lockChange(ownerOf(request), lockTtlOf(request));
  const { status, number } = await apply(request, change, context);
  return status === 'applied' ? { acquired: true, token: number } : { acquired: false };
}

async function extendLock(request: LockRequest, context: CallContext) {
  const change = extendLockChange(ownerOf(request), lockTtlOf(request));
  return { extended: (await apply(request, change, context)).status === 'applied' };
}

async function unlock(request: UnlockRequest, context: CallContext) {
  const change = unlockChange(ownerOf(request));
  return { released: (await apply(request, change, context)).status === 'applied' };
}

function ownerOf({ owner }: UnlockRequest): string {
  if (owner === '')
    throw invalidArgument('owner must be a non-empty string that is unique to the lock holder');
  return valueOf({ value: owner, value_bytes: Buffer.alloc(0) }, 'owner');
}

function lockTtlOf(request: LockRequest): number {
  const ttlMs = ttlOf(request);
  if (ttlMs === 0) throw invalidArgument('ttl_ms must be at least 1, because every lock expires');
  return ttlMs;
}

async function apply(
  request: KeyRequest,
  change: Change,
  context: CallContext,
): Promise<ChangeResult> {
  const result = await context.submit(changeCommand(keyOf(request), change, requestIdOf(request)));
  if (result.outcome !== 'ok') throw writeError(result.outcome, result.reason);
  return result;
}
