import { Permutation } from '../../../src/membership/swim/table/permutation';
import { RandomRoot, type Stream } from '../../../src/simulation/random';

function numbers(size: number, random: Stream): number[] {
  const order = new Permutation(size, random);
  const all: number[] = [];
  for (let n = order.next(); n >= 0; n = order.next()) all.push(n);
  return all;
}

/** The chi-squared statistic against a uniform distribution. */
function chiSquared(counts: readonly number[]): number {
  const expected = counts.reduce((sum, count) => sum + count, 0) / counts.length;
  return counts.reduce((sum, count) => sum + (count - expected) ** 2 / expected, 0);
}

const random = () => new RandomRoot('permutations').stream('test');

test.each([1, 2, 3, 4, 5, 8, 9, 31, 32, 33, 100, 1000, 1025])(
  'size %i yields every number below the next power of two exactly once',
  (size) => {
    let domain = 1;
    while (domain < size) domain *= 2;
    const rising = Array.from({ length: domain }, (_, n) => n);
    const draw = random();
    for (let i = 0; i < 20; i++) {
      expect(numbers(size, draw).sort((a, b) => a - b)).toEqual(rising);
    }
  },
);

test.each([2, 4, 8, 16, 64])('size %i puts each number in each position equally often', (size) => {
  const draw = random();
  const counts = Array.from({ length: size * size }, () => 0);
  const rounds = 20 * size * size;
  for (let i = 0; i < rounds; i++) {
    numbers(size, draw).forEach((n, place) => counts[n * size + place]!++);
  }
  // Chi-squared with k degrees of freedom has mean k and standard deviation sqrt(2k).
  const freedom = (size - 1) ** 2;
  expect(chiSquared(counts)).toBeLessThan(freedom + 4 * Math.sqrt(2 * freedom) + 4);
});

test.each([4, 8, 16, 32, 64])('size %i starts with each pair of numbers equally often', (size) => {
  const draw = random();
  const counts = Array.from({ length: size * size }, () => 0);
  for (let i = 0; i < 100 * size * size; i++) {
    const order = new Permutation(size, draw);
    counts[order.next() * size + order.next()]!++;
  }
  const pairs = counts.filter((_, pair) => Math.floor(pair / size) !== pair % size);
  const freedom = pairs.length - 1;
  expect(chiSquared(pairs)).toBeLessThan(freedom + 4 * Math.sqrt(2 * freedom));
});
