/**
 * Powers and logarithms, which engines round differently and which delays and failure detectors use.
 * These use only the four basic operations, whose results the language fixes. The engine's versions
 * handle zeros, infinities and invalid arguments, for which it fixes the results too.
 */

// eslint-disable-next-line no-restricted-properties -- only for results that the language fixes
const { exp: nativeExp, log: nativeLog, pow: nativePow } = Math;

/** The sum of two numbers, which has enough precision that only the final result is rounded. */
export type Wide = readonly [high: number, low: number];

const ONE: Wide = [1, 0];
const LN2: Wide = [Math.LN2, 2.3190468138462996e-17];
const LN10: Wide = [Math.LN10, -2.1707562233822494e-16];
/** Multiplying by 2^27 + 1 splits a number into halves whose products are exact (Dekker, 1971). */
const SPLITTER = 0x800_0001;
/** The length of a series, which gives about 80 bits. */
const TERMS = 18;
/** Beyond this, `exp` is zero or infinite. */
const EXPONENT_MAX = 746;

export function add(a: Wide, b: Wide): Wide {
  const sum = a[0] + b[0];
  const part = sum - a[0];
  const error = a[0] - (sum - part) + (b[0] - part) + a[1] + b[1];
  return [sum + error, error - (sum + error - sum)];
}

export function multiply(a: Wide, b: Wide): Wide {
  const upperHalf = (x: number) => x * SPLITTER - (x * SPLITTER - x);
  const product = a[0] * b[0];
  const a1 = upperHalf(a[0]);
  const b1 = upperHalf(b[0]);
  const a2 = a[0] - a1;
  const b2 = b[0] - b1;
  const error = a1 * b1 - product + a1 * b2 + a2 * b1 + a2 * b2;
  return add([product, 0], [error + a[0] * b[1] + a[1] * b[0], 0]);
}

export function divide(a: Wide, b: Wide): Wide {
  const quotient = a[0] / b[0];
  return add([quotient, 0], [add(a, multiply(b, [-quotient, 0]))[0] / b[0], 0]);
}

/** Uses ln(x) = 2 artanh(z), where z = (x - 1) / (x + 1), after it has scaled x to about 1. */
function ln(x: number): Wide {
  let twos = 0;
  for (; x > 1.5; x /= 2) twos++;
  for (; x < 0.75; x *= 2) twos--;
  const z = divide([x - 1, 0], add([x, 0], ONE));
  const square = multiply(z, z);
  let sum: Wide = [0, 0];
  for (let n = TERMS; n >= 0; n--) sum = add(divide(ONE, [n + 0.5, 0]), multiply(sum, square));
  return add(multiply([twos, 0], LN2), multiply(sum, z));
}

/** Returns the exponential of `x * factor`. */
function exp(x: number, factor: Wide): number {
  const estimate = x * factor[0];
  if (!(Math.abs(estimate) < EXPONENT_MAX) || estimate === 0) return nativeExp(estimate);
  const twos = Math.round(estimate / Math.LN2);
  const rest = add(multiply([x, 0], factor), multiply([-twos, 0], LN2));
  let sum = ONE;
  for (let n = TERMS; n > 0; n--) sum = add(ONE, divide(multiply(sum, rest), [n, 0]));
  // The whole power of two can overflow although the result does not.
  return sum[0] * (pow(2, twos >> 1) as number) * (pow(2, twos - (twos >> 1)) as number);
}

const isRegular = (x: number) => x > 0 && x < Infinity;

function logarithm(value: unknown, lnOfBase: Wide): number {
  const x = Number(value);
  return isRegular(x) ? divide(ln(x), lnOfBase)[0] : nativeLog(x);
}

function realPower(...operands: unknown[]): number {
  const [base, exponent] = operands.map(Number) as [number, number];
  return isRegular(base) ? exp(exponent, ln(base)) : nativePow(base, exponent);
}

/** The compiler turns `**` into this function, so it also receives big integers. */
function pow(base: number | bigint, exponent: number | bigint): number | bigint {
  if (typeof base === 'bigint') return integerPower(base, exponent as bigint, 1n);
  if (typeof exponent === 'bigint') return nativePow(base, exponent as never);
  if (!Number.isSafeInteger(exponent)) return realPower(base, exponent);
  const power = integerPower(base, BigInt(Math.abs(exponent)), 1);
  if (exponent >= 0) return power;
  return Number.isFinite(power) ? 1 / power : realPower(base, exponent);
}

function integerPower<T extends number | bigint>(base: T, exponent: bigint, one: T): T {
  if (exponent < 0n) throw new RangeError('Exponent must be non-negative');
  if (exponent === 0n) return one;
  const half = integerPower(base, exponent / 2n, one) as number;
  return (exponent % 2n === 0n ? half * half : half * half * (base as number)) as T;
}

export const portableMath = {
  pow,
  exp: (x: unknown) => exp(Number(x), ONE),
  log: (x: unknown) => logarithm(x, ONE),
  log2: (x: unknown) => logarithm(x, LN2),
  log10: (x: unknown) => logarithm(x, LN10),
};
