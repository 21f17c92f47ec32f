/** The arithmetic of increments, on numbers in decimal text, with the same results as Redis. */

import { NUMBER_LENGTH_MAX } from './change';

export type Sum =
  | { readonly text: string }
  | { readonly error: 'not an integer' | 'overflow' | 'not a float' | 'not finite' };

const INTEGER = /^(?:0|-?[1-9]\d{0,18})$/;

/** Parses a signed 64-bit integer that has no plus sign, leading zeros or spaces. */
export function parseInteger(text: string): bigint | undefined {
  const value = INTEGER.test(text) ? BigInt(text) : undefined;
  return value !== undefined && BigInt.asIntN(64, value) === value ? value : undefined;
}

export function addIntegers(a: string, b: string): Sum {
  const x = parseInteger(a);
  const y = parseInteger(b);
  if (x === undefined || y === undefined) return { error: 'not an integer' };
  const sum = x + y;
  return BigInt.asIntN(64, sum) === sum ? { text: String(sum) } : { error: 'overflow' };
}

/** A numerator and a positive denominator. */
type Fraction = readonly [bigint, bigint];

const FLOAT = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;
const HEX_FLOAT = /^([+-]?)0x(?=\.?[\da-f])([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i;
const INFINITY = /^[+-]?inf(?:inity)?$/i;
/** Redis computes with the x86 long double, which has this precision and range. */
const SIGNIFICAND_BITS = 64;
const EXPONENT_MAX = 16_384;
const EXPONENT_MIN = -16_445;
const DECIMALS = 17;

/** Adds two floating-point numbers, and prints the sum with up to 17 decimal places. */
export function addFloats(a: string, b: string): Sum {
  const x = parseFloat(a);
  const y = parseFloat(b);
  if (x === undefined || y === undefined) return { error: 'not a float' };
  if (x === 'infinite' || y === 'infinite') return { error: 'not finite' };
  const sum = toLongDouble([x[0] * y[1] + y[0] * x[1], x[1] * y[1]]);
  if (sum === undefined) return { error: 'not finite' };
  const scaled = roundToEven([sum[0] * powerOfTen(DECIMALS), sum[1]]);
  const digits = String(abs(scaled)).padStart(DECIMALS + 1, '0');
  const decimals = digits.slice(-DECIMALS).replace(/0+$/, '');
  const whole = (scaled < 0n ? '-' : '') + digits.slice(0, -DECIMALS);
  return { text: decimals === '' ? whole : `${whole}.${decimals}` };
}

/** Returns undefined if the text is not a decimal or hexadecimal number within the range of a long double. */
function parseFloat(text: string): Fraction | 'infinite' | undefined {
  if (INFINITY.test(text)) return 'infinite';
  if (text.length >= NUMBER_LENGTH_MAX) return undefined;
  const hex = HEX_FLOAT.exec(text);
  const match = hex ?? FLOAT.exec(text);
  if (match === null) return undefined;
  const [, sign, whole, fraction = '', exponent = '0'] = match;
  const magnitude = BigInt(`${hex ? '0x' : ''}${whole}${fraction}`);
  if (magnitude === 0n) return [0n, 1n];
  const digits = sign === '-' ? -magnitude : magnitude;
  // The exponent of a hexadecimal number is a power of two, and each of its digits has four bits.
  const perDigit = hex ? 4 : 1;
  const power = Number(exponent) - perDigit * fraction.length;
  if (Math.abs(power) > 2 * perDigit * NUMBER_LENGTH_MAX) return undefined;
  const scale = hex ? 1n << BigInt(Math.abs(power)) : powerOfTen(Math.abs(power));
  return toLongDouble(power < 0 ? [digits, scale] : [digits * scale, 1n]);
}

/** Rounds to the nearest long double. Returns undefined if the number is out of range. */
function toLongDouble(number: Fraction): Fraction | undefined {
  const magnitude: Fraction = [abs(number[0]), number[1]];
  if (magnitude[0] === 0n) return [0n, 1n];
  const estimate = magnitude[0].toString(2).length - magnitude[1].toString(2).length;
  const [top, bottom] = timesPowerOfTwo(magnitude, -estimate);
  // The magnitude is at least 2^(exponent - 1) and less than 2^exponent.
  const exponent = top < bottom ? estimate : estimate + 1;
  if (exponent > EXPONENT_MAX || exponent < EXPONENT_MIN) return undefined;
  const shift = SIGNIFICAND_BITS - exponent;
  return timesPowerOfTwo([roundToEven(timesPowerOfTwo(number, shift)), 1n], -shift);
}

function timesPowerOfTwo([top, bottom]: Fraction, power: number): Fraction {
  return power < 0 ? [top, bottom << BigInt(-power)] : [top << BigInt(power), bottom];
}

function roundToEven([top, bottom]: Fraction): bigint {
  if (top < 0n) return -roundToEven([-top, bottom]);
  const quotient = top / bottom;
  const excess = 2n * (top % bottom) - bottom;
  return excess > 0n || (excess === 0n && quotient % 2n === 1n) ? quotient + 1n : quotient;
}

function powerOfTen(exponent: number): bigint {
  return BigInt('1'.padEnd(exponent + 1, '0'));
}

function abs(value: bigint): bigint {
  return value < 0n ? -value : value;
}
