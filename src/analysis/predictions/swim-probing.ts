/**
 * Analytical model of SWIM probing, in which each node probes one member per period (Das, Gupta and
 * Motivala, 2002). `members` includes the probing node. Times are in periods.
 */

import { power } from './portable-math';

/**
 * The mean number of rounds until a crashed node is first pinged, if all nodes pick random targets
 * in lockstep: 1 / (1 - (1 - 1/(N-1))^(N-1)), which tends to e / (e - 1). SWIM, section 3.1.
 */
export function firstPingRounds(members: number): number {
  const others = members - 1;
  return 1 / (1 - power(1 - 1 / others, others));
}

/**
 * The mean time until a crashed node is first pinged, if nodes probe round-robin with independent
 * phases and reshuffle the order for each pass. SWIM, section 4.3.
 */
export function meanTimeToFirstPing(members: number): number {
  const others = members - 1;
  // Integrate up to two passes through the member list, which is the longest possible wait. In
  // large clusters, stop at PERIODS_MAX, because longer waits are negligibly rare.
  return integral((t) => unpinged(t, others), Math.min(2 * others, PERIODS_MAX));
}

/**
 * The time by which a crashed node has been pinged with the given probability (0.5 for the median).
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

const PERIODS_MAX = 40;
const STEPS = 4000;

/** Integrates `f` from 0 to `to` with Simpson's rule. */
function integral(f: (t: number) => number, to: number): number {
  const step = to / STEPS;
  let sum = f(0) + f(to);
  for (let i = 1; i < STEPS; i++) sum += f(i * step) * (i % 2 === 1 ? 4 : 2);
  return (sum * step) / 3;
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
 * The probability that probing a live member ends in a suspicion, if each message is lost with
 * probability `loss`. The direct probe (two messages) and all k indirect probes (four messages
 * each) must fail: (1 - q^2)(1 - q^4)^k, where q = 1 - loss. SWIM, section 3.2.
 */
export function falseSuspicion(loss: number, indirect: number): number {
  const q = 1 - loss;
  return (1 - power(q, 2)) * power(1 - power(q, 4), indirect);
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
