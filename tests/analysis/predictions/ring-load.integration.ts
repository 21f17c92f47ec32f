import {
  copiedByJoin,
  meanPeakOfOneToken,
  movedByJoin,
  peakBand,
  shareDeviation,
  shareQuantile,
} from '../../../src/analysis/predictions/ring-load';

test('the standard deviation of ring shares matches published values', () => {
  const percents = [3, 5, 10, 32, 100].map((nodes) => 100 * shareDeviation(nodes, 150));
  expect(percents.map((percent) => percent.toFixed(1))).toEqual([
    '6.7',
    '7.3',
    '7.7',
    '8.0',
    '8.1',
  ]);
});

test('with one token, the expected peak-to-mean ratio is the N-th harmonic number', () => {
  expect([1, 2, 4].map(meanPeakOfOneToken)).toEqual([1, 1.5, 1 + 1 / 2 + 1 / 3 + 1 / 4]);
});

test('with one token, a share follows the uniform spacing distribution', () => {
  for (const nodes of [2, 3, 10, 100]) {
    for (const probability of [0.05, 0.5, 0.95]) {
      const spacing = 1 - (1 - probability) ** (1 / (nodes - 1));
      expect(shareQuantile(nodes, 1, probability)).toBeCloseTo(spacing, 12);
    }
  }
});

test('with two nodes, the share distribution is symmetric for any token count', () => {
  for (const tokens of [1, 7, 150, 1024]) {
    expect(shareQuantile(2, tokens, 0.5)).toBeCloseTo(0.5, 10);
    const [low, high] = [0.05, 0.95].map((share) => shareQuantile(2, tokens, share));
    expect(low! + high!).toBeCloseTo(1, 10);
  }
});

test('with many tokens, a share is approximately normal', () => {
  const nodes = 10;
  const tokens = 1024;
  const sigma = shareDeviation(nodes, tokens);
  expect(nodes * shareQuantile(nodes, tokens, 0.95)).toBeCloseTo(1 + 1.645 * sigma, 2);
});

test('a single node owns the whole ring', () => {
  expect(shareDeviation(1, 150)).toBe(0);
  expect(shareQuantile(1, 150, 0.5)).toBe(1);
  expect(peakBand(1, 150).map((end) => Math.round(1e9 * end) / 1e9)).toEqual([1, 1]);
});

test.each([2, 3, 5, 10, 100, 201])(
  'with one token and %i nodes, 5% of peaks are on each side of the band',
  (nodes) => {
    /** The exact distribution of the largest spacing, by inclusion and exclusion. */
    const chanceBelow = (peak: number) => {
      let sum = 0;
      for (let k = 0, ways = 1; k * peak < nodes; ways *= (k - nodes) / ++k)
        sum += ways * (1 - (k * peak) / nodes) ** (nodes - 1);
      return sum;
    };
    const [low, high] = peakBand(nodes, 1);
    // Beyond 200 nodes, the lower end is a bound.
    if (nodes > 200) expect(chanceBelow(low)).toBeLessThan(0.05);
    else expect(Math.abs(chanceBelow(low) - 0.05)).toBeLessThan(0.015);
    expect(chanceBelow(high)).toBeCloseTo(0.95, 2);
  },
);

test.each([
  [3, 150, 1.02, 1.14],
  [10, 150, 1.07, 1.2],
  [100, 150, 1.16, 1.29],
])(
  'the peak band for %i nodes with %i tokens matches the measured range %d to %d',
  (nodes, tokens, from, to) => {
    const [low, high] = peakBand(nodes, tokens);
    expect(Math.abs(low - from)).toBeLessThan(0.015 * from);
    // The measurements sampled a few thousand rings.
    expect(Math.abs(high - to)).toBeLessThan(0.015 * to);
  },
);

test('a joining node takes an equal share of the keys and of their replicas', () => {
  expect([movedByJoin(3), movedByJoin(10)]).toEqual([1 / 4, 1 / 11]);
  expect([copiedByJoin(3, 3), copiedByJoin(10, 3), copiedByJoin(1, 3)]).toEqual([3 / 4, 3 / 11, 1]);
});
