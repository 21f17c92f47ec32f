import { detect, describePredictions } from './swim-numbers';

describePredictions(
  [
    [5, 120],
    [10, 120],
    [32, 120],
  ],
  10_000,
);

/**
 * For reference, memberlist with 100 nodes and no loss first removes a crashed node after 9.6 s,
 * and all nodes have removed it after 10.0 s. Only the time to the first ping varies much between
 * crashes (median 0.7 s).
 */
test('among 100 nodes, the first removal comes 9 s after the first ping, and the rest within 0.5 s', () => {
  const found = Array.from({ length: 5 }, (_, i) => detect(100, `crash ${i}`));
  const median = (values: readonly number[]) => [...values].sort((a, b) => a - b)[2]!;
  expect(median(found.map(({ firstPing, firstRemoval }) => firstRemoval - firstPing))).toBe(9000);
  const spread = median(found.map(({ firstRemoval, lastRemoval }) => lastRemoval - firstRemoval));
  expect(spread).toBeGreaterThan(200);
  expect(spread).toBeLessThan(500);
});
