import * as fc from 'fast-check';

import type { TokenRange } from '../../../src/hash-table/ring/placement/token-range';
import { COURSE_RING } from '../../../src/hash-table/ring/placement/ring-settings';
import {
  type TokenSpace,
  createTokenSpace,
} from '../../../src/hash-table/ring/placement/token-space';
import { KeyIndex } from '../../../src/hash-table/index/key-index';
import { TOKEN_COUNT } from '../../../src/hash-table/index/merkle-tree';
import { type RangeDigest, RangeDigests } from '../../../src/hash-table/index/range-digests';
import type { Version } from '../../../src/host/stored-record';
import { closeVersion } from '../../support/protocol-arbitraries';
import { scaledTrials } from '../../support/trials';

const COURSE = createTokenSpace(COURSE_RING);
/** Places keys exactly on leaf boundaries. */
const EVEN: TokenSpace = {
  ...createTokenSpace({ ...COURSE_RING, hash: 'murmur3', tokens: 1 }),
  positionOf: (key) => Number(key.slice(4)) * STEP,
};
const STEP = 0x100_0000;
const ALL: TokenRange = { first: 0, last: TOKEN_COUNT - 1 };

/** Random writes and removals. An undefined version is a removal. */
const keys = fc.nat(150).map((number) => `key ${number}`);
const changes = fc.array(
  fc.record({ key: keys, version: fc.option(closeVersion, { nil: undefined }) }),
  { maxLength: 500 },
);
const points = fc.oneof(
  fc.nat(TOKEN_COUNT - 1),
  fc.nat(255).map((i) => i * STEP),
);
const arcs = fc
  .tuple(points, points)
  .map(([a, b]): TokenRange => ({ first: Math.min(a, b), last: Math.max(a, b) }));

/** A key index and its digests, maintained as a replica does. */
class Records {
  readonly index: KeyIndex;
  readonly digests: RangeDigests;
  readonly versions = new Map<string, Version>();

  constructor(private readonly space = COURSE) {
    this.index = new KeyIndex(space);
    this.digests = new RangeDigests(this.index);
  }

  set(key: string, version: Version | undefined): this {
    if (version === undefined) {
      this.index.remove(key);
      this.versions.delete(key);
    } else {
      this.index.add(key);
      this.digests.set(key, version);
      this.versions.set(key, version);
    }
    return this;
  }

  /** Computes the digest of a range from scratch, inserting its keys in reverse order. */
  recompute(arc: TokenRange): RangeDigest {
    const fresh = new Records(this.space);
    for (const [key, version] of [...this.versions].reverse()) {
      const point = this.index.tokenOf(key);
      if (arc.first <= point && point <= arc.last) fresh.set(key, version);
    }
    return fresh.digests.of(ALL);
  }
}

describe('range digests', () => {
  test('depend only on the current records, not on history or insertion order', async () => {
    await fc.assert(
      fc.property(changes, arcs, fc.constantFrom(COURSE, EVEN), (done, arc, space) => {
        const records = new Records(space);
        for (const { key, version } of done) records.set(key, version);
        expect(records.digests.of(arc)).toEqual(records.recompute(arc));
        expect(records.digests.of(ALL).count).toBe(records.versions.size);
      }),
      { seed: 1, numRuns: scaledTrials(1000) },
    );
  });

  test('of subranges sum to the digest of the whole range', async () => {
    const records = new Records();
    for (let i = 0; i < 5000; i++) {
      records.set(`key ${i}`, { timestamp: i % 7, storageId: 1, counter: i });
    }
    await fc.assert(
      fc.property(arcs, fc.nat(), ({ first, last }, at) => {
        const middle = first + (at % (last - first + 1));
        const left = records.digests.of({ first, last: middle });
        const right =
          middle < last
            ? records.digests.of({ first: middle + 1, last })
            : { count: 0, low: 0, high: 0 };
        expect(records.digests.of({ first, last })).toEqual({
          count: left.count + right.count,
          low: (left.low + right.low) >>> 0,
          high: (left.high + right.high) >>> 0,
        });
      }),
      { seed: 2, numRuns: scaledTrials(1000) },
    );
  });

  test('include keys at both ends of a range', () => {
    const records = new Records(EVEN);
    const version = { timestamp: 1, storageId: 1, counter: 1 };
    for (let i = 0; i < 256; i++) records.set(`key ${i}`, version);
    for (let i = 0; i < 256; i++) {
      const upTo = records.digests.of({ first: 0, last: i * STEP });
      const from = records.digests.of({ first: i * STEP, last: TOKEN_COUNT - 1 });
      expect([upTo.count, from.count]).toEqual([i + 1, 256 - i]);
    }
  });

  test('depend on every key, every version field, and which key has which version', () => {
    const version = { timestamp: 1, storageId: 2, counter: 3 };
    const sets: [string, Version][][] = [
      [],
      [['a', version]],
      [['b', version]],
      [['a', { ...version, timestamp: 2 }]],
      [['a', { ...version, storageId: 3 }]],
      [['a', { ...version, counter: 4 }]],
      [['a', { timestamp: 2, storageId: 1, counter: 3 }]],
      [
        ['a', version],
        ['b', { ...version, counter: 4 }],
      ],
      [
        ['a', { ...version, counter: 4 }],
        ['b', version],
      ],
    ];
    const digests = sets.map((set) => {
      const records = new Records();
      for (const [key, of] of set) records.set(key, of);
      const { low, high } = records.digests.of(ALL);
      // Each of the two sums must distinguish the sets by itself.
      return [low, high];
    });
    expect(new Set(digests.map(([low]) => low)).size).toBe(sets.length);
    expect(new Set(digests.map(([, high]) => high)).size).toBe(sets.length);
  });

  test('are zero for an empty range', () => {
    const records = new Records().set('a', { timestamp: 1, storageId: 2, counter: 3 });
    const point = records.index.tokenOf('a');
    const nothing = { count: 0, low: 0, high: 0 };
    expect(records.digests.of({ first: 0, last: point - 1 })).toEqual(nothing);
    expect(records.digests.of({ first: point, last: point }).count).toBe(1);
    expect(records.digests.of({ first: point + 1, last: TOKEN_COUNT - 1 })).toEqual(nothing);
    expect(records.set('a', undefined).digests.of(ALL)).toEqual(nothing);
  });
});
