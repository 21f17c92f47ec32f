/**
 * Analytical model of ring ownership. With N nodes and V uniformly random tokens per node, a node
 * owns V of the N * V token ranges, and its share of the ring follows Beta(V, V * (N - 1)).
 */

import { RandomRoot } from '../../simulation/random';
import { power } from './portable-math';

/** With more nodes, the lower end treats shares as independent, which gives a close bound. */
const SAMPLED_NODES_MAX = 200;
const SAMPLED_RINGS = 10_000;
const QUANTILES = 1000;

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
 * Estimates the 5th and 95th percentiles of the peak-to-mean ratio of ring ownership. The upper end
 * uses the union bound, which is tight because two nodes rarely both exceed it.
 */
export function peakBand(nodes: number, tokens: number): readonly [low: number, high: number] {
  const low =
    nodes <= SAMPLED_NODES_MAX
      ? samplePeaks(nodes, tokens)[SAMPLED_RINGS / 20]!
      : findRoot((share) => power(shareCdf(nodes, tokens, share), nodes) - 0.05);
  const high = findRoot((share) => 0.05 - nodes * (1 - shareCdf(nodes, tokens, share)));
  return [nodes * low, nodes * high];
}

/**
 * Returns the largest shares of random rings, in ascending order. A few nodes of a huge ring have
 * independent shares, whose proportions are those of a ring of only these nodes.
 */
function samplePeaks(nodes: number, tokens: number): Float64Array {
  const random = new RandomRoot('1').stream('ring shares');
  const quantiles = Array.from({ length: QUANTILES }, (_, i) =>
    shareQuantile(1000, tokens, (i + 0.5) / QUANTILES),
  );
  return Float64Array.from({ length: SAMPLED_RINGS }, () => {
    const shares = Array.from({ length: nodes }, () => quantiles[random.below(QUANTILES)]!);
    return Math.max(...shares) / shares.reduce((sum, share) => sum + share);
  }).sort();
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
