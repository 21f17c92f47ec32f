/**
 * Analytical model of SWIM probing, in which each node probes one member per period (Das, Gupta and
 * Motivala, 2002). `members` includes the probing node. Times are in periods.
 */

import { power } from './portable-math';

/**
 * The time by which a crashed node has been pinged with the given probability (0.5 for the median),
 * if nodes probe round-robin with independent phases and reshuffle the order for each pass. SWIM,
 * section 4.3.
 */
export function firstPingQuantile(probability: number, members: number): number {
  const others = members - 1;
  let low = 0;
  let high = 2 * others;
  for (let i = 0; i < 60; i++) {
    const middle = (low + high) / 2;
    if (1 - unpinged(middle, others) < probability) low = middle;
    else high = middle;
  }
  return high;
}

/** The probability that none of `others` nodes pings a given node within `t` periods. */
function unpinged(t: number, others: number): number {
  return power(unpingedByOne(t / others), others);
}

/**
 * The probability that a single prober does not ping a given node within `t` passes through its
 * member list. The prober's position in its pass and the target's positions in this pass and the
 * next are uniform and independent.
 */
function unpingedByOne(t: number): number {
  if (t >= 1) return power(2 - t, 3) / 6;
  const left = 1 - t;
  return left * left + ((2 - t) * (1 - left * left)) / 2 - (1 - power(left, 3)) / 3;
}

/**
 * The mean number of messages needed to probe a live member: a direct ping and its ack, plus k
 * indirect probes if that fails. Each message is sent only if the previous one arrived, which gives
 * 1 + q + (1 - q^2) k (1 + q + q^2 + q^3). SWIM, section 3.1.
 */
export function messagesPerProbe(loss: number, indirect: number): number {
  const q = 1 - loss;
  const byOthers = 1 + q + power(q, 2) + power(q, 3);
  return 1 + q + (1 - power(q, 2)) * indirect * byOthers;
}
