import {
  type TokenRange,
  intersectRanges,
  mergeRanges,
  countPositions,
} from '../../../src/hash-table/ring/placement/token-range';
import { COURSE_RING } from '../../../src/hash-table/ring/placement/ring-settings';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { Rebuild } from '../../../src/hash-table/streaming/rebuild';
import { FakeStreams } from '../support/fake-streams';

const SPACE = createTokenSpace({ ...COURSE_RING, hash: 'murmur3', tokens: 4 });

function versionOf(epoch: number, nodes: number): RingVersion {
  const all = Array.from({ length: nodes }, (_, i) => i + 1);
  return new RingVersion(epoch, ringOf(SPACE, all));
}

function listening(
  self: number,
  replicas: number,
  writeQuorum: number,
  fake: FakeStreams,
  readQuorum = writeQuorum,
) {
  const ends: string[] = [];
  /** The ranges most recently reported as missing. */
  const lacking: TokenRange[] = [];
  const rebuild = new Rebuild(self, { replicas, readQuorum, writeQuorum }, fake.streams, {
    onRangesMissing: (arcs) => {
      ends.push('begin');
      lacking.splice(0, Infinity, ...arcs);
    },
    onRebuilt: () => {
      ends.push('end');
    },
  });
  return { rebuild, ends, lacking };
}

function rebuilding(nodes: number, replicas: number, writeQuorum: number) {
  const fake = new FakeStreams();
  const { rebuild, ends, lacking } = listening(1, replicas, writeQuorum, fake);
  rebuild.begin(versionOf(1, nodes), false);
  expect(ends.shift()).toBe('begin');
  return { fake, rebuild, ends, lacking };
}

test('with three replicas and W = 2, a rebuild needs both other replicas', () => {
  const { fake, ends } = rebuilding(3, 3, 2);
  expect(fake.sources).toEqual([2, 3]);
  expect(fake.open.every(({ partial, epoch }) => partial && epoch === 1)).toBe(true);
  fake.complete(2);
  expect(ends).toEqual([]);
  fake.complete(3);
  expect(ends).toEqual(['end']);
  expect(fake.open).toEqual([]);
});

test('with five replicas and W = 3, a rebuild needs any three other replicas', () => {
  const { fake, ends } = rebuilding(5, 5, 3);
  expect(fake.sources).toEqual([2, 3, 4, 5]);
  fake.complete(2);
  fake.complete(5);
  expect(ends).toEqual([]);
  fake.complete(4);
  expect(ends).toEqual(['end']);
  expect(fake.open).toEqual([]);
});

test.each([2, 3, 4, 5, 6, 7])(
  'with %i replicas, a rebuild finds whatever a read or write majority has stored',
  (n) => {
    const others = Array.from({ length: n - 1 }, (_, i) => i + 2);
    const majorities = others.filter((size) => 2 * size > n);
    for (const r of majorities)
      for (const w of majorities) {
        const fake = new FakeStreams();
        const { rebuild, ends } = listening(1, n, w, fake, r);
        rebuild.begin(versionOf(1, n), false);
        const sources =
          others.findIndex((source) => {
            fake.complete(source);
            return ends.includes('end');
          }) + 1;
        // The rebuilt replica was one of the holders.
        expect(sources + Math.min(r, w) - 1).toBe(others.length + 1);
      }
  },
);

test('a source that has also lost data does not count while intact sources remain', () => {
  const { fake, ends } = rebuilding(5, 5, 3);
  for (const source of [2, 3]) fake.complete(source);
  fake.complete(4, false);
  expect(ends).toEqual([]);
  fake.complete(5);
  expect(ends).toEqual(['end']);
});

test('a rebuild completes if all sources have finished, even if all have lost data', () => {
  const { fake, ends } = rebuilding(3, 3, 2);
  for (const source of [2, 3]) fake.complete(source, false);
  expect(ends).toEqual(['end']);
});

test('a rebuild completes immediately on a single node or the only replica', () => {
  expect(rebuilding(1, 3, 2).ends).toEqual(['end']);
  expect(rebuilding(4, 1, 1).ends).toEqual(['end']);
});

test('each range is requested only from its replicas', () => {
  const { fake, ends } = rebuilding(6, 2, 2);
  for (const { arcs, source } of fake.open) {
    for (const { last } of arcs) {
      const list = versionOf(1, 6).current.preferenceListAt(last, 2);
      expect(list.map(({ address }) => address).sort()).toEqual([1, source]);
    }
  }
  for (const source of fake.sources) {
    expect(ends).toEqual([]);
    fake.complete(source);
  }
  expect(ends).toEqual(['end']);
});

test('a new ring version restarts the rebuild', () => {
  const { fake, rebuild, ends } = rebuilding(3, 3, 2);
  fake.complete(2);
  rebuild.onRing(versionOf(2, 4));
  expect(fake.open.every(({ epoch }) => epoch === 2)).toBe(true);
  expect(fake.sources).toEqual([2, 3, 4]);
  rebuild.onRing(versionOf(2, 4));
  for (const source of [2, 3, 4]) fake.complete(source);
  expect(ends).toEqual(['begin', 'end']);
});

test('after a rebuild, a ring change streams only the missing ranges', () => {
  const { fake, rebuild, ends, lacking } = rebuilding(3, 3, 2);
  for (const source of [2, 3]) fake.complete(source);
  // With four nodes, n1 owns a subset of what it owned with three.
  rebuild.onRing(versionOf(2, 4));
  expect([fake.open, ends]).toEqual([[], ['end', 'end']]);
  // n4 leaves again, so n1 requests only the ranges that it gains.
  const after = versionOf(3, 3).current;
  const before = versionOf(3, 4).current;
  rebuild.onRing(new RingVersion(3, before, after));
  const gained = countPositions(after.rangesOf(1, 3)) - countPositions(before.rangesOf(1, 3));
  expect([countPositions(lacking), ends.at(-1)]).toEqual([gained, 'begin']);
  const asked = fake.open.flatMap(({ arcs }) => arcs);
  expect(intersectRanges(mergeRanges(asked), before.rangesOf(1, 3))).toEqual([]);
  for (const source of fake.sources) fake.complete(source);
  rebuild.onRing(new RingVersion(4, after));
  expect([fake.open, ends.slice(2)]).toEqual([[], ['begin', 'end', 'end']]);
});

test('a different version with the same epoch counts as a ring change', () => {
  const { fake, rebuild, ends } = rebuilding(4, 3, 2);
  for (const source of [2, 3, 4]) fake.complete(source);
  rebuild.onRing(versionOf(1, 3));
  expect(ends).toEqual(['end', 'begin']);
});

test('after a restart, a rebuild resumes from the last version that it completed', () => {
  const resumed = (before: number, nodes: number) => {
    const { rebuild, ends, lacking } = listening(1, 3, 2, new FakeStreams());
    rebuild.resume(versionOf(before, nodes), versionOf(2, 4));
    return { rebuild, ends, lacking };
  };
  const same = resumed(2, 4);
  expect(same.ends).toEqual([]);
  same.rebuild.onRing(versionOf(3, 5));
  expect(same.ends).toEqual(['end']);
  // The earlier version already covered every range that the node owns now.
  expect(resumed(1, 3).ends).toEqual(['end']);
  const { ends, lacking } = resumed(1, 6);
  expect(ends).toEqual(['begin']);
  const had = versionOf(1, 6).current.rangesOf(1, 3);
  expect([countPositions(lacking) > 0, intersectRanges(lacking, had)]).toEqual([true, []]);
});

test('during a movement, a rebuild needs enough sources from both rings', () => {
  const { fake, rebuild, ends } = rebuilding(3, 3, 2);
  rebuild.onRing(new RingVersion(2, ringOf(SPACE, [1, 2, 3]), ringOf(SPACE, [1, 2, 4])));
  expect(fake.sources).toEqual([2, 3, 4]);
  for (const source of [2, 3]) fake.complete(source);
  expect(ends).toEqual(['begin']);
  fake.complete(4);
  expect(ends).toEqual(['begin', 'end']);
});

test('a node that owns no ranges waits for a ring in which it does', () => {
  const fake = new FakeStreams();
  const { rebuild, ends, lacking } = listening(4, 3, 2, fake);
  rebuild.begin(versionOf(1, 3), false);
  expect([fake.open, ends]).toEqual([[], ['begin']]);
  expect(lacking).toEqual([{ first: 0, last: SPACE.size - 1 }]);
  rebuild.onRing(versionOf(3, 4));
  expect(fake.sources).toEqual([1, 2, 3]);
  for (const source of [1, 2, 3]) fake.complete(source);
  expect(ends).toEqual(['begin', 'begin', 'end']);
});

test('a node that has lost no data never rebuilds', () => {
  const fake = new FakeStreams();
  const { rebuild, ends } = listening(1, 3, 2, fake);
  rebuild.onRing(versionOf(2, 4));
  expect([fake.open, ends]).toEqual([[], []]);
});
