import fc from 'fast-check';
import {
  firstIncarnationOfBoot,
  INCARNATION_MAX,
  baseIncarnation,
} from '../../../src/node/membership/incarnations';

/** A node that restarts each second has so many in 24 days. */
const BOOTS_MAX = 2_113_536;

test('each boot begins with a higher incarnation, and what follows belongs to its life', () => {
  const boots = fc.integer({ min: 1, max: BOOTS_MAX - 1 });
  fc.assert(
    fc.property(boots, fc.nat({ max: 511 }), (boot, refutations) => {
      const first = firstIncarnationOfBoot(boot);
      expect(baseIncarnation(first + refutations)).toBe(first);
      expect(firstIncarnationOfBoot(boot + 1)).toBeGreaterThan(first + refutations);
    }),
    { seed: 5 },
  );
});

test('the first 16,384 boots have 65,536 each, for long lives among many mistakes', () => {
  expect(firstIncarnationOfBoot(1)).toBe(0);
  expect(firstIncarnationOfBoot(16_384) - firstIncarnationOfBoot(16_383)).toBe(65_536);
  expect(firstIncarnationOfBoot(16_385) - firstIncarnationOfBoot(16_384)).toBe(65_536);
  expect(firstIncarnationOfBoot(16_386) - firstIncarnationOfBoot(16_385)).toBe(512);
});

test('a crash loop uses them up after two million boots', () => {
  expect(firstIncarnationOfBoot(BOOTS_MAX)).toBeLessThan(INCARNATION_MAX);
  expect(() => firstIncarnationOfBoot(BOOTS_MAX + 1)).toThrow('no incarnations are left');
});
