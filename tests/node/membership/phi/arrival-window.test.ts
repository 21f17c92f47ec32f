import fc from 'fast-check';

import { ArrivalWindow } from '../../../../src/node/membership/phi/arrival-window';

test('has the mean and deviation of the latest, as many as it remembers', () => {
  const property = fc.property(
    fc.array(fc.integer({ min: 1, max: 100_000 }), { maxLength: 200 }),
    fc.integer({ min: 2, max: 50 }),
    (added, size) => {
      const intervals = new ArrivalWindow([750, 1250], size);
      for (const interval of added) intervals.add(interval);
      const latest = [750, 1250, ...added].slice(-size);
      const mean = latest.reduce((a, b) => a + b) / latest.length;
      const variance = latest.reduce((sum, x) => sum + (x - mean) ** 2, 0) / latest.length;
      expect(intervals.mean).toBeCloseTo(mean, 6);
      expect(intervals.deviation).toBeCloseTo(Math.sqrt(variance), 2);
    },
  );
  fc.assert(property);
});
