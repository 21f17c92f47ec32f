import * as fc from 'fast-check';

import { rangesBetween, mergeRanges } from '../../../src/hash-table/ring/placement/token-range';
import { COURSE_RING } from '../../../src/hash-table/ring/placement/ring-settings';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { KeyIndex } from '../../../src/hash-table/index/key-index';
import { TOKEN_COUNT } from '../../../src/hash-table/index/merkle-tree';
import { scaledTrials } from '../../support/trials';

const COURSE = createTokenSpace(COURSE_RING);
const MURMUR = createTokenSpace({ ...COURSE_RING, hash: 'murmur3', tokens: 4 });
const ALL = { first: 0, last: TOKEN_COUNT - 1 };

/** Random insertions and removals of keys. */
const keys = fc.nat(200).map((number) => `key ${number}`);
const changes = fc.array(fc.record({ key: keys, isAdded: fc.boolean() }), { maxLength: 600 });
/** Range ends in thousandths of the ring. Many of the ranges wrap around. */
const fraction = fc.integer({ min: 0, max: 999 });
const stretches = fc.array(fc.tuple(fraction, fraction), { minLength: 1, maxLength: 4 });

/** Applies the changes to `index` and returns the expected keys in insertion order. */
function listAfter(done: readonly { key: string; isAdded: boolean }[], index: KeyIndex): string[] {
  const list: string[] = [];
  for (const { key, isAdded } of done) {
    const at = list.indexOf(key);
    if (isAdded && at < 0) list.push(key);
    if (!isAdded && at >= 0) list.splice(at, 1);
    if (isAdded) index.add(key);
    else index.remove(key);
  }
  return list;
}

describe.each([
  ['of 512 positions', COURSE],
  ['of 2^32 positions', MURMUR],
] as const)('the key index on a ring %s', (_, space) => {
  test('finds the keys in token ranges in insertion order, including ranges that wrap around', async () => {
    await fc.assert(
      fc.property(changes, stretches, (done, chosen) => {
        const index = new KeyIndex(space);
        const list = listAfter(done, index);
        const positions = chosen.map((ends) =>
          ends.map((end) => Math.floor((end / 1000) * space.size)),
        );
        const arcs = mergeRanges(positions.flatMap(([a, b]) => rangesBetween(a!, b!, space.size)));
        const expected = list.filter((key) => {
          const position = space.positionOf(key);
          return arcs.some(({ first, last }) => first <= position && position <= last);
        });
        expect(index.keysIn(arcs.map((arc) => index.toTokenRange(arc)))).toEqual(expected);
        expect(index.size).toBe(list.length);
      }),
      { seed: 1, numRuns: scaledTrials(500) },
    );
  });

  test('visits each key in a range once, with its token', async () => {
    await fc.assert(
      fc.property(changes, fraction, fraction, (done, a, b) => {
        const index = new KeyIndex(space);
        const list = listAfter(done, index);
        const ends = [a, b]
          .sort((x, y) => x - y)
          .map((end) => Math.floor((end / 1000) * TOKEN_COUNT));
        const points = { first: ends[0]!, last: ends[1]! };
        const seen: string[] = [];
        index.visit(points, (key, point) => {
          expect(point).toBe(index.tokenOf(key));
          seen.push(key);
        });
        const expected = list.filter((key) => {
          const point = index.tokenOf(key);
          return points.first <= point && point <= points.last;
        });
        expect(seen.sort()).toEqual(expected.sort());
      }),
      { seed: 2, numRuns: scaledTrials(500) },
    );
  });

  test('keeps every key as it grows and shrinks', () => {
    const index = new KeyIndex(space);
    const many = Array.from({ length: 20_000 }, (_, i) => `${i}`);
    for (const key of many) index.add(key);
    const whole = [ALL];
    // Avoid toEqual: printing the diff of such long lists would take minutes.
    const found = index.keysIn(whole);
    expect(found.length).toBe(many.length);
    expect(found.find((key, i) => key !== many[i])).toBeUndefined();
    for (const key of many.slice(100)) index.remove(key);
    expect(index.keysIn(whole)).toEqual(many.slice(0, 100));
  });

  test('spreads tokens over the token space, each within the range of its ring position', () => {
    const index = new KeyIndex(space);
    const points = Array.from({ length: 10_000 }, (_, i) => index.tokenOf(`key ${i}`));
    expect(new Set(points).size).toBeGreaterThan(9990);
    expect(Math.min(...points)).toBeGreaterThanOrEqual(ALL.first);
    expect(Math.max(...points)).toBeLessThanOrEqual(ALL.last);
    for (let i = 0; i < 100; i++) {
      const position = space.positionOf(`key ${i}`);
      const { first, last } = index.toTokenRange({ first: position, last: position });
      expect(points[i]).toBeGreaterThanOrEqual(first);
      expect(points[i]).toBeLessThanOrEqual(last);
    }
  });
});
