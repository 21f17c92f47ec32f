import * as fc from 'fast-check';

import type { TokenRange } from '../../../src/hash-table/ring/placement/token-range';
import { TOKEN_COUNT, MerkleTree, type HashSums } from '../../../src/hash-table/index/merkle-tree';
import { scaledTrials } from '../../support/trials';

/** Counts reads of `Item.point`. */
let looks = 0;

class Item {
  low = 0;
  high = 0;

  constructor(private readonly at: number) {}

  get point(): number {
    looks++;
    return this.at;
  }
}

/** Clustered tokens, which force leaves to split down to one token, and arbitrary tokens. */
const points = fc.oneof(
  fc.nat(9),
  fc.nat(9).map((i) => TOKEN_COUNT - 1 - i),
  fc.nat(TOKEN_COUNT - 1),
);
const somePoints = fc.oneof(
  fc.array(points, { minLength: 1, maxLength: 300 }),
  fc.array(fc.nat(9), { minLength: 70, maxLength: 100 }),
);
const arcs = fc
  .tuple(points, points)
  .map(([a, b]): TokenRange => ({ first: Math.min(a, b), last: Math.max(a, b) }));
const word = fc.integer({ min: -0x8000_0000, max: 0x7fff_ffff });
/** Each step removes an item, adds it again or changes its hash. */
const steps = fc.array(fc.record({ which: fc.nat(), low: word, high: word }), { maxLength: 300 });

function sumsOf(items: readonly Item[]): HashSums {
  const add = (name: 'low' | 'high') => items.reduce((sum, item) => (sum + item[name]) | 0, 0);
  return { count: items.length, low: add('low'), high: add('high') };
}

describe('MerkleTree', () => {
  test('returns the correct items and hash sums for any range after random changes', async () => {
    await fc.assert(
      fc.property(
        somePoints,
        steps,
        fc.nat(300),
        fc.array(arcs, { minLength: 1, maxLength: 5 }),
        (places, done, left, asked) => {
          const tree = new MerkleTree<Item>();
          const items = places.map((point) => new Item(point));
          const there = new Set(items);
          for (const item of items) tree.add(item);
          for (const { which, low, high } of done) {
            const item = items[which % items.length]!;
            if (!there.has(item)) {
              there.add(item);
              tree.add(item);
            } else if (low % 4 === 0) tree.setHash(item, low, high);
            else {
              there.delete(item);
              tree.remove(item);
            }
          }
          for (const item of [...there].slice(left)) {
            there.delete(item);
            tree.remove(item);
          }
          for (const arc of asked) {
            const expected = [...there].filter(
              ({ point }) => point >= arc.first && point <= arc.last,
            );
            const seen: Item[] = [];
            const ends: number[] = [];
            tree.visit(arc, (some, end) => {
              seen.push(...some);
              return ends.push(end) > 0;
            });
            expect(new Set(seen)).toEqual(new Set(expected));
            expect(seen.length).toBe(expected.length);
            expect(ends.at(-1)).toBe(arc.last);
            expect(tree.sumsOf(arc)).toEqual(sumsOf(expected));
          }
        },
      ),
      { seed: 1, numRuns: scaledTrials(1000) },
    );
  });

  test('examines fewer than 200 of 20,000 items per operation', () => {
    const tree = new MerkleTree<Item>();
    const items = Array.from(
      { length: 20_000 },
      (_, i) => new Item((i * 0x9e37_79b1) % TOKEN_COUNT),
    );
    const readsOf = (action: () => void) => {
      looks = 0;
      action();
      return looks;
    };
    const added = items.map((item) =>
      readsOf(() => {
        tree.add(item);
      }),
    );
    expect(Math.max(...added)).toBeLessThan(200);
    // A sum reads the hashes of items, and not their tokens.
    for (const item of items) Object.defineProperty(item, 'low', { get: () => ++looks });
    const sums = readsOf(() => tree.sumsOf({ first: 1_000, last: TOKEN_COUNT - 1_000 }));
    expect(sums).toBeGreaterThan(0);
    expect(sums).toBeLessThan(200);
    const stopped = readsOf(() => {
      tree.visit({ first: 1_000, last: TOKEN_COUNT - 1_000 }, () => false);
    });
    expect(stopped).toBeLessThan(200);
    const removed = items.slice(0, 19_990).map((item) =>
      readsOf(() => {
        tree.remove(item);
      }),
    );
    expect(Math.max(...removed)).toBeLessThan(200);
    let parts = 0;
    tree.visit({ first: 0, last: TOKEN_COUNT - 1 }, () => ++parts > 0);
    expect(parts).toBe(1);
  });
});
