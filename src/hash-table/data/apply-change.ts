/** The meaning of a `Change`, as a pure function of the key's current value. */

import { byteLength } from '../../host/base/value-encoding';
import { storableTime, VALUE_BYTES_MAX } from './record';
import type { Change, ChangeResult } from './change';
import { addFloats, addIntegers, type Sum } from './numbers';
import type { Entry } from '../../host/procedure';

export interface AppliedChange {
  /** The key's contents afterward; undefined if it does not exist. */
  readonly entry: Entry | undefined;
  readonly result: ChangeResult;
}

/** A new value, undefined for none, and the number to report. */
type Update =
  | { readonly value: string | undefined; readonly number?: string }
  | { readonly error: ChangeResult['status'] };

/**
 * Applies a change to a key.
 * @param entry the key's contents; undefined if it is missing, deleted or expired
 * @param now the wall-clock time
 * @param token the fencing token to report if the change asks for one
 */
export function applyChange(
  change: Change,
  entry: Entry | undefined,
  now: number,
  token = '',
): AppliedChange {
  const existed = entry !== undefined;
  const previous = change.returns === 'previous' ? (entry?.value ?? '') : '';
  const expiresAt = expiryOf(change, entry, now);
  const update: Update = isMet(change, entry, expiresAt ?? Infinity)
    ? updateOf(change, entry?.value)
    : { error: 'unmet' };
  if ('error' in update)
    return { entry, result: { status: update.error, existed, previous, number: '' } };
  const { value } = update;
  const number = change.returns === 'token' ? token : (update.number ?? '');
  const isGone = value === undefined || (expiresAt ?? Infinity) <= now;
  const stored = expiresAt === undefined ? undefined : storableTime(expiresAt);
  return {
    entry: isGone ? undefined : { value, expiresAt: stored },
    result: { status: 'applied', existed, previous, number },
  };
}

function expiryOf({ expiry, time }: Change, entry: Entry | undefined, now: number) {
  if (expiry === 'keep') return entry?.expiresAt;
  if (expiry === 'never') return undefined;
  return expiry === 'at' ? time : Math.min(now + time, Number.MAX_SAFE_INTEGER);
}

function isMet({ condition, expected }: Change, entry: Entry | undefined, newEnd: number): boolean {
  if (entry === undefined) return condition === 'always' || condition === 'absent';
  const end = entry.expiresAt ?? Infinity;
  switch (condition) {
    case 'always':
    case 'present':
      return true;
    case 'absent':
      return false;
    case 'equal':
      return entry.value === expected;
    case 'no ttl':
      return end === Infinity;
    case 'has ttl':
      return end < Infinity;
    case 'later':
      return newEnd > end;
    case 'earlier':
      return newEnd < end;
    case 'has later ttl':
      return newEnd < end && end < Infinity;
  }
}

function updateOf({ action, operand, offset }: Change, value: string | undefined): Update {
  switch (action) {
    case 'keep':
      return { value };
    case 'set':
      return { value: operand };
    case 'delete':
      return { value: undefined };
    case 'increment':
      return withSum(addIntegers(value ?? '0', operand));
    case 'incrementFloat':
      return withSum(addFloats(value ?? '0', operand));
    case 'append':
      return withLength((value ?? '') + operand);
    case 'setRange':
      return overwrite(value, offset, operand);
    case 'run':
    case 'query':
    case 'watch':
      throw new Error('a procedure must be evaluated by its host');
  }
}

function overwrite(value: string | undefined, offset: number, bytes: string): Update {
  // As in Redis, writing no bytes neither creates the key nor pads its value.
  if (bytes === '') return { value, number: String(value?.length ?? 0) };
  if (offset > VALUE_BYTES_MAX) return { error: 'too large' };
  const padded = (value ?? '').padEnd(offset, '\0');
  return withLength(padded.slice(0, offset) + bytes + padded.slice(offset + bytes.length));
}

function withSum(sum: Sum): Update {
  return 'error' in sum ? sum : { value: sum.text, number: sum.text };
}

function withLength(value: string): Update {
  if (byteLength(value) > VALUE_BYTES_MAX) return { error: 'too large' };
  return { value, number: String(value.length) };
}
