/**
 * Chooses the gossip fan-out: how many random members receive each chunk of the table per period.
 *
 * An observer falsely removes a live member if it gets no newer heartbeat for the removal timeout.
 * All other nodes soon have a newer heartbeat, so a long gap means that none of the n-1 others
 * reached the observer for several periods in a row. With fan-out k and message loss rate p, that
 * happens independently in each period with probability q = (1 - k(1-p)/(n-1))^(n-1). The fraction
 * of gaps of at least g periods therefore falls as q^(g - s), where s = 1 + ln(n)/k is the number
 * of periods that an update needs to reach the last nodes (measured values are lower). We choose
 * the smallest k with
 *
 *     n^2 * T * q^(R - F/2 - s) <= 1e-6,
 *
 * which means less than one false removal in a million runs of T periods. R is the removal timeout
 * and F the failure timeout, both in periods. F/2 allows for messages wasted on members that have
 * crashed but are not yet suspected, which may be up to half of the cluster.
 */

/**
 * The run length, in gossip periods, that the fan-out is designed for. The risk of falsely removing
 * a live member grows linearly in longer runs.
 */
const RUN_PERIODS = 3600;
const RUNS = 1_000_000;
/** The highest message loss rate that the automatic fan-out is designed to tolerate. */
export const DESIGN_LOSS = 0.1;

const LN2 = 0.6931471805599453;

/** Natural logarithm of x > 0, computed from its series because Math.log varies between engines. */
export function ln(x: number): number {
  let mantissa = x;
  let twos = 0;
  for (; mantissa > 1.5; mantissa /= 2) twos++;
  for (; mantissa < 0.75; mantissa *= 2) twos--;
  // Uses the identity ln(m) = 2 artanh(z), where z = (m - 1) / (m + 1).
  const z = (mantissa - 1) / (mantissa + 1);
  let sum = 0;
  let power = z;
  for (let n = 1; n <= 25; n += 2, power *= z * z) sum += power / n;
  return twos * LN2 + 2 * sum;
}

/** Returns the number of gossip periods that an update needs to reach all nodes. */
export function spreadPeriods(members: number, fanOut: number): number {
  return 1 + ln(members) / fanOut;
}

/** Returns -ln(q), where q is the probability that no gossip reaches an observer in one period. */
export function reachExponent(members: number, fanOut: number): number {
  const others = members - 1;
  return -others * ln(1 - (fanOut * (1 - DESIGN_LOSS)) / others);
}

/**
 * Returns the fan-out for a view of `members` nodes, including this one. The result is at most
 * `members - 1`. Timeouts are in gossip periods.
 */
export function fanOutFor(members: number, failPeriods: number, removePeriods: number): number {
  const risk = ln(RUNS * RUN_PERIODS) + 2 * ln(members);
  for (let k = 1; k < members - 1; k++) {
    const periods = removePeriods - failPeriods / 2 - spreadPeriods(members, k);
    if (reachExponent(members, k) * periods >= risk) return k;
  }
  return Math.max(0, members - 1);
}

interface FanOutOptions {
  readonly fanOut: 'auto' | 'all' | number;
  readonly periodTicks: number;
  readonly failTicks: number;
  readonly removeTicks: number;
}

/** Returns the number of peers to which a node gossips, if its view has `members` nodes. */
export function fanOutOf(options: FanOutOptions, members: number): number {
  const { fanOut, periodTicks, failTicks, removeTicks } = options;
  if (fanOut === 'auto')
    return fanOutFor(members, failTicks / periodTicks, removeTicks / periodTicks);
  return Math.min(fanOut === 'all' ? Infinity : fanOut, members - 1);
}
