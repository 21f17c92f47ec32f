import { fitRange } from '../../../src/viewer/diagram/fit-range';

/** One event per tick. */
const AT = Float64Array.from({ length: 1000 }, (_, tick) => tick);

function fit(ticks: number, events: number) {
  const { middle, length } = fitRange(AT, [400, 500], { ticks, events });
  return { from: middle - length / 2, to: middle + length / 2 };
}

test('covers the cause and the failure, with a margin', () => {
  expect(fit(1000, 1000)).toEqual({ from: 390, to: 510 });
});

test.each([
  ['ticks', 50, 1000],
  ['events', 1000, 50],
])('keeps the failure visible if the cause spans too many %s', (_, ticks, events) => {
  const { from, to } = fit(ticks, events);
  expect(to).toBeGreaterThan(500);
  expect(to - from).toBeGreaterThan(35);
  expect(to - from).toBeLessThanOrEqual(50);
});
