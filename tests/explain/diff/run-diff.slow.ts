import * as fc from 'fast-check';
import { type EventView, withoutMessage } from '../../../src/host/base/events';
import { eventsOf } from '../../support/course-runs';
import { randomScenario, seeds } from '../../support/random-plans';
import { compared, trailOf } from './compare-runs';

/** Serializes an event without its message, whose buffer is reused. */
function shown(event: EventView | undefined): string {
  return JSON.stringify(event && withoutMessage(event));
}

test('the fingerprint search finds the same first difference as a full comparison', async () => {
  await fc.assert(
    fc.property(randomScenario, seeds, fc.nat(), (scenario, seed, pick) => {
      const { faults } = scenario;
      if (faults.length === 0) return;
      const other = { ...scenario, faults: faults.filter((_, i) => i !== pick % faults.length) };
      const a = eventsOf(scenario, seed);
      const b = eventsOf(other, seed);
      const upTo = Math.max(a.length, b.length);
      const plain = a.findIndex((event, i) => shown(event) !== shown(b[i]));
      const expected = plain < 0 ? Math.min(a.length, b.length) + 1 : plain + 1;
      const found = trailOf(scenario, seed, upTo).firstDifference(trailOf(other, seed, upTo));
      // The fingerprint also covers message contents, so it may find an earlier `sent` event.
      expect(found).toBeLessThanOrEqual(expected);
      expect(found).toBeGreaterThan(0);
      if (found < expected) expect(a[found - 1]?.kind).toBe('sent');
    }),
    { numRuns: 25 },
  );
});

test('a diff always fits on one screen', async () => {
  let longest = 0;
  await fc.assert(
    fc.property(randomScenario, seeds, (scenario, seed) => {
      const lines = compared(scenario, { ...scenario, faults: [] }, seed);
      longest = Math.max(longest, lines.length);
      expect(lines.length).toBeLessThanOrEqual(23);
      expect(lines.filter((line) => line.length > 80)).toEqual([]);
    }),
    { numRuns: 40 },
  );
  // Long diffs use the full height.
  expect(longest).toBe(23);
});
