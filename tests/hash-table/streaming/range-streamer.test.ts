import { COURSE_RING } from '../../../src/hash-table/ring/placement/ring-settings';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { RingVersion } from '../../../src/hash-table/ring/ring-version';
import {
  RangeStreamer,
  type StreamingOptions,
} from '../../../src/hash-table/streaming/range-streamer';
import { FakeStreams } from '../support/fake-streams';

const SPACE = createTokenSpace({ ...COURSE_RING, hash: 'murmur3', tokens: 8 });
const REPLICAS = 3;

function moving(epoch: number, from: readonly number[], to: readonly number[]): RingVersion {
  return new RingVersion(epoch, ringOf(SPACE, from), ringOf(SPACE, to));
}

function streaming(
  self: number,
  streamFrom: 'any' | 'replaced',
  down: readonly number[] = [],
  quorums: Partial<StreamingOptions> = {},
) {
  const fake = new FakeStreams();
  const streamed: number[] = [];
  const streaming = new RangeStreamer(
    { replicas: REPLICAS, readQuorum: 2, writeQuorum: 2, ...quorums, streamFrom },
    fake.streams,
    {
      self,
      isUp: (node) => !down.includes(node),
      streamed: (version) => streamed.push(Number(version.split(' ')[0])),
    },
  );
  return { fake, streamed, streaming };
}

const JOIN = moving(2, [1, 2, 3, 4], [1, 2, 3, 4, 5]);

function replacedOn(version: RingVersion, position: number, self: number): number | undefined {
  const own = version
    .replacedAt(position, REPLICAS)
    .find(({ pending }) => pending.address === self);
  return own?.replaced?.address;
}

test('a joining node streams each range from the replica that it replaces', () => {
  const { fake, streamed, streaming: node } = streaming(5, 'replaced');
  node.onRing(JOIN);
  expect(fake.open.length).toBeGreaterThan(1);
  for (const { source, arcs, partial, epoch } of fake.open) {
    expect([partial, epoch]).toEqual([false, 2]);
    for (const { first, last } of arcs) {
      expect([replacedOn(JOIN, first, 5), replacedOn(JOIN, last, 5)]).toEqual([source, source]);
    }
  }
  for (const source of fake.sources) {
    expect(streamed).toEqual([]);
    fake.complete(source);
  }
  expect(streamed).toEqual([2]);
});

test('with streamFrom any, it streams from the first replica that is up', () => {
  const { fake, streaming: node } = streaming(5, 'any', [1]);
  node.onRing(JOIN);
  expect(fake.sources).not.toContain(1);
  for (const { source, arcs } of fake.open) {
    for (const { last } of arcs) {
      const present = JOIN.current.preferenceListAt(last, REPLICAS).map(({ address }) => address);
      expect(present.find((node) => node !== 1)).toBe(source);
    }
  }
});

test('a node requests exactly the ranges that it gains', () => {
  const { fake, streaming: node } = streaming(2, 'replaced');
  const leave = moving(4, [1, 2, 3, 4, 5], [1, 2, 3, 4]);
  node.onRing(leave);
  const asked = fake.open.flatMap(({ arcs }) => arcs);
  for (let i = 0; i < 2000; i++) {
    const position = i * 2_147_483;
    const has = (ring: RingVersion['current']) =>
      ring.preferenceListAt(position, REPLICAS).some(({ address }) => address === 2);
    const isGained = has(leave.next!) && !has(leave.current);
    const isAsked = asked.some(({ first, last }) => first <= position && position <= last);
    expect(isAsked).toBe(isGained);
  }
});

test('a node that gains nothing reports completion immediately, but only during a movement', () => {
  const { fake, streamed, streaming: node } = streaming(5, 'replaced');
  node.onRing(new RingVersion(1, JOIN.current));
  expect(streamed).toEqual([]);
  node.onRing(moving(2, [1, 2, 3, 4, 5], [1, 2, 3, 4, 5]));
  expect([streamed, fake.open]).toEqual([[2], []]);
});

test('a new epoch cancels the streams, and the same version does not restart them', () => {
  const { fake, streamed, streaming: node } = streaming(5, 'replaced');
  node.onRing(JOIN);
  const { length } = fake.open;
  node.onRing(JOIN);
  expect(fake.open).toHaveLength(length);
  node.onRing(new RingVersion(3, JOIN.next!));
  expect(fake.open).toEqual([]);
  expect(streamed).toEqual([]);
});

test('if the replaced replica is down, the node streams from enough others to cover every write', () => {
  const { fake, streamed, streaming: node } = streaming(5, 'replaced', [3]);
  node.onRing(JOIN);
  expect(fake.sources).not.toContain(3);
  for (const source of fake.sources) {
    expect(streamed).toEqual([]);
    fake.complete(source);
  }
  expect(streamed).toEqual([2]);
});

test('a source that goes down is not needed, and other failures are ignored', () => {
  const down: number[] = [];
  const { fake, streamed, streaming: node } = streaming(5, 'replaced', down);
  node.onRing(JOIN);
  const [first] = fake.sources as [number];
  const open = [...fake.open];
  node.onDown(9);
  expect(fake.open).toEqual(open);
  down.push(first);
  node.onDown(first);
  for (const source of fake.sources) if (source !== first) fake.complete(source);
  expect([streamed, fake.open]).toEqual([[2], []]);
});

test.each([[[]], [[1]], [[2]], [[1, 2]]])(
  'a source that stalls is not needed, whichever nodes seemed down at first: %j',
  (down: number[]) => {
    const { fake, streamed, streaming: node } = streaming(4, 'replaced', down);
    node.onRing(moving(2, [1, 2, 3], [1, 2, 3, 4]));
    for (const { source, onStalled } of [...fake.open]) if (source === 2) onStalled!();
    fake.complete(1);
    expect(streamed).toEqual([]);
    fake.complete(3);
    expect([streamed, fake.open]).toEqual([[2], []]);
  },
);

test.each([
  [{ replicas: 4, readQuorum: 2, writeQuorum: 3 }, 3],
  [{ replicas: 4, readQuorum: 3, writeQuorum: 3 }, 3],
  [{ replicas: 4, readQuorum: 3, writeQuorum: 2 }, 3],
])(
  'fallback sources also intersect every read or rebuild quorum of an older ring: %j',
  (quorums, heard) => {
    const { fake, streamed, streaming: node } = streaming(5, 'replaced', [3], quorums);
    // Every node replicates every key, and n5 replaces n3 everywhere.
    node.onRing(moving(2, [1, 2, 3, 4], [1, 2, 4, 5]));
    expect(fake.sources).toEqual([1, 2, 4]);
    for (const source of fake.sources.slice(0, heard)) {
      expect(streamed).toEqual([]);
      fake.complete(source);
    }
    expect(streamed).toEqual([2]);
  },
);

test.each([
  [1, 3],
  [3, 1],
  [2, 3],
])('no other node can substitute for the replaced replica if R = %i and W = %i', (r, w) => {
  const quorums = { readQuorum: r, writeQuorum: w };
  const { fake, streamed, streaming: node } = streaming(5, 'replaced', [3], quorums);
  node.onRing(JOIN);
  expect(fake.sources).toContain(3);
  for (const source of fake.sources) if (source !== 3) fake.complete(source);
  expect(streamed).toEqual([]);
});

test('a different version with the same epoch restarts the streams', () => {
  const { fake, streaming: node } = streaming(5, 'replaced');
  node.onRing(JOIN);
  const { open } = fake;
  node.onRing(moving(2, [1, 2, 3, 4], [1, 2, 4, 5]));
  expect(fake.open).not.toEqual(open);
});

test('after a forced removal, a new replica streams from all survivors', () => {
  const { fake, streaming: node } = streaming(4, 'replaced', [3]);
  const { current, next } = moving(2, [1, 2, 3], [1, 2, 4]);
  node.onRing(new RingVersion(2, current, next, undefined, [3]));
  expect(fake.sources).toEqual([1, 2]);
});
