/**
 * What a change makes of a value, by Redis's rules. It is written apart from the node's `applyChange`,
 * because a checker that shared the node's arithmetic would agree with its bugs.
 */

import { byteLength } from '../../../host/base/value-encoding';
import type { Change, ChangeResult } from '../../../hash-table/data/change';
import { addFloats } from '../../../hash-table/data/numbers';
import { VALUE_BYTES_MAX } from '../../../hash-table/data/record';

export interface Computed extends Pick<ChangeResult, 'status' | 'number'> {
  /** The value after an applied change; undefined if the key has none. */
  readonly value?: string | undefined;
}

const INTEGER_LIMIT = 1n << 63n;
/** Sums of these numbers are exact in a double, and print without an exponent. */
const HALVES = /^-?\d{1,14}(?:\.5)?$/;

export function compute({ action, operand, offset }: Change, value: string | undefined): Computed {
  switch (action) {
    case 'keep':
      return applied(value);
    case 'set':
      return applied(operand);
    case 'delete':
      return applied(undefined);
    case 'increment':
      return integerSum(value ?? '0', operand);
    case 'incrementFloat':
      return floatSum(value ?? '0', operand);
    case 'append':
      return splice(value ?? '', value?.length ?? 0, operand);
    case 'setRange':
      return operand === ''
        ? applied(value, String(value?.length ?? 0))
        : splice(value ?? '', offset, operand);
    case 'run':
    case 'query':
    case 'watch':
      throw new Error('a procedure must be checked as the change that it stands for');
  }
}

export function integerSum(a: string, b: string): Computed {
  const fits = (integer: bigint) => -INTEGER_LIMIT <= integer && integer < INTEGER_LIMIT;
  const isInteger = (text: string) =>
    /^-?\d{1,19}$/.test(text) && String(BigInt(text)) === text && fits(BigInt(text));
  if (!isInteger(a) || !isInteger(b)) return { status: 'not an integer', number: '' };
  const sum = BigInt(a) + BigInt(b);
  return fits(sum) ? applied(String(sum), String(sum)) : { status: 'overflow', number: '' };
}

/** The workloads add halves. Other sums need the node's emulation of the x86 long double. */
function floatSum(a: string, b: string): Computed {
  const isExact = HALVES.test(a) && HALVES.test(b);
  const sum = isExact ? { text: String(Number(a) + Number(b)) } : addFloats(a, b);
  return 'error' in sum ? { status: sum.error, number: '' } : applied(sum.text, sum.text);
}

function splice(value: string, offset: number, bytes: string): Computed {
  const gap = '\0'.repeat(Math.min(Math.max(0, offset - value.length), VALUE_BYTES_MAX));
  const result = value.slice(0, offset) + gap + bytes + value.slice(offset + bytes.length);
  return byteLength(result) > VALUE_BYTES_MAX
    ? { status: 'too large', number: '' }
    : applied(result, String(result.length));
}

function applied(value: string | undefined, number = ''): Computed {
  return { status: 'applied', value, number };
}
