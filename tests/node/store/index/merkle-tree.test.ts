import fc from 'fast-check';

import type { TokenRange } from '../../../../src/node/ring/placement/token-range';
import {
  TOKEN_COUNT,
  MerkleTree,
  type HashSums,
} from '../../../../src/node/store/index/merkle-tree';
import { tries } from '../../../support/trials';

/** How often a point was asked for. */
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

/** Points that lie close together, so that parts are cut down to single ones, and anywhere. */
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
/** Items are added, then each step takes out one, or adds it again, or gives it other words. */
const steps = fc.array(fc.record({ which: fc.nat(), low: word, high: word }), { maxLength: 300 });

function sumsOf(items: readonly Item[]): HashSums {
  const add = (name: 'low' | 'high') => items.reduce((sum, item) => (sum + item[name]) | 0, 0);
  return { count: items.length, low: add('low'), high: add('high') };
}

describe('a tree of points', () => {
  test('has in any arc what was put there, and its sums, whatever came and went', () => {
    fc.assert(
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
      { seed: 1, numRuns: tries(1000) },
    );
  });

  test('looks at a few hundred of many items at most, whatever it is asked', () => {
    const tree = new MerkleTree<Item>();
    const items = Array.from(
      { length: 20_000 },
      (_, i) => new Item((i * 0x9e37_79b1) % TOKEN_COUNT),
    );
    const looksOf = (action: () => void) => {
      looks = 0;
      action();
      return looks;
    };
    const added = items.map((item) =>
      looksOf(() => {
        tree.add(item);
      }),
    );
    expect(Math.max(...added)).toBeLessThan(200);
    const sums = looksOf(() => tree.sumsOf({ first: 1_000, last: TOKEN_COUNT - 1_000 }));
    expect(sums).toBeGreaterThan(0);
    expect(sums).toBeLessThan(200);
    const stopped = looksOf(() => {
      tree.visit({ first: 1_000, last: TOKEN_COUNT - 1_000 }, () => false);
    });
    expect(stopped).toBeLessThan(200);
    const removed = items.slice(0, 19_990).map((item) =>
      looksOf(() => {
        tree.remove(item);
      }),
    );
    expect(Math.max(...removed)).toBeLessThan(200);
    let parts = 0;
    tree.visit({ first: 0, last: TOKEN_COUNT - 1 }, () => ++parts > 0);
    expect(parts).toBe(1);
  });
});
