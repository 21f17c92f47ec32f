/**
 * Analytical model of ring ownership. With N nodes and V uniformly random tokens per node, a node
 * owns V of the N * V token ranges, and its share of the ring follows Beta(V, V * (N - 1)).
 */

import { power } from './portable-math';

/** The coefficient of variation (standard deviation over mean) of the nodes' shares. */
export function shareDeviation(nodes: number, tokens: number): number {
  return Math.sqrt((nodes - 1) / (nodes * tokens + 1));
}

/**
 * Returns the expected ratio of the largest node's share of the ring to the mean share, with one
 * token per node. This is the harmonic number H_N.
 */
export function meanPeakOfOneToken(nodes: number): number {
  let sum = 0;
  for (let n = 1; n <= nodes; n++) sum += 1 / n;
  return sum;
}

/** The fraction of keys whose primary changes when a node joins: 1 / (N + 1). */
export function movedByJoin(nodes: number): number {
  return 1 / (nodes + 1);
}

/** The fraction of keys that a joining node must copy: min(replicas, N + 1) / (N + 1). */
export function copiedByJoin(nodes: number, replicas: number): number {
  return Math.min(replicas, nodes + 1) / (nodes + 1);
}

/** The quantile of a node's share at `probability`, which is between 0 and 1. */
export function shareQuantile(nodes: number, tokens: number, probability: number): number {
  // A single node owns the whole ring. Bisection would only approach 1, so return it directly.
  if (nodes === 1) return 1;
  return findRoot((share) => shareCdf(nodes, tokens, share) - probability);
}

/**
 * Returns an interval that contains the peak-to-mean ratio of ring ownership with at least 90%
 * probability. The lower end treats the nodes' shares as independent, which is conservative because
 * they are negatively associated. The upper end uses the union bound. Each end is crossed with a
 * probability of at most 5%.
 */
export function peakBand(nodes: number, tokens: number): readonly [low: number, high: number] {
  const low = findRoot((share) => power(shareCdf(nodes, tokens, share), nodes) - 0.05);
  const high = findRoot((share) => 0.05 - nodes * (1 - shareCdf(nodes, tokens, share)));
  return [Math.max(1, nodes * low), nodes * high];
}

/** Finds the root of an increasing function on [0, 1] by bisection. */
function findRoot(increasing: (share: number) => number): number {
  let low = 0;
  let high = 1;
  for (let halving = 0; halving < 50; halving++) {
    const middle = (low + high) / 2;
    if (increasing(middle) < 0) low = middle;
    else high = middle;
  }
  return (low + high) / 2;
}

/**
 * Returns the probability that a node owns at most `share` of the ring. This equals the probability
 * that at least V of N * V - 1 uniformly random tokens fall below `share`. The binomial terms are
 * summed outward from the mode, each derived from its neighbor, to avoid computing powers.
 */
function shareCdf(nodes: number, tokens: number, share: number): number {
  if (nodes === 1 || share <= 0 || share >= 1) return share >= 1 ? 1 : 0;
  const count = nodes * tokens - 1;
  const odds = share / (1 - share);
  const mode = Math.min(count, Math.floor((count + 1) * share));
  let above = mode >= tokens ? 1 : 0;
  let all = 1;
  for (let k = mode, term = 1; k < count && term > 1e-18; k++) {
    term *= (odds * (count - k)) / (k + 1);
    all += term;
    if (k + 1 >= tokens) above += term;
  }
  for (let k = mode, term = 1; k > 0 && term > 1e-18; k--) {
    term *= k / (odds * (count - k + 1));
    all += term;
    if (k - 1 >= tokens) above += term;
  }
  return above / all;
}
