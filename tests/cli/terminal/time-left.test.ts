import { formatRoughDuration, TimeLeft } from '../../../src/cli/terminal/time-left';

/** Returns the ratio of estimated to actual time left at each step. */
function estimateRatios(
  total: number,
  steps: readonly number[],
  secondsAt: (done: number) => number,
) {
  const timeLeft = new TimeLeft(total);
  return steps.map((done) => {
    const left = timeLeft.estimate(done, secondsAt(done));
    return left === undefined ? undefined : left / (secondsAt(total) - secondsAt(done));
  });
}

const HUNDREDTHS = Array.from({ length: 99 }, (_, i) => i + 1);

test('the estimate is exact for work at a constant rate', () => {
  for (const ratio of estimateRatios(100, HUNDREDTHS, (done) => 3 * done))
    expect(ratio).toBeCloseTo(1);
});

test('a slow start is not extrapolated to the rest of the run', () => {
  // Measured with 2,000 joining nodes: the first 0.1% of the ticks took half of the time.
  const ticks = [10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 20_000, 60_000];
  const seconds = [0.6, 1.9, 7.1, 7.4, 7.8, 9.3, 10.6, 12.6, 14.3, 15.5, 17.1, 19.1];
  const secondsAt = (done: number) => seconds[ticks.indexOf(done)]!;
  const ratios = estimateRatios(60_000, ticks.slice(0, -1), secondsAt);
  // There is no estimate while the nodes are joining.
  expect(ratios.slice(0, 6)).toEqual(Array(6).fill(undefined));
  for (const ratio of ratios.slice(6)) {
    expect(ratio).toBeGreaterThan(1 / 3);
    expect(ratio).toBeLessThan(3);
  }
});

test('a steady pace after a costly start gives an estimate long before 1% of a long run', () => {
  const ms = [6000, 16_000, 27_000, 38_000, 49_000, 60_000, 110_000];
  const ratios = estimateRatios(3 * 3_600_000, ms, (done) => 20 + done / 3000);
  for (const ratio of ratios.slice(4)) expect(ratio).toBeCloseTo(1);
});

test('a fast start is not extrapolated to the rest of the run', () => {
  const secondsAt = (done: number) => Math.max(0.1, done - 10);
  for (const ratio of estimateRatios(100, HUNDREDTHS.slice(20), secondsAt)) {
    expect(ratio).toBeGreaterThan(0.4);
    expect(ratio).toBeLessThan(1.1);
  }
});

test.each([
  [0, '0 s'],
  [39.2, '40 s'],
  [100, '2 min'],
  [5000, '83 min'],
  [52_200, '15 h'],
])('formats %d seconds as %s', (seconds, words) => {
  expect(formatRoughDuration(seconds)).toBe(words);
});
