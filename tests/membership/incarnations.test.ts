import * as fc from 'fast-check';
import {
  firstIncarnationOfBoot,
  INCARNATION_MAX,
  baseIncarnation,
} from '../../src/membership/core/incarnations';

/** A node that restarts every second reaches this boot count in 24 days. */
const BOOTS_MAX = 2_113_536;

test('each boot has its own block of incarnations, above that of the previous boot', async () => {
  const boots = fc.integer({ min: 1, max: BOOTS_MAX - 1 });
  await fc.assert(
    fc.property(boots, fc.nat({ max: 511 }), (boot, refutations) => {
      const first = firstIncarnationOfBoot(boot);
      expect(baseIncarnation(first + refutations)).toBe(first);
      expect(firstIncarnationOfBoot(boot + 1)).toBeGreaterThan(first + refutations);
    }),
    { seed: 5 },
  );
});

test('the first 16,384 boots have 65,536 incarnations each, and later boots have 512', () => {
  expect(firstIncarnationOfBoot(1)).toBe(0);
  expect(firstIncarnationOfBoot(16_384) - firstIncarnationOfBoot(16_383)).toBe(65_536);
  expect(firstIncarnationOfBoot(16_385) - firstIncarnationOfBoot(16_384)).toBe(65_536);
  expect(firstIncarnationOfBoot(16_386) - firstIncarnationOfBoot(16_385)).toBe(512);
});

test('a crash loop exhausts the incarnations after two million boots', () => {
  expect(firstIncarnationOfBoot(BOOTS_MAX)).toBeLessThan(INCARNATION_MAX);
  expect(() => firstIncarnationOfBoot(BOOTS_MAX + 1)).toThrow(
    'boot 2113537: this node has used up its incarnation numbers; replace it with a new node',
  );
});
