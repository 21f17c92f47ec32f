import {
  type AccrualOptions,
  deviationsAt,
  initialWindow,
  isSample,
  suspicionTimeout,
} from '../../../../src/node/membership/phi/accrual';
import { ArrivalWindow } from '../../../../src/node/membership/phi/arrival-window';

const CASSANDRA: AccrualOptions = {
  periodTicks: 1000,
  window: 1000,
  distribution: 'exponential',
  threshold: 8,
  minDeviationTicks: 100,
  pauseTicks: 3000,
};
const AKKA: AccrualOptions = { ...CASSANDRA, distribution: 'normal' };

/** Intervals that were all alike. */
function steady(interval: number): ArrivalWindow {
  return new ArrivalWindow(
    Array.from({ length: 1000 }, () => interval),
    1000,
  );
}

test('Cassandra’s phi of 8 at a heartbeat a second takes 18.4 s', () => {
  const limit = suspicionTimeout(CASSANDRA);
  expect(limit(steady(1000))).toBe(Math.ceil(8 * Math.LN10 * 1000));
  expect(limit(steady(1000)) / 1000).toBeCloseTo(18.42, 2);
});

test('Akka’s phi of 8 takes the mean, the pause and 5.23 deviations: 4.52 s', () => {
  const limit = suspicionTimeout(AKKA);
  expect(limit(steady(1000))).toBe(4523);
});

test('Cassandra begins with one sample of two periods, Akka with two around one period', () => {
  const cassandra = initialWindow({ ...CASSANDRA, periodTicks: 300 });
  expect([cassandra.mean, cassandra.deviation]).toEqual([600, 0]);
  const akka = initialWindow({ ...AKKA, periodTicks: 300 });
  expect([akka.mean, akka.deviation]).toEqual([300, 75]);
});

test('to Cassandra an interval of more than two periods is no sample, to Akka one that ends a suspicion', () => {
  const cassandra = { ...CASSANDRA, periodTicks: 300 };
  expect([600, 601].map((interval) => isSample(cassandra, interval, true))).toEqual([true, false]);
  const akka = { ...AKKA, periodTicks: 300 };
  expect([false, true].map((endsSuspicion) => isSample(akka, 601, endsSuspicion))).toEqual([
    true,
    false,
  ]);
});

test.each([0.3, 1, 3, 8, 12.5, 16])(
  'at the limit of %d Akka’s own formula gives it back',
  (threshold) => {
    const y = deviationsAt(threshold);
    const e = Math.exp(-y * (1.5976 + 0.070566 * y * y));
    const phi = -Math.log10(y > 0 ? e / (1 + e) : 1 - 1 / (1 + e));
    expect(phi).toBeCloseTo(threshold, 6);
  },
);

test('a deviation above the least counts as it is', () => {
  const intervals = steady(1000);
  for (let i = 0; i < 1000; i++) intervals.add(i % 2 === 0 ? 700 : 1300);
  const limit = suspicionTimeout({ ...AKKA, pauseTicks: 0 });
  expect(limit(intervals)).toBe(Math.ceil(1000 + deviationsAt(8) * 300));
});
