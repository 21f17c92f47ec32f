import * as fc from 'fast-check';

import {
  type TokenRange,
  rangesContain,
  subtractRange,
  intersectRanges,
  mergeRanges,
  countPositions,
} from '../../../../src/hash-table/ring/placement/token-range';
import type { TokenSpace } from '../../../../src/hash-table/ring/placement/token-space';
import { splitRanges, TokenRing } from '../../../../src/hash-table/ring/placement/token-ring';
import { scaledTrials } from '../../../support/trials';

const SIZE = 40;
const POSITIONS = Array.from({ length: SIZE }, (_, i) => i);
/** The tokens of nodes 1, 2 and so on. Tokens may collide. */
const tokens = fc.array(fc.array(fc.nat(SIZE - 1), { minLength: 1, maxLength: 3 }), {
  minLength: 1,
  maxLength: 8,
});

function ringOf(tokensOf: readonly (readonly number[])[]): TokenRing {
  const space: TokenSpace = {
    size: SIZE,
    ties: 'address',
    positionOf: () => 0,
    zoneOf: () => undefined,
    tokensOf: (address) => Uint32Array.from(tokensOf[address - 1]!).sort(),
  };
  const owners = tokensOf.map((_, i) => ({ address: i + 1, incarnation: 0 }));
  return TokenRing.of(space, owners);
}

test('partnersOf() returns the owners that share a preference list with a node', async () => {
  await fc.assert(
    fc.property(tokens, fc.integer({ min: 1, max: 4 }), (tokensOf, count) => {
      const ring = ringOf(tokensOf);
      const lists = POSITIONS.map((position) =>
        ring.preferenceListAt(position, count).map(({ address }) => address),
      );
      for (const { address } of ring.owners) {
        const together = lists.filter((list) => list.includes(address)).flat();
        const others = new Set(together.filter((one) => one !== address));
        const expected = [...others].sort((a, b) => a - b);
        expect(ring.partnersOf(address, count).map((owner) => owner.address)).toEqual(expected);
      }
    }),
    { seed: 1, numRuns: scaledTrials(500) },
  );
});

test('a node that is not on the ring has no partners', () => {
  expect(ringOf([[3], [9]]).partnersOf(5, 3)).toEqual([]);
});

test('intersectRanges() returns the common positions as sorted, disjoint ranges', async () => {
  const position = fc.nat(SIZE - 1);
  const arcs = fc
    .array(fc.tuple(position, position))
    .map((ends) =>
      mergeRanges(
        ends.map(([a, b]): TokenRange => ({ first: Math.min(a, b), last: Math.max(a, b) })),
      ),
    );
  await fc.assert(
    fc.property(arcs, arcs, (a, b) => {
      const common = intersectRanges(a, b);
      expect(common).toEqual([...common].sort((x, y) => x.first - y.first));
      const inBoth = POSITIONS.filter((at) => rangesContain(a, at) && rangesContain(b, at));
      expect(POSITIONS.filter((at) => rangesContain(common, at))).toEqual(inBoth);
      const counted = common.reduce((sum, { first, last }) => sum + last - first + 1, 0);
      expect(counted).toBe(inBoth.length);
    }),
    { seed: 2, numRuns: scaledTrials(500) },
  );
});

test('subtractRange() returns the remaining positions as disjoint ranges', async () => {
  const position = fc.nat(SIZE - 1);
  const arc = fc.tuple(position, position).map(([a, b]): TokenRange => {
    return { first: Math.min(a, b), last: Math.max(a, b) };
  });
  await fc.assert(
    fc.property(fc.array(arc).map(mergeRanges), arc, (arcs, gone) => {
      const left = subtractRange(arcs, gone);
      const expected = POSITIONS.filter(
        (at) => rangesContain(arcs, at) && !rangesContain([gone], at),
      );
      expect(POSITIONS.filter((at) => rangesContain(left, at))).toEqual(expected);
      expect(countPositions(left)).toBe(expected.length);
    }),
    { seed: 4, numRuns: scaledTrials(500) },
  );
});

test('splitRanges() returns non-empty ranges with constant owners on both rings', async () => {
  const position = fc.nat(SIZE - 1);
  const ends = fc.uniqueArray(position, { minLength: 2, maxLength: 2 });
  await fc.assert(
    fc.property(tokens, tokens, ends, (a, b, [one, other]) => {
      const rings = [ringOf(a), ringOf(b)];
      const arcs = mergeRanges([
        { first: 0, last: Math.min(one!, other!) },
        { first: Math.max(one!, other!), last: SIZE - 1 },
      ]);
      const pieces = splitRanges(arcs, rings);
      const covered = pieces.flatMap(({ first, last }) => POSITIONS.slice(first, last + 1));
      expect(covered).toEqual(POSITIONS.filter((at) => rangesContain(arcs, at)));
      for (const { first, last } of pieces) {
        expect(first).toBeLessThanOrEqual(last);
        for (const ring of rings) {
          const lists = POSITIONS.slice(first, last + 1).map((at) => ring.preferenceListAt(at, 9));
          for (const list of lists) expect(list).toEqual(lists[0]);
        }
      }
    }),
    { seed: 1, numRuns: scaledTrials(500) },
  );
});
