/** Powers built from basic arithmetic, so that results are identical on every JavaScript engine. */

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
