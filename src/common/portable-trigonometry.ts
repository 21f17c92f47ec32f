/** The functions of `Math` that engines approximate and `portableMath` lacks, with the same results everywhere. */

import { add, divide, multiply, portableMath, type Wide } from './portable-math';

const { abs, max, round, sign, sqrt, PI } = Math;
const { exp, log } = portableMath;
const HALF_PI: Wide = [PI / 2, 6.123233995736766e-17];
/** Beyond this, 1 is negligible beside a square. */
const LARGE = 1e9;

const negate = ([high, low]: Wide): Wide => [-high, -low];

/** Returns the sine of an angle, after it has added some quarter turns. */
function sine(angle: Wide, quarters = 0): Wide {
  const turns = round(angle[0] / HALF_PI[0]);
  const rest = add(add(angle, multiply([-turns, 0], [HALF_PI[0], 0])), [-turns * HALF_PI[1], 0]);
  const square = multiply(rest, rest);
  const quadrant = (turns + quarters) & 3;
  const isCosine = quadrant % 2 === 1;
  let sum: Wide = [1, 0];
  for (let n = isCosine ? 20 : 21; n > 1; n -= 2)
    sum = add([1, 0], divide(multiply(sum, square), [-n * (n - 1), 0]));
  if (!isCosine) sum = multiply(sum, rest);
  return quadrant < 2 ? sum : negate(sum);
}

/** Neighboring numbers of this size are so far apart that the error of the remainder is immaterial. */
const angleOf = (x: number): Wide => [abs(x) < 1e15 ? x : x % (2 * PI), 0];

/** Starts from the nearest axis, and adds the tangent of the error, which triples the digits each time. */
function atan2(y: number, x: number): number {
  const scale = max(abs(x), abs(y));
  const quarters = abs(y) > abs(x) ? sign(y) : x > 0 ? 0 : 2 * sign(y);
  const rise = divide([y, 0], [scale, 0]);
  const run = divide([x, 0], [scale, 0]);
  let angle = multiply([quarters, 0], HALF_PI);
  for (let step = 0; step < 5; step++) {
    const sin = sine(angle);
    const cos = sine(angle, 1);
    const across = add(multiply(rise, cos), negate(multiply(run, sin)));
    angle = add(angle, divide(across, add(multiply(run, cos), multiply(rise, sin))));
  }
  return angle[0];
}

/** The quotient cancels the rounding error of `1 + x`. So does that of `expm1`. */
function log1p(x: number): number {
  const sum = 1 + x;
  return sum === 1 ? x : log(sum) * (x / (sum - 1));
}

function expm1(x: number): number {
  const power = exp(x);
  return power === 1 ? x : abs(x) > 1 ? power - 1 : (power - 1) * (x / log(power));
}

function cbrt(x: number): number {
  const root = sign(x) * exp(log(abs(x)) / 3);
  return root - (root - x / (root * root)) / 3;
}

function hypot(...sides: number[]): number {
  const longest = max(...sides.map(abs));
  // Without a scale, whole numbers give exact results.
  const scale = longest > 1e150 || longest < 1e-150 ? longest : 1;
  return scale * sqrt(sides.reduce((sum, side) => sum + (side / scale) * (side / scale), 0));
}

function asinh(x: number): number {
  return x > LARGE ? log(x) + Math.LN2 : log1p(x + (x * x) / (1 + sqrt(1 + x * x)));
}

/** These get finite arguments, of which at least one is not zero. */
const FORMULAS: Record<string, (...values: number[]) => number> = {
  sin: (x) => sine(angleOf(x))[0],
  cos: (x) => sine(angleOf(x), 1)[0],
  tan: (x) => divide(sine(angleOf(x)), sine(angleOf(x), 1))[0],
  asin: (x) => atan2(x, sqrt((1 - x) * (1 + x))),
  acos: (x) => (x === -1 ? PI : atan2(sqrt((1 - x) * (1 + x)), x)),
  atan: (x) => (abs(x) > 1e20 ? sign(x) * HALF_PI[0] : atan2(x, 1)),
  atan2: (y, x) => {
    if (y === 0) return x > 0 ? y : sign(1 / y) * PI;
    // Splitting a larger number would overflow.
    return max(abs(x), abs(y)) > 1e290 ? atan2(y / 0x4000_0000, x / 0x4000_0000) : atan2(y, x);
  },
  sinh: (x) => (expm1(x) - expm1(-x)) / 2,
  cosh: (x) => (exp(x) + exp(-x)) / 2,
  tanh: (x) => (abs(x) > 20 ? sign(x) : expm1(2 * x) / (expm1(2 * x) + 2)),
  asinh: (x) => sign(x) * asinh(abs(x)),
  acosh: (x) => (x < 1 ? NaN : asinh(x > LARGE ? x : sqrt((x - 1) * (x + 1)))),
  atanh: (x) => (log1p(x) - log1p(-x)) / 2,
  log1p,
  expm1,
  cbrt,
  hypot,
};

/** The language fixes the results for zeros and infinities, so the engine's functions handle them. */
export const portableTrigonometry = Object.fromEntries(
  Object.entries(FORMULAS).map(([name, formula]) => {
    const native = Reflect.get(Math, name) as typeof formula;
    const portable = (...given: unknown[]) => {
      const count = name === 'hypot' ? given.length : native.length;
      const values = Array.from({ length: count }, (_, i) => Number(given[i]));
      const isRegular = values.every(Number.isFinite) && values.some((value) => value !== 0);
      return (isRegular ? formula : native)(...values);
    };
    return [name, portable];
  }),
);
