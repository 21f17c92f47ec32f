import {
  medianInterval,
  medianOf,
  lowerBoundRank,
  wilsonInterval,
} from '../../../src/analysis/measures/confidence-intervals';

test.each([
  [[3], 3],
  [[1, 2], 1.5],
  [[5, 1, 3], 3],
  [[1, Infinity, Infinity], Infinity],
  [[1, 2, Infinity], 2],
])('the median of %j is %d', (sample, expected) => {
  expect(medianInterval(sample).median).toBe(expected);
});

test('the median of two infinite values is infinite', () => {
  expect(medianOf([Infinity, Infinity])).toBe(Infinity);
});

// Expected ranks are from sign test tables, with 2.5% in each tail.
test.each([
  [5, 0],
  [6, 1],
  [8, 1],
  [9, 2],
  [12, 3],
  [20, 6],
  [50, 18],
  [100, 40],
  [1000, 469],
  [1001, 469],
  [1_000_000, 499_020],
])('with %d values, the lower bound has rank %d', (n, rank) => {
  expect(lowerBoundRank(n)).toBe(rank);
});

test('the interval spans the k-th smallest to the k-th largest value', () => {
  const sample = Array.from({ length: 20 }, (_, i) => 20 - i);
  expect(medianInterval(sample)).toEqual({ median: 10.5, interval: [6, 15] });
  expect(medianInterval(sample.slice(0, 5))).toEqual({ median: 18, interval: undefined });
});

test('the interval covers the true median at the stated rate', () => {
  let state = 1;
  const random = () => (state = (state * 48_271) % 0x7fff_ffff) / 0x7fff_ffff;
  const trials = 4000;
  let held = 0;
  for (let i = 0; i < trials; i++) {
    const [low, high] = medianInterval(Array.from({ length: 20 }, random)).interval!;
    if (low <= 0.5 && high >= 0.5) held++;
  }
  // The exact coverage for 20 values is 95.9%. The tolerance is four standard deviations.
  expect(Math.abs(held / trials - 0.959)).toBeLessThan(0.013);
});

// Expected values are from Newcombe (1998).
test.each([
  [81, 263, 0.2553, 0.3662],
  [15, 148, 0.0624, 0.1605],
  [0, 20, 0, 0.1611],
  [1, 29, 0.0061, 0.1718],
])('the Wilson interval for %d of %d matches the published one', (some, all, low, high) => {
  const interval = wilsonInterval(some, all);
  expect(interval[0]).toBeCloseTo(low, 4);
  expect(interval[1]).toBeCloseTo(high, 4);
});

test('the Wilson interval reaches exactly 0 or 1 at the extremes', () => {
  expect(wilsonInterval(0, 6)[0]).toBe(0);
  expect(wilsonInterval(6, 6)[1]).toBe(1);
});
