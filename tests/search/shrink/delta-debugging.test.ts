import fc from 'fast-check';
import { minimize, bisect } from '../../../src/search/shrink/delta-debugging';
import { tries } from '../../support/trials';

/** What a search comes to, and how often it asked. */
function answered<T, R>(search: Generator<T, R, boolean>, does: (found: T) => boolean) {
  let asked = 0;
  let next = search.next();
  for (; next.done !== true; asked++) next = search.next(does(next.value));
  return { found: next.value, asked };
}

test('leaves what is needed, in its order, and nothing else', () => {
  const items = fc.uniqueArray(fc.nat(500), { minLength: 1 });
  fc.assert(
    fc.property(items, fc.uniqueArray(fc.nat(500)), (all, some) => {
      const needed = all.filter((item) => some.includes(item));
      const { found } = answered(minimize(all), (kept) =>
        needed.every((item) => kept.includes(item)),
      );
      expect(found).toEqual(needed);
    }),
    { numRuns: tries(1000) },
  );
});

test('leaves out what was needed only for the sake of another', () => {
  // Each needs the next but the last: they can go one by one from the first.
  const isChain = (kept: readonly number[]) =>
    kept.at(-1) === 7 && kept.every((item, i) => item === 8 - kept.length + i);
  expect(answered(minimize([0, 1, 2, 3, 4, 5, 6, 7]), isChain).found).toEqual([7]);
});

test('finds three of ten thousand with some hundred questions', () => {
  const all = Array.from({ length: 10_000 }, (_, i) => i);
  const needed = [17, 4711, 9999];
  const { found, asked } = answered(minimize(all), (kept) =>
    needed.every((item) => kept.includes(item)),
  );
  expect(found).toEqual(needed);
  expect(asked).toBeLessThan(150);
});

test('finds the least number by halves', () => {
  for (const wanted of [1, 2, 7, 100]) {
    expect(answered(bisect(0, 100), (number) => number >= wanted).found).toBe(wanted);
  }
});
