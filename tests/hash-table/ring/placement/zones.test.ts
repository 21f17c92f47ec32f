import * as fc from 'fast-check';
import { rangesContain } from '../../../../src/hash-table/ring/placement/token-range';
import {
  changedRanges,
  newOwner,
  type Owner,
  TokenRing,
} from '../../../../src/hash-table/ring/placement/token-ring';
import { RingVersion } from '../../../../src/hash-table/ring/ring-version';
import { zoneLoadsOf } from '../../../../src/hash-table/ring/zone-loads';

const SIZE = 24;
const POSITIONS = Array.from({ length: SIZE }, (_, i) => i);
const SETTINGS = { seed: 1, numRuns: 200 };

interface TestNode {
  readonly zone: string | undefined;
  readonly tokens: readonly number[];
}

const anyZone = fc.constantFrom('a', 'b', 'c', 'd', undefined);
// The ring is small, so many tokens collide.
const anyTokens = fc.array(fc.nat(SIZE - 1), { minLength: 1, maxLength: 3 });
const anyNodes = fc.array(fc.record({ zone: anyZone, tokens: anyTokens }), {
  minLength: 2,
  maxLength: 8,
});
const anyCount = fc.integer({ min: 1, max: 5 });

function ringOf(nodes: readonly TestNode[]): TokenRing {
  return TokenRing.of(
    {
      size: SIZE,
      ties: 'address',
      positionOf: Number,
      tokensOf: (address) => Uint32Array.from(nodes[address - 1]!.tokens).sort(),
      zoneOf: () => undefined,
    },
    nodes.map(({ zone }, i) => newOwner(i + 1, 0, zone)),
  );
}

function listAt(ring: TokenRing, position: number, count: number): number[] {
  return ring.preferenceListAt(position, count).map(({ address }) => address);
}

/** Sorts the nodes clockwise, and then by how many nodes of their zone precede them. */
function plainOrder(nodes: readonly TestNode[], position: number): number[] {
  const distance = ({ tokens }: TestNode) =>
    Math.min(...tokens.map((token) => (token - position + SIZE) % SIZE));
  const clockwise = nodes.toSorted((a, b) => distance(a) - distance(b));
  const round = (node: TestNode) =>
    clockwise
      .slice(0, clockwise.indexOf(node))
      .filter(({ zone }) => zone !== undefined && zone === node.zone).length;
  return clockwise.toSorted((a, b) => round(a) - round(b)).map((node) => nodes.indexOf(node) + 1);
}

test('preference lists and the ranges of each owner agree with a plain calculation', async () => {
  await fc.assert(
    fc.property(anyNodes, anyCount, (nodes, count) => {
      const ring = ringOf(nodes);
      const expected = POSITIONS.map((position) => plainOrder(nodes, position).slice(0, count));
      expect(POSITIONS.map((position) => listAt(ring, position, count))).toEqual(expected);
      for (const { address } of ring.owners) {
        expect(POSITIONS.map((each) => rangesContain(ring.rangesOf(address, count), each))).toEqual(
          expected.map((list) => list.includes(address)),
        );
      }
    }),
    SETTINGS,
  );
});

test('a join brings no other node into a list', async () => {
  await fc.assert(
    fc.property(anyNodes, anyCount, (nodes, count) => {
      const after = ringOf(nodes);
      const before = after.withChanges({ left: [1] });
      const gainers = POSITIONS.flatMap((position) =>
        listAt(after, position, count).filter(
          (node) => !listAt(before, position, count).includes(node),
        ),
      );
      expect(gainers.filter((node) => node !== 1)).toEqual([]);
    }),
    SETTINGS,
  );
});

test('changedRanges() and the checksum notice that an owner has another zone', async () => {
  await fc.assert(
    fc.property(anyNodes, anyZone, anyCount, (nodes, zone, count) => {
      fc.pre(zone !== nodes[0]!.zone);
      const before = ringOf(nodes);
      const after = before.withChanges({ left: [1], joined: [newOwner(1, 0, zone)] });
      const changed = changedRanges(before, after, count);
      const missed = POSITIONS.filter(
        (at) =>
          !rangesContain(changed, at) &&
          listAt(before, at, count).join() !== listAt(after, at, count).join(),
      );
      expect(missed).toEqual([]);
      expect(after.checksum).not.toBe(before.checksum);
    }),
    SETTINGS,
  );
});

function inOrder(zones: string): TestNode[] {
  return Array.from(zones, (zone, i) => ({ zone, tokens: [i] }));
}

test('five replicas in three zones leave a majority outside each zone', () => {
  expect(listAt(ringOf(inOrder('aaabbcc')), 0, 5)).toEqual([1, 4, 6, 2, 5]);
});

test('a replacement in another zone pairs the replicas by zone', () => {
  const current = ringOf(inOrder('abca'));
  const replacement: Owner = { address: 5, incarnation: 0, place: 1, zone: 'b' };
  const next = current.withChanges({ left: [1], joined: [replacement] });
  const pairs = new RingVersion(2, current, next).replacedAt(0, 3);
  expect(pairs.map(({ pending, replaced }) => [pending.address, replaced!.address])).toEqual([
    [5, 2],
    [4, 1],
  ]);
});

test('the only node of a zone stores every key', () => {
  expect(zoneLoadsOf(ringOf(inOrder('aabbc')), 3, 2)).toEqual([
    { zone: 'a', nodes: [1, 2], sharePerNode: 0.5, withoutQuorum: 0 },
    { zone: 'b', nodes: [3, 4], sharePerNode: 0.5, withoutQuorum: 0 },
    { zone: 'c', nodes: [5], sharePerNode: 1, withoutQuorum: 0 },
  ]);
});

test('with two zones, the loss of the larger one costs every key its quorum', () => {
  const loads = zoneLoadsOf(ringOf(inOrder('aaab')), 3, 2);
  expect(loads.map(({ withoutQuorum }) => withoutQuorum)).toEqual([1, 0]);
});
