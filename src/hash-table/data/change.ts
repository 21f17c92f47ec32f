/** The description of an atomic read-modify-write of one key, its result, and their wire formats. */

import { counter, Digest, type Field, flag, oneOf, struct, text } from '../../host/base/fields';
import { NO_EXPIRY, valueField } from './record';

export const CONDITIONS = [
  'always',
  'absent',
  'present',
  'equal',
  'no ttl',
  'has ttl',
  'later',
  'earlier',
  'has later ttl',
] as const;
export const ACTIONS = [
  'keep',
  'set',
  'delete',
  'increment',
  'incrementFloat',
  'append',
  'setRange',
] as const;
/** See `procedure.ts`. */
const PROCEDURE_ACTIONS = ['run', 'query', 'watch'] as const;
export const EXPIRIES = ['keep', 'never', 'after', 'at'] as const;
export const RETURNS = ['nothing', 'previous', 'token'] as const;
const STATUSES = [
  'applied',
  'unmet',
  'not an integer',
  'overflow',
  'not a float',
  'not finite',
  'too large',
] as const;

export interface Change {
  /**
   * What must hold for the change to apply. All but `always` and `absent` require the key to exist.
   *
   * - `equal`: the value is `expected`.
   * - `no ttl`, `has ttl`: the key has no expiry time, or has one.
   * - `later`, `earlier`: the new expiry time is later, or earlier, than the key's. A key without a
   *   TTL counts as expiring infinitely late.
   * - `has later ttl`: both `has ttl` and `earlier` hold.
   */
  readonly condition: (typeof CONDITIONS)[number];
  readonly expected: string;
  /** What happens to the value. The increments treat a missing key as 0. */
  readonly action: (typeof ACTIONS | typeof PROCEDURE_ACTIONS)[number];
  /** The value to set, the decimal number to add, or the bytes to append or to write at `offset`. */
  readonly operand: string;
  readonly offset: number;
  /**
   * The new expiry time: the current one (`keep`), none (`never`), `time` ticks `after` the change
   * applies, or `at` the wall-clock `time`. An expiry time that has passed deletes the key.
   */
  readonly expiry: (typeof EXPIRIES)[number];
  readonly time: number;
  /** What the result reports in addition: the `previous` value or a fencing `token`. */
  readonly returns: (typeof RETURNS)[number];
}

export interface ChangeResult {
  /** Unless the status is `applied`, the key is unchanged. `unmet` refers to the condition. */
  readonly status: (typeof STATUSES)[number];
  /** Whether the key had a value before the change. */
  readonly existed: boolean;
  /** The value before the change if `returns` is `previous`; otherwise empty. */
  readonly previous: string;
  /**
   * A decimal number: the sum for an increment, or the new length for `append` and `setRange`. For
   * an applied change that `returns` a `token`, it is a positive 63-bit integer that exceeds every
   * earlier token of the key. Otherwise it is empty.
   */
  readonly number: string;
}

/** The maximum length of a number in a result, which is that of the largest long double. */
export const NUMBER_LENGTH_MAX = 5_120;

/** Builds a change. By default, it has no condition and keeps both the value and its expiry time. */
export function changeOf(fields: Partial<Change>): Change {
  return {
    condition: 'always',
    expected: '',
    action: 'keep',
    operand: '',
    offset: 0,
    expiry: 'keep',
    time: 0,
    returns: 'nothing',
    ...fields,
  };
}

/** The `expiry` of a change that sets a TTL (`after`) or a time (`at`), which may be `NO_EXPIRY`. */
export function expiryMode(mode: 'after' | 'at', time: number): Change['expiry'] {
  return time === NO_EXPIRY ? 'never' : mode;
}

export const changeField: Field<Change> = struct<Change>({
  condition: oneOf(...CONDITIONS),
  expected: valueField,
  action: oneOf(...ACTIONS, ...PROCEDURE_ACTIONS),
  operand: valueField,
  offset: counter,
  expiry: oneOf(...EXPIRIES),
  time: counter,
  returns: oneOf(...RETURNS),
});

/** A short text that differs between any two changes, except by a 64-bit hash collision. */
export function digestOfChange(key: string, change: Change): string {
  const digest = new Digest();
  digest.reset();
  digest.addText(key);
  changeField.digest(change, digest);
  return [digest.high, digest.low].map((word) => (word >>> 0).toString(36)).join('.');
}

export const changeResultField: Field<ChangeResult> = struct<ChangeResult>({
  status: oneOf(...STATUSES),
  existed: flag,
  previous: valueField,
  number: text(NUMBER_LENGTH_MAX),
});
