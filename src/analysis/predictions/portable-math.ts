/**
 * Powers and exponentials built from basic arithmetic, so that results are identical on every
 * JavaScript engine.
 */

/**
 * Raises `base` to a power by repeated squaring.
 * @param exponent a non-negative integer
 */
export function power(base: number, exponent: number): number {
  let result = 1;
  let square = base;
  for (let left = exponent; left > 0; left = Math.floor(left / 2)) {
    if (left % 2 === 1) result *= square;
    square *= square;
  }
  return result;
}

const HALVINGS = 10;
const TERMS = 12;

/** Computes e^x. `x` must be small enough that the result does not overflow. */
export function exp(x: number): number {
  const steps = Math.ceil(Math.abs(x)) + 1;
  const small = x / (steps * (1 << HALVINGS));
  let sum = 1;
  let term = 1;
  for (let n = 1; n <= TERMS; n++) sum += term *= small / n;
  return power(sum, steps * (1 << HALVINGS));
}
