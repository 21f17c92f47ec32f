import {
  minSuspicionTicks,
  Suspicion,
  suspicionTicks,
} from '../../../src/membership/swim/suspicion';

const MULT = 4;
const INTERVAL = 1000;

test('the minimum timeout is SuspicionMult * max(1, log10 N) probe intervals', () => {
  const least = [1, 5, 10, 32, 100, 128, 1000].map((n) => minSuspicionTicks(MULT, n, INTERVAL));
  expect(least).toEqual([4000, 4000, 4000, 6020, 8000, 8428, 12_000]);
  const errors = Array.from({ length: 1999 }, (_, i) => {
    const formula = MULT * Math.max(1, Math.log10(i + 1)) * INTERVAL;
    return formula - minSuspicionTicks(MULT, i + 1, INTERVAL);
  });
  expect(Math.max(...errors)).toBeLessThan(1 + MULT);
  expect(Math.min(...errors)).toBeGreaterThan(-1e-6);
});

test('the timeout decreases with confirmations, as in memberlist', () => {
  const least = minSuspicionTicks(MULT, 128, INTERVAL);
  const waits = [0, 1, 2, 3].map((c) => suspicionTicks(least, 6 * least, c, MULT - 2));
  expect(waits).toEqual([50_568, 23_980, 8428, 8428]);
  expect(suspicionTicks(least, 6 * least, 0, 0)).toBe(least);
});

describe('a suspicion', () => {
  test('counts each accuser once, up to the expected number of confirmations', () => {
    const suspicion = new Suspicion(1, 100, 8000, 48_000, 2);
    expect(suspicion.deadline).toBe(48_100);
    expect(suspicion.confirm(1)).toBe(false);
    expect(suspicion.confirm(2)).toBe(true);
    const half = suspicion.deadline;
    expect(half).toBeLessThan(48_100);
    expect(suspicion.confirm(2)).toBe(false);
    expect(suspicion.deadline).toBe(half);
    expect(suspicion.confirm(3)).toBe(true);
    expect(suspicion.deadline).toBe(8100);
    expect(suspicion.confirm(4)).toBe(false);
  });

  test('that expects no confirmations uses the minimum timeout and ignores them', () => {
    const suspicion = new Suspicion(1, 0, 4000, 24_000, 0);
    expect(suspicion.deadline).toBe(4000);
    expect(suspicion.confirm(2)).toBe(false);
  });
});
