import * as fc from 'fast-check';
import { minimize, bisect } from '../../src/common/delta-debugging';
import { scaledTrials } from '../support/trials';

/** Drives a search with a predicate and returns its result and the number of trials. */
function answered<T, R>(search: Generator<T, R, boolean>, does: (found: T) => boolean) {
  let asked = 0;
  let next = search.next();
  for (; next.done !== true; asked++) next = search.next(does(next.value));
  return { found: next.value, asked };
}

test('minimize keeps exactly the required items, in order', async () => {
  const items = fc.uniqueArray(fc.nat(500), { minLength: 1 });
  await fc.assert(
    fc.property(items, fc.uniqueArray(fc.nat(500)), (all, some) => {
      const needed = all.filter((item) => some.includes(item));
      const { found } = answered(minimize(all), (kept) =>
        needed.every((item) => kept.includes(item)),
      );
      expect(found).toEqual(needed);
    }),
    { numRuns: scaledTrials(1000) },
  );
});

test('minimize removes items that were required only by other removable items', () => {
  // Each item but the last requires the next, so they can be removed only from the front.
  const isChain = (kept: readonly number[]) =>
    kept.at(-1) === 7 && kept.every((item, i) => item === 8 - kept.length + i);
  expect(answered(minimize([0, 1, 2, 3, 4, 5, 6, 7]), isChain).found).toEqual([7]);
});

test('minimize finds 3 of 10,000 items in fewer than 150 trials', () => {
  const all = Array.from({ length: 10_000 }, (_, i) => i);
  const needed = [17, 4711, 9999];
  const { found, asked } = answered(minimize(all), (kept) =>
    needed.every((item) => kept.includes(item)),
  );
  expect(found).toEqual(needed);
  expect(asked).toBeLessThan(150);
});

test('bisect finds the smallest number that satisfies the predicate', () => {
  for (const wanted of [1, 2, 7, 100]) {
    expect(answered(bisect(0, 100), (number) => number >= wanted).found).toBe(wanted);
  }
});
