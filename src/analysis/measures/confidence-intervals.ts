/** Sample medians and proportions with distribution-free confidence intervals. */

/** A sample median with its 95% confidence interval. */
export interface MedianInterval {
  readonly median: number;
  /**
   * The 95% confidence interval; undefined for fewer than six values, which are too few to compute
   * one.
   */
  readonly interval: readonly [low: number, high: number] | undefined;
}

/**
 * Returns the median of a sample with a 95% confidence interval. The interval is computed from
 * order statistics, using the fact that the number of values below the true median follows
 * Binomial(n, 1/2). The sample may contain Infinity, for an event that never happened.
 * @param sample at least one value, none of them NaN
 */
export function medianInterval(sample: readonly number[]): MedianInterval {
  const sorted = [...sample].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  const rank = lowerBoundRank(sorted.length);
  const interval =
    rank === 0 ? undefined : ([sorted[rank - 1]!, sorted[sorted.length - rank]!] as const);
  return { median: medianOf(sorted), interval };
}

/**
 * Returns the median of a sorted sample.
 * @param sorted at least one value, in ascending order
 */
export function medianOf(sorted: readonly number[]): number {
  const low = sorted[Math.floor((sorted.length - 1) / 2)]!;
  const high = sorted[Math.floor(sorted.length / 2)]!;
  return low === high ? low : (low + high) / 2;
}

/** Probability mass in each tail of a 95% interval. */
const TAIL = 0.025;
/** The z-score that leaves `TAIL` in the upper tail of a normal distribution. */
const Z_SCORE = 1.959963984540054;
/**
 * Largest sample size for which the binomial distribution is computed exactly. Larger samples use
 * the normal approximation, because 2^-n would soon underflow.
 */
const EXACT_MAX = 1000;

/**
 * Returns the rank of the sample value that is the lower confidence bound of the median. This is
 * the largest k with P(Binomial(n, 1/2) < k) <= TAIL, or 0 if there is none.
 */
export function lowerBoundRank(n: number): number {
  if (n > EXACT_MAX) return Math.floor((n - Z_SCORE * Math.sqrt(n)) / 2);
  let heads = 1;
  for (let i = 0; i < n; i++) heads /= 2;
  let fewer = 0;
  for (let k = 0; ; k++) {
    fewer += heads;
    if (fewer > TAIL) return k;
    heads *= (n - k) / (k + 1);
  }
}

/** The 95% Wilson score interval (Wilson, 1927) for `successes` out of `trials`. */
export function wilsonInterval(
  successes: number,
  trials: number,
): readonly [low: number, high: number] {
  const square = Z_SCORE * Z_SCORE;
  const share = successes / trials;
  const middle = share + square / (2 * trials);
  const half = Z_SCORE * Math.sqrt((share * (1 - share)) / trials + square / (4 * trials * trials));
  const scale = 1 + square / trials;
  // Return exactly 0 or 1 at the extremes, where the formula is off by a rounding error.
  const low = successes === 0 ? 0 : (middle - half) / scale;
  const high = successes === trials ? 1 : (middle + half) / scale;
  return [low, high];
}
