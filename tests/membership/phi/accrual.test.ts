import * as fc from 'fast-check';

import {
  type AccrualOptions,
  deviationsAt,
  initialWindow,
  isSample,
  suspicionTimeout,
} from '../../../src/membership/phi/accrual';
import { ArrivalWindow } from '../../../src/membership/phi/arrival-window';

const CASSANDRA: AccrualOptions = {
  periodTicks: 1000,
  window: 1000,
  distribution: 'exponential',
  threshold: 8,
  minDeviationTicks: 100,
  pauseTicks: 3000,
};
const AKKA: AccrualOptions = { ...CASSANDRA, distribution: 'normal' };

/** A full window of identical intervals. */
function steady(interval: number): ArrivalWindow {
  return new ArrivalWindow(
    Array.from({ length: 1000 }, () => interval),
    1000,
  );
}

test("Cassandra's detector reaches phi 8 after 18.4 s at one heartbeat per second", () => {
  const limit = suspicionTimeout(CASSANDRA);
  expect(limit(steady(1000))).toBe(Math.ceil(8 * Math.LN10 * 1000));
  expect(limit(steady(1000)) / 1000).toBeCloseTo(18.42, 2);
});

test("Akka's detector reaches phi 8 after the mean, the pause and 5.23 deviations (4.52 s)", () => {
  const limit = suspicionTimeout(AKKA);
  expect(limit(steady(1000))).toBe(4523);
});

test('Cassandra starts with one sample of two periods, Akka with two samples around one period', () => {
  const cassandra = initialWindow({ ...CASSANDRA, periodTicks: 300 });
  expect([cassandra.mean, cassandra.deviation]).toEqual([600, 0]);
  const akka = initialWindow({ ...AKKA, periodTicks: 300 });
  expect([akka.mean, akka.deviation]).toEqual([300, 75]);
});

test('Cassandra discards intervals above two periods, and Akka those that end a suspicion', () => {
  const cassandra = { ...CASSANDRA, periodTicks: 300 };
  expect([600, 601].map((interval) => isSample(cassandra, interval, true))).toEqual([true, false]);
  const akka = { ...AKKA, periodTicks: 300 };
  expect([false, true].map((endsSuspicion) => isSample(akka, 601, endsSuspicion))).toEqual([
    true,
    false,
  ]);
});

test.each([0.3, 1, 3, 8, 12.5, 16])(
  "deviationsAt() inverts Akka's formula at threshold %d",
  (threshold) => {
    const y = deviationsAt(threshold);
    const e = Math.exp(-y * (1.5976 + 0.070566 * y * y));
    const phi = -Math.log10(y > 0 ? e / (1 + e) : 1 - 1 / (1 + e));
    expect(phi).toBeCloseTo(threshold, 6);
  },
);

test('the measured deviation is used if it exceeds the minimum', () => {
  const intervals = steady(1000);
  for (let i = 0; i < 1000; i++) intervals.add(i % 2 === 0 ? 700 : 1300);
  const limit = suspicionTimeout({ ...AKKA, pauseTicks: 0 });
  expect(limit(intervals)).toBe(Math.ceil(1000 + deviationsAt(8) * 300));
});

test('ArrivalWindow computes the mean and deviation of the most recent intervals', async () => {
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
  await fc.assert(property);
});
