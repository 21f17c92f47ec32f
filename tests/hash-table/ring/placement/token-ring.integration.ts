import * as fc from 'fast-check';
import { courseRing } from '../../../support/course-plan';

import {
  type TokenRange,
  rangesContain,
  countPositions,
} from '../../../../src/hash-table/ring/placement/token-range';
import { ringOf } from '../../../../src/hash-table/ring/placement/initial-ring';
import type { RingTies } from '../../../../src/hash-table/ring/placement/ring-settings';
import {
  type TokenSpace,
  createTokenSpace,
} from '../../../../src/hash-table/ring/placement/token-space';
import {
  changedRanges,
  gainersOf,
  type Owner,
  type OwnerChanges,
  TokenRing,
} from '../../../../src/hash-table/ring/placement/token-ring';
import { range } from '../../../support/course-logs';
import { placedSpace } from '../../support/placed-ring';
import { scaledTrials } from '../../../support/trials';

const SIZE = 48;
const NODES = 8;

interface World {
  readonly space: TokenSpace;
  readonly tokens: ReadonlyMap<number, readonly number[]>;
}

/** A small ring on which tokens often collide. */
const worldWith = (ties: RingTies): fc.Arbitrary<World> =>
  fc
    .array(fc.array(fc.nat(SIZE - 1), { minLength: 1, maxLength: 5 }), {
      minLength: NODES,
      maxLength: NODES,
    })
    .map((all) => {
      const tokens = new Map(all.map((of, i) => [i + 1, of]));
      return { tokens, space: { ...placedSpace(tokens, ties), size: SIZE } };
    });
const anyWorld = fc.constantFrom<RingTies>('address', 'arrival').chain(worldWith);

const anyOwners = fc
  .shuffledSubarray(range(1, NODES))
  .chain((nodes) =>
    fc.tuple(
      ...nodes.map((address) =>
        fc.record({ address: fc.constant(address), incarnation: fc.nat(2) }),
      ),
    ),
  ) as fc.Arbitrary<Owner[]>;

/** Computes a preference list by visiting every position. `owners` must be in join order. */
function walk({ space, tokens }: World, owners: readonly Owner[], from: number, count: number) {
  const order =
    space.ties === 'address' ? [...owners].sort((a, b) => a.address - b.address) : owners;
  const found = new Set<Owner>();
  for (let step = 0; step < SIZE; step++) {
    for (const owner of order) {
      if (tokens.get(owner.address)!.includes((from + step) % SIZE)) found.add(owner);
    }
  }
  return [...found].slice(0, count);
}

/** The owners after a change, in join order. */
function ownersAfter(owners: readonly Owner[], { joined = [], left = [] }: OwnerChanges): Owner[] {
  const kept = owners.filter(({ address }) => !left.includes(address));
  const renewed = kept.map(
    (owner) => joined.find(({ address }) => address === owner.address) ?? owner,
  );
  const isNew = ({ address }: Owner) => !kept.some((owner) => owner.address === address);
  return [...renewed, ...joined.filter(isNew)];
}

const anyChange = fc
  .record({ joined: anyOwners, left: fc.subarray(range(1, NODES)) })
  .map(({ joined, left }) => ({
    joined,
    left: left.filter((address) => !joined.some((owner) => owner.address === address)),
  }));

function positionsOf(arcs: readonly TokenRange[]): number[] {
  return arcs.flatMap(({ first, last }) => range(first, last));
}

describe('a preference list', () => {
  test('matches a brute-force walk and has no duplicates', async () => {
    await fc.assert(
      fc.property(anyWorld, anyOwners, fc.nat(SIZE - 1), fc.nat(9), (world, owners, at, count) => {
        const list = TokenRing.of(world.space, owners).preferenceListAt(at, count);
        expect(list).toEqual(walk(world, owners, at, count));
        expect(new Set(list).size).toBe(list.length);
      }),
      { seed: 1, numRuns: scaledTrials(3000) },
    );
  });

  test('for a key equals the list for its position', () => {
    const ring = ringOf(
      createTokenSpace({ hash: 'murmur3', tokens: 20, ties: 'address' }),
      range(1, 30),
    );
    for (let i = 0; i < 100; i++) {
      const key = `key ${i}`;
      expect(ring.preferenceList(key, 3)).toEqual(ring.preferenceListAt(ring.positionOf(key), 3));
    }
  });

  test('wraps around after the last token of a 2^32 ring', () => {
    const space = createTokenSpace({ hash: 'murmur3', tokens: 1, ties: 'address' });
    const ring = ringOf(space, [1, 2, 3]);
    const first = Math.min(...[1, 2, 3].map((node) => space.tokensOf(node)[0]!));
    expect(ring.preferenceListAt(2 ** 32 - 1, 1)).toEqual(ring.preferenceListAt(first, 1));
    expect(ring.preferenceListAt(0, 1)).toEqual(ring.preferenceListAt(first, 1));
  });
});

describe('ties on a token', () => {
  const tokens = new Map([
    [1, [7]],
    [2, [7]],
    [3, [7]],
  ]);
  const listOf = (ties: RingTies, ...nodes: number[]) => {
    const list = ringOf({ ...placedSpace(tokens, ties), size: SIZE }, nodes).preferenceListAt(3, 3);
    return list.map(({ address }) => address);
  };

  test('go to the lower address, regardless of join order', () => {
    expect(listOf('address', 3, 1, 2)).toEqual([1, 2, 3]);
  });

  test('go to the earlier node if broken by arrival, so nodes may disagree', () => {
    expect(listOf('arrival', 3, 1, 2)).toEqual([3, 1, 2]);
    expect(listOf('arrival', 2, 3, 1)).toEqual([2, 3, 1]);
  });

  test('are not affected by a new incarnation of an owner', () => {
    const ring = ringOf({ ...placedSpace(tokens, 'arrival'), size: SIZE }, [3, 1]);
    const list = ring
      .withChanges({ joined: [{ address: 3, incarnation: 1 }] })
      .preferenceListAt(0, 2);
    expect(list.map(({ address }) => address)).toEqual([3, 1]);
  });
});

describe('a changed ring', () => {
  test('equals a ring built directly from its owners', async () => {
    await fc.assert(
      fc.property(
        anyWorld,
        anyOwners,
        fc.array(anyChange, { maxLength: 4 }),
        (world, owners, changes) => {
          let ring = TokenRing.of(world.space, owners);
          let expected = owners;
          for (const change of changes) {
            ring = ring.withChanges(change);
            expected = ownersAfter(expected, change);
          }
          const straight = TokenRing.of(world.space, expected);
          expect(ring.owners).toEqual(straight.owners);
          expect(ring.checksum).toBe(straight.checksum);
          for (let at = 0; at < SIZE; at++) {
            expect(ring.preferenceListAt(at, 3)).toEqual(straight.preferenceListAt(at, 3));
          }
        },
      ),
      { seed: 2, numRuns: scaledTrials(500) },
    );
  });

  test('is shared only between identical changes to the same ring', () => {
    const space = createTokenSpace({ hash: 'murmur3', tokens: 5, ties: 'address' });
    const ring = ringOf(space, [1, 2, 3]);
    const four = { address: 4, incarnation: 0 };
    const after = ring.withChanges({ joined: [four], left: [2] });
    expect(ring.withChanges({ joined: [four], left: [2] })).toBe(after);
    const others = [
      { joined: [{ ...four, incarnation: 1 }], left: [2] },
      { joined: [four], left: [1] },
      { joined: [four] },
      { left: [2] },
      { joined: [{ ...four, address: 5 }], left: [2] },
    ];
    for (const other of others) expect(ring.withChanges(other)).not.toBe(after);
    expect(after.withChanges({ joined: [four], left: [2] })).not.toBe(after);
    expect(ring.withChanges({})).toBe(ring);
  });

  test('leaves the original ring unchanged', () => {
    const ring = ringOf(
      createTokenSpace({ hash: 'murmur3', tokens: 5, ties: 'address' }),
      [1, 2, 3],
    );
    const before = range(0, 99).map((i) => ring.preferenceListAt(i * 40_000_000, 2));
    ring.withChanges({ joined: [{ address: 9, incarnation: 0 }], left: [2] });
    expect(range(0, 99).map((i) => ring.preferenceListAt(i * 40_000_000, 2))).toEqual(before);
  });
});

describe('the checksum', () => {
  const space = createTokenSpace({ hash: 'murmur3', tokens: 8, ties: 'address' });

  test('ignores incarnations and the order of owners', () => {
    const ring = ringOf(space, [1, 2, 3]);
    expect(ringOf(space, [3, 1, 2]).checksum).toBe(ring.checksum);
    expect(ring.withChanges({ joined: [{ address: 2, incarnation: 7 }] }).checksum).toBe(
      ring.checksum,
    );
  });

  test('differs between sets of owners, and is 0 only for the empty ring', () => {
    const sums = range(1, 200).map((nodes) => ringOf(space, range(1, nodes)).checksum);
    const others = range(1, 200).map((gone) => {
      return ringOf(
        space,
        range(1, 200).filter((node) => node !== gone),
      ).checksum;
    });
    // One ring, that of nodes 1 to 199, is in both lists.
    expect(new Set([...sums, ...others]).size).toBe(399);
    expect([...sums, ...others]).not.toContain(0);
    expect(ringOf(space, []).checksum).toBe(0);
  });

  test('depends on which owner wins a token tie', () => {
    const tokens = new Map([
      [1, [7]],
      [2, [7]],
    ]);
    const tied = { ...placedSpace(tokens, 'arrival'), size: SIZE };
    expect(ringOf(tied, [1, 2]).checksum).not.toBe(ringOf(tied, [2, 1]).checksum);
  });
});

describe('token ranges', () => {
  test('rangesOf() returns the positions whose preference list contains the owner', async () => {
    await fc.assert(
      fc.property(
        anyWorld,
        anyOwners,
        fc.nat(NODES),
        fc.integer({ min: 1, max: 4 }),
        (world, owners, node, count) => {
          const ring = TokenRing.of(world.space, owners);
          // The cached result for another replication factor must not be reused.
          ring.rangesOf(node, count + 1);
          const arcs = ring.rangesOf(node, count);
          const expected = range(0, SIZE - 1).filter((at) =>
            walk(world, owners, at, count).some(({ address }) => address === node),
          );
          expect(positionsOf(arcs)).toEqual(expected);
          expect(countPositions(arcs)).toBe(expected.length);
          expect(range(0, SIZE - 1).filter((at) => rangesContain(arcs, at))).toEqual(expected);
        },
      ),
      { seed: 3, numRuns: scaledTrials(2000) },
    );
  });

  test('changedRanges() returns the positions whose preference list changed', async () => {
    await fc.assert(
      fc.property(
        anyWorld,
        anyOwners,
        anyChange,
        fc.integer({ min: 1, max: 4 }),
        (world, owners, change, count) => {
          const before = TokenRing.of(world.space, owners);
          const after = before.withChanges(change);
          const now = ownersAfter(owners, change);
          const expected = range(0, SIZE - 1).filter(
            (at) =>
              JSON.stringify(walk(world, owners, at, count)) !==
              JSON.stringify(walk(world, now, at, count)),
          );
          expect(positionsOf(changedRanges(before, after, count))).toEqual(expected);
        },
      ),
      { seed: 4, numRuns: scaledTrials(2000) },
    );
  });

  test('gainersOf() returns the nodes that are new in some preference list', async () => {
    await fc.assert(
      fc.property(
        anyWorld,
        anyOwners,
        anyChange,
        fc.integer({ min: 1, max: 4 }),
        (world, owners, change, count) => {
          const before = TokenRing.of(world.space, owners);
          const addresses = (of: readonly Owner[], at: number) =>
            walk(world, of, at, count).map(({ address }) => address);
          const now = ownersAfter(owners, change);
          const expected = range(0, SIZE - 1).flatMap((at) => {
            const had = addresses(owners, at);
            return addresses(now, at).filter((address) => !had.includes(address));
          });
          const gainers = gainersOf(before, before.withChanges(change), count);
          expect([...gainers].sort()).toEqual([...new Set(expected)].sort());
        },
      ),
      { seed: 5, numRuns: scaledTrials(1000) },
    );
  });

  test('cover the whole 2^32 ring if every node is a replica of every key', () => {
    const ring = ringOf(createTokenSpace({ hash: 'murmur3', tokens: 3, ties: 'address' }), [1, 2]);
    expect(ring.rangesOf(1, 2)).toEqual([{ first: 0, last: 2 ** 32 - 1 }]);
    expect(countPositions([...ring.rangesOf(1, 1), ...ring.rangesOf(2, 1)])).toBe(2 ** 32);
  });
});

test('one ring returns preference lists of different lengths for the same key', () => {
  const ring = courseRing([1, 2, 3, 4]);
  expect([1, 3, 2].map((count) => ring.preferenceList('k', count).length)).toEqual([1, 3, 2]);
});
