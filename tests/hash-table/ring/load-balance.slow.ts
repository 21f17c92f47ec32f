/**
 * Compares the ownership shares of many independent rings with the theory for uniformly random
 * tokens. A result may be off by four standard errors, which happens by chance once in 16,000
 * comparisons.
 */

import {
  copiedByJoin,
  meanPeakOfOneToken,
  movedByJoin,
  peakBand,
  shareDeviation,
  shareQuantile,
} from '../../../src/analysis/predictions/ring-load';
import { rangesContain, countPositions } from '../../../src/hash-table/ring/placement/token-range';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { changedRanges, type TokenRing } from '../../../src/hash-table/ring/placement/token-ring';
import { range } from '../../support/course-logs';
import { scaledTrials } from '../../support/trials';

const NODES = [3, 5, 10, 32, 100];
const TOKENS = [1, 10, 150];
const KINDS = NODES.flatMap((nodes) => TOKENS.map((tokens) => [nodes, tokens] as const));

/** Tokens placed per measurement. More tokens give a tighter tolerance. */
const PLACED = 400_000;

function ringsOf(nodes: number, tokens: number): TokenRing[] {
  const space = createTokenSpace({ hash: 'murmur3', tokens, ties: 'address' });
  const rings = Math.max(10, Math.round(scaledTrials(PLACED) / (nodes * tokens)));
  return range(0, Math.min(rings, scaledTrials(5000)) - 1).map((ring) => {
    return ringOf(space, range(1 + ring * 1000, nodes + ring * 1000));
  });
}

/** The fraction of the ring that each node replicates, with `count` replicas per key. */
function sharesOf(ring: TokenRing, count = 1): number[] {
  return ring.owners.map(
    ({ address }) => countPositions(ring.rangesOf(address, count)) / ring.space.size,
  );
}

/** The mean of independent samples and its standard error. */
function meanOf(figures: readonly number[]) {
  const mean = figures.reduce((sum, figure) => sum + figure, 0) / figures.length;
  const squares = figures.reduce((sum, figure) => sum + (figure - mean) ** 2, 0);
  return { mean, error: Math.sqrt(squares / (figures.length - 1) / figures.length) };
}

function expectNear(figures: readonly number[], theory: number): void {
  const { mean, error } = meanOf(figures);
  expect(Math.abs(mean - theory) / error).toBeLessThan(4);
}

describe.each(KINDS)('on rings of %i nodes with %i tokens', (nodes, tokens) => {
  const shares = ringsOf(nodes, tokens).map((ring) => sharesOf(ring));

  test('shares sum to 1', () => {
    for (const ring of shares)
      expect(ring.reduce((sum, share) => sum + share, 0)).toBeCloseTo(1, 12);
  });

  test('the variance of shares matches the prediction', () => {
    const variances = shares.map((ring) => {
      return ring.reduce((sum, share) => sum + (nodes * share - 1) ** 2, 0) / nodes;
    });
    expectNear(variances, shareDeviation(nodes, tokens) ** 2);
  });

  test('90% of shares lie between the predicted 5th and 95th percentiles', () => {
    const low = shareQuantile(nodes, tokens, 0.05);
    const high = shareQuantile(nodes, tokens, 0.95);
    const below = shares.map((ring) => ring.filter((share) => share < low).length / nodes);
    const above = shares.map((ring) => ring.filter((share) => share > high).length / nodes);
    expectNear(below, 0.05);
    expectNear(above, 0.05);
  });

  test('the largest share lies in the predicted band at least 90% of the time', () => {
    const [low, high] = peakBand(nodes, tokens);
    const peaks = shares.map((ring) => nodes * Math.max(...ring));
    const { mean } = meanOf(peaks.map((peak) => Number(peak >= low && peak <= high)));
    expect(mean).toBeGreaterThan(0.9 - 4 * Math.sqrt((0.9 * 0.1) / peaks.length));
    if (tokens === 1) expectNear(peaks, meanPeakOfOneToken(nodes));
    const off = 4 * Math.sqrt((0.05 * 0.95) / peaks.length);
    expect(peaks.filter((peak) => peak < low).length / peaks.length).toBeLessThan(0.05 + off);
    // The high end estimates the 95th percentile.
    const twentieth = [...peaks].sort((a, b) => b - a)[Math.floor(peaks.length / 20)]!;
    expect(Math.abs(high / twentieth - 1)).toBeLessThan(0.05);
  });
});

test.each([
  [3, 1.84, 1.27, 1.07],
  [5, 2.32, 1.39, 1.1],
  [10, 2.96, 1.56, 1.13],
  [32, 4.0, 1.75, 1.17],
  [100, 5.19, 1.97, 1.22],
])(
  'with %i nodes the largest share matches the reference values of %d, %d and %d times the mean',
  (nodes, ...peaks) => {
    for (const [i, tokens] of TOKENS.entries()) {
      const found = ringsOf(nodes, tokens).map((ring) => nodes * Math.max(...sharesOf(ring)));
      const { mean, error } = meanOf(found);
      // The reference values are rounded to 0.01 and have sampling error of their own.
      expect(Math.abs(mean - peaks[i]!)).toBeLessThan(4 * error + 0.04);
    }
  },
);

test.each([1, 10, 150])(
  'three nodes with three replicas each own the whole ring (%i tokens)',
  (tokens) => {
    for (const ring of ringsOf(3, tokens).slice(0, 20))
      expect(sharesOf(ring, 3)).toEqual([1, 1, 1]);
  },
);

test.each([
  [1, 1.71],
  [10, 1.31],
  [150, 1.08],
])(
  'with %i tokens, ten nodes and three replicas, the largest share is %d times the mean',
  (tokens, peak) => {
    const found = ringsOf(10, tokens).map((ring) => (10 / 3) * Math.max(...sharesOf(ring, 3)));
    const { mean, error } = meanOf(found);
    expect(Math.abs(mean - peak)).toBeLessThan(4 * error + 0.01);
  },
);

describe.each(KINDS)('when a node joins a ring of %i nodes with %i tokens', (nodes, tokens) => {
  const rings = ringsOf(nodes, tokens).slice(0, scaledTrials(1000));
  const joins = rings.map((before) => {
    const joiner = before.owners.at(-1)!.address + 1;
    return {
      before,
      joiner,
      after: before.withChanges({ joined: [{ address: joiner, incarnation: 0 }] }),
    };
  });

  test('it takes 1/(N+1) of the ring, or min(3, N+1)/(N+1) with three replicas', () => {
    const moved = joins.map(
      ({ before, after }) => countPositions(changedRanges(before, after, 1)) / 2 ** 32,
    );
    expectNear(moved, movedByJoin(nodes));
    const copied = joins.map(
      ({ before, after }) => countPositions(changedRanges(before, after, 3)) / 2 ** 32,
    );
    expectNear(copied, copiedByJoin(nodes, 3));
  });

  test('keys move only to the new node, and only from it when it leaves', () => {
    for (const { before, after, joiner } of joins.slice(0, 20)) {
      const arcs = changedRanges(before, after, 1);
      expect(changedRanges(after, before, 1)).toEqual(arcs);
      expect(after.rangesOf(joiner, 1)).toEqual(arcs);
      const strays = range(1, 200).filter((i) => {
        const position = before.positionOf(`key ${i}`);
        const [was] = before.preferenceListAt(position, 1);
        const [is] = after.preferenceListAt(position, 1);
        return is!.address !== (rangesContain(arcs, position) ? joiner : was!.address);
      });
      expect(strays).toEqual([]);
    }
  });
});
