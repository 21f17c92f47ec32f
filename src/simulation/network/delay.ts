/** Message latency distributions, computed identically on every platform. */

/** A message latency distribution. Unless noted, values are whole ticks and at least 1. */
export type Delay =
  | { readonly distribution: 'constant'; readonly ticks: number }
  /** Uniform over the integers from `minTicks` to `maxTicks`. */
  | { readonly distribution: 'uniform'; readonly minTicks: number; readonly maxTicks: number }
  /**
   * `floorTicks` plus a geometric (discrete exponential) delay. `meanTicks` is the overall mean; it
   * is at least the floor and may be fractional.
   */
  | {
      readonly distribution: 'exponential';
      readonly floorTicks: number;
      readonly meanTicks: number;
    }
  /**
   * A uniform latency with a slow tail. A fraction `slowShare` of the messages takes between
   * `maxTicks` and `slowTicks`, and all others take between `minTicks` and `maxTicks`.
   */
  | {
      readonly distribution: 'tail';
      readonly minTicks: number;
      readonly maxTicks: number;
      /** The fraction of messages that are slow, from 0 to 1. */
      readonly slowShare: number;
      readonly slowTicks: number;
    };

/** The delay of the messages from one zone to another. */
export interface ZoneLink {
  readonly from: string;
  readonly to: string;
  readonly delay: Delay;
}

/** One delay between any two zones, or one for each ordered pair of a cluster's zones. */
export type ZoneDelay = Delay | readonly ZoneLink[];

/** The exclusive upper bound of the random integers from which delays are sampled. */
const RANDOM_RANGE = 0x1_0000_0000;
/**
 * The largest mean for which a geometric distribution is sampled by linear search. For larger
 * means, repeated squaring is faster.
 */
const SMALL_MEAN = 32;

/** Maps a uniform 32-bit unsigned integer to a delay. */
export function delayOf(delay: Delay, draw: number): number {
  switch (delay.distribution) {
    case 'constant':
      return delay.ticks;
    case 'uniform':
      return uniform(delay.minTicks, delay.maxTicks, draw / RANDOM_RANGE);
    case 'exponential':
      // Add 0.5 so that the random value is never 0, because 0 would give an infinite delay.
      return (
        delay.floorTicks +
        geometric(delay.meanTicks - delay.floorTicks, (draw + 0.5) / RANDOM_RANGE)
      );
    case 'tail': {
      const { minTicks, maxTicks, slowShare, slowTicks } = delay;
      const share = draw / RANDOM_RANGE;
      if (share >= slowShare)
        return uniform(minTicks, maxTicks, (share - slowShare) / (1 - slowShare));
      return uniform(maxTicks, slowTicks, share / slowShare);
    }
  }
}

export function minDelayTicks(delay: Delay): number {
  if (delay.distribution === 'constant') return delay.ticks;
  return delay.distribution === 'exponential' ? delay.floorTicks : delay.minTicks;
}

/**
 * Returns a practical upper bound on the delay: its maximum, or five times the mean for the
 * unbounded exponential distribution.
 */
export function typicalTicks(delay: Delay): number {
  switch (delay.distribution) {
    case 'constant':
      return delay.ticks;
    case 'uniform':
      return delay.maxTicks;
    case 'exponential':
      return 5 * delay.meanTicks;
    case 'tail':
      return delay.slowTicks;
  }
}

/** Maps `share`, a number in [0, 1), to an integer from `min` to `max`. */
function uniform(min: number, max: number, share: number): number {
  return min + Math.floor(share * (max - min + 1));
}

/**
 * Inverts the geometric distribution: returns k with q^k >= share > q^(k+1). Uses only
 * multiplication, because logarithms differ between JavaScript engines.
 */
function geometric(mean: number, share: number): number {
  const q = mean / (1 + mean);
  return mean <= SMALL_MEAN ? exponentBySteps(q, share) : exponentBySquares(q, share);
}

function exponentBySteps(q: number, share: number): number {
  let count = 0;
  for (let power = q; power >= share; power *= q) count++;
  return count;
}

function exponentBySquares(q: number, share: number): number {
  let squarings = 0;
  for (let last = q; last * last >= share; last *= last) squarings++;
  let count = 0;
  let product = 1;
  for (; squarings >= 0; squarings--) {
    // Recomputing the power is faster than storing the powers in an array.
    const power = squared(q, squarings);
    count *= 2;
    if (product * power < share) continue;
    product *= power;
    count++;
  }
  return count;
}

/** Squares x repeatedly, which gives x^(2^times). */
function squared(x: number, times: number): number {
  let power = x;
  for (let i = 0; i < times; i++) power *= power;
  return power;
}

/** Like `typicalTicks`, for the slowest of a network's links. */
export function typicalLinkTicks(network: {
  readonly delay: Delay;
  readonly zoneDelay?: ZoneDelay;
}): number {
  const { delay, zoneDelay = delay } = network;
  const between = 'distribution' in zoneDelay ? [zoneDelay] : zoneDelay.map((link) => link.delay);
  return between.reduce((most, each) => Math.max(most, typicalTicks(each)), typicalTicks(delay));
}
