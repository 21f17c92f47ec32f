/**
 * The gossip fan-out is derived from a tail bound on heartbeat gaps. Gaps as long as the removal
 * timeout are too rare to observe, so this test checks the bound at the lengths that do occur, at
 * the design loss rate.
 */

import { DESIGN_LOSS } from '../../src/membership/heartbeat/fan-out';
import { scaledTrials } from '../support/trials';
import { gapCounts, tailBound, tailShare } from './gap-tails';

/** The minimum number of samples for a gap length to be checked. */
const ENOUGH = 100;

describe.each([
  { nodes: 10, seeds: scaledTrials(60), ticks: 400 },
  { nodes: 30, seeds: scaledTrials(24), ticks: 300 },
])('gaps at $nodes nodes', ({ nodes, seeds, ticks }) => {
  const counts = gapCounts(nodes, DESIGN_LOSS, seeds, ticks);
  const total = counts.reduce((sum, count) => sum + count, 0);
  const lengths = counts
    .map((_, gap) => gap)
    .filter((gap) => gap >= 4 && tailShare(counts, gap) * total >= ENOUGH);

  test('have enough samples at two or more lengths', () => {
    expect(lengths.length).toBeGreaterThanOrEqual(2);
  });

  test('are no more frequent than the bound', () => {
    for (const gap of lengths) {
      expect(tailShare(counts, gap)).toBeLessThanOrEqual(tailBound(nodes, 5, 20, gap));
    }
  });
});
