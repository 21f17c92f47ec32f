import * as fc from 'fast-check';

import { COURSE_RING } from '../../../src/hash-table/ring/placement/ring-settings';
import {
  type TokenSpace,
  createTokenSpace,
} from '../../../src/hash-table/ring/placement/token-space';
import type { AntiEntropyOptions } from '../../../src/hash-table/repair/anti-entropy';
import { RecordExchange } from '../../../src/hash-table/repair/record-exchange';
import { compareVersions } from '../../../src/hash-table/data/record';
import type { StoredRecord } from '../../../src/host/stored-record';
import type { StoreOptions } from '../../../src/hash-table/store/store-options';
import { type StoreMessage, storeMessages } from '../../../src/hash-table/messages/store-messages';
import { RandomRoot } from '../../../src/simulation/random';
import { recordOf, SIXTEENTHS, Stores } from '../support/store-world';
import { trials, scaledTrials } from '../../support/trials';

const TOKENS = createTokenSpace({ ...COURSE_RING, hash: 'murmur3', tokens: 8 });
const COMPARING = ['syncDigests', 'syncKeys'];
const KINDS = ['full', 'merkle'] as const;

interface Setting {
  readonly kind: AntiEntropyOptions['kind'];
  readonly everyTicks?: number;
  readonly nodes?: readonly number[];
  readonly seed?: string;
  readonly space?: TokenSpace;
  readonly more?: Partial<StoreOptions>;
}

/** Starts stores with anti-entropy that all use the same ring. */
function comparing({ kind, everyTicks = 5, nodes = [1, 6], ...rest }: Setting): Stores {
  const { seed = 'comparing', space = SIXTEENTHS, more = {} } = rest;
  const options = { antiEntropy: { kind, everyTicks }, ...more };
  return new Stores(seed, options, space).start(...nodes).notifyRing();
}

/** Starts stores that all hold the same records. */
function same(setting: Setting, keys: readonly string[], record = recordOf(1)): Stores {
  const stores = comparing(setting);
  for (const node of stores.world.reactors.keys()) {
    for (const key of keys) stores.give(node, key, record);
  }
  stores.world.step();
  return stores;
}

function keysUpTo(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `key ${i}`);
}

/**
 * The distinct message kinds sent since `before`. The initial digests of an exchange count as
 * `begin`.
 */
function saidSince(stores: Stores, before: number): string[] {
  const kinds = stores.world.history.slice(before).map(({ message }) => {
    const said = message as StoreMessage;
    const isBegin =
      said.kind === 'syncDigests' && said.ranges.every(({ parts }) => parts.length === 1);
    return isBegin ? 'begin' : said.kind;
  });
  return [...new Set(kinds)];
}

/** The records of each node. */
type State = Map<number, Readonly<Record<string, StoredRecord>>>;

function stateOf(stores: Stores): State {
  const found = [...stores.world.reactors].map(([node, reactor]) => {
    return [node, { ...reactor.inspect().records }] as const;
  });
  return new Map(found);
}

/** The initial version of each key on each of its replicas. 0 means that the key is missing. */
const divergence = fc.array(fc.array(fc.nat(3), { minLength: 3, maxLength: 3 }), {
  minLength: 1,
  maxLength: 60,
});

/** Version 2 is a tombstone. */
function versionOf(timestamp: number): StoredRecord {
  return recordOf(timestamp, timestamp === 2);
}

/** The timestamps of each key on the nodes that store it. */
function timesOf(stores: Stores, keys: readonly string[]): number[][] {
  const { stored } = stores;
  return keys.map((key) => {
    return [...stores.holders(key, stored).values()].map(({ version }) => version.timestamp);
  });
}

/** The keys that some node has lost or reverted to an older version. */
function lowered(before: State, after: State): string[] {
  return [...before].flatMap(([node, records]) => {
    const now = after.get(node)!;
    return Object.keys(records).filter((key) => {
      const record = now[key];
      return record === undefined || compareVersions(record.version, records[key]!.version) < 0;
    });
  });
}

function diverge(stores: Stores, held: readonly (readonly number[])[]): void {
  const { ring } = stores;
  for (const [i, versions] of held.entries()) {
    for (const [k, { address }] of ring.preferenceList(`key ${i}`, 3).entries()) {
      if (versions[k]! > 0) stores.give(address, `key ${i}`, versionOf(versions[k]!));
    }
  }
}

/** The converged state, in which every replica has the newest initial version of each key. */
function newestOf(stores: Stores, held: readonly (readonly number[])[]): State {
  const { ring } = stores;
  const state = new Map([...stores.world.reactors.keys()].map((node) => [node, {}]));
  for (const [i, versions] of held.entries()) {
    const owners = ring.preferenceList(`key ${i}`, 3);
    const newest = Math.max(...versions.slice(0, owners.length));
    if (newest === 0) continue;
    for (const { address } of owners) {
      Object.assign(state.get(address)!, { [`key ${i}`]: versionOf(newest) });
    }
  }
  return state;
}

describe.each(KINDS)('anti-entropy, %s', (kind) => {
  test.each([
    ['the course’s ring', SIXTEENTHS],
    ['eight tokens per node', TOKENS],
  ])('converges on the newest versions despite loss and duplication: %s', async (_, space) => {
    const networks = fc.record({ lost: fc.nat(40), doubled: fc.nat(40), seed: fc.string() });
    await fc.assert(
      fc.property(divergence, fc.integer({ min: 2, max: 5 }), networks, (held, count, network) => {
        const nodes = Array.from({ length: count }, (__, i) => 3 * i + 1);
        const stores = comparing({ kind, nodes, seed: network.seed, space });
        diverge(stores, held);
        const draw = new RandomRoot(network.seed).stream('network');
        stores.world.fate = () => {
          if (draw.below(100) < network.lost) return 0;
          return draw.below(100) < network.doubled ? 2 : 1;
        };
        stores.world.order = (mail) => {
          const keyed = mail.map((sent) => ({ sent, key: draw.next() }));
          return keyed.sort((a, b) => a.key - b.key).map(({ sent }) => sent);
        };
        let before = stateOf(stores);
        const reverted: string[] = [];
        for (let tick = 0; tick < 200; tick++) {
          stores.run(1);
          const after = stateOf(stores);
          reverted.push(...lowered(before, after));
          before = after;
        }
        expect(reverted).toEqual([]);
        stores.world.fate = () => 1;
        stores.run(100);
        expect(stateOf(stores)).toEqual(newestOf(stores, held));
      }),
      { seed: 1, numRuns: scaledTrials(100) },
    );
  });

  test('sends only comparison messages if the replicas are in sync', () => {
    const stores = same({ kind }, keysUpTo(50));
    const before = stores.sentSoFar;
    stores.run(50);
    expect(saidSince(stores, before)).toEqual([kind === 'full' ? 'syncKeys' : 'begin']);
  });

  test('repairs missing keys in both directions', () => {
    for (const [asking, other] of [
      [1, 6],
      [6, 1],
    ] as const) {
      const stores = same({ kind }, keysUpTo(50));
      stores.give(1, 'only here', recordOf(2)).give(6, 'only there', recordOf(3));
      // Let only one node initiate exchanges.
      stores.world.host(other).timers = [];
      expect(stores.run(20).holders('only here').size).toBe(2);
      expect(stores.holders('only there').size).toBe(2);
      const events = stores.world.host(asking).recorded('synced');
      expect(events.length + stores.world.host(other).recorded('synced').length).toBeGreaterThan(0);
    }
  });

  test('compares only the ranges that both nodes own', () => {
    const nodes = [1, 4, 7, 10, 13];
    const stores = comparing({ kind, nodes });
    const { ring } = stores;
    for (const key of keysUpTo(200)) {
      for (const { address } of ring.preferenceList(key, 3)) stores.give(address, key, recordOf(1));
    }
    stores.world.step();
    const before = stores.sentSoFar;
    stores.run(60);
    const asked = new Set<string>();
    const unshared: string[] = [];
    for (const { from, to, message } of stores.world.history.slice(before)) {
      const said = message as StoreMessage;
      // Shared ranges are in sync, so any repair would mean that other ranges were compared.
      expect(COMPARING).toContain(said.kind);
      asked.add(`${from}>${to}`);
      if (said.kind !== 'syncKeys') continue;
      for (const { key } of said.lists.flatMap(({ entries }) => entries)) {
        const owners = ring.preferenceList(key, 3).map(({ address }) => address);
        if (!owners.includes(from) || !owners.includes(to)) unshared.push(key);
      }
    }
    expect(unshared).toEqual([]);
    // On a ring of five nodes, every pair shares a range.
    expect(asked.size).toBe(20);
  });

  test('times out requests for lost copies and retries them', () => {
    const forgetting = jest.spyOn(RecordExchange.prototype, 'pruneTimedOut');
    const stores = same({ kind }, keysUpTo(20)).give(1, 'new', recordOf(2));
    stores.world.fate = ({ message }) => (message.kind === 'copy' ? 0 : 1);
    expect(stores.run(30).holders('new').size).toBe(1);
    // Each node prunes once per round, and once for the initial ring change.
    expect(forgetting.mock.calls.length).toBeGreaterThanOrEqual(2 + 2 * (30 / 5));
    forgetting.mockRestore();
    stores.world.fate = () => 1;
    expect(stores.run(20).holders('new').size).toBe(2);
  });

  test('respects a small message limit with long keys', () => {
    const keys = keysUpTo(60).map((key, i) => key.repeat(1 + (i % 4)));
    const stores = comparing({ kind });
    for (const host of stores.world.hosts.values()) host.maxMessageBytes = 100;
    for (const [i, key] of keys.entries()) {
      stores.give(1, key, recordOf(1 + (i % 3)));
      stores.give(6, key, recordOf(1 + (i % 2)));
    }
    const before = stores.sentSoFar;
    stores.run(100);
    for (const times of timesOf(stores, keys)) expect(times[0]).toBe(times[1]);
    const sizes = stores.world.history
      .slice(before)
      .map((sent) => storeMessages.size(sent.message));
    expect(Math.max(...sizes)).toBeLessThanOrEqual(100);
  });

  test('handles more keys on one token than fit in a message', () => {
    const onePoint = { ...TOKENS, positionOf: () => 77 };
    const stores = comparing({ kind, space: onePoint });
    const keys = keysUpTo(300);
    for (const key of keys) stores.give(1, key, recordOf(1));
    for (const key of keys.slice(100)) stores.give(6, key, recordOf(2));
    stores.run(60);
    const expected = keys.map((_, i) => (i < 100 ? [1, 1] : [2, 2]));
    expect(timesOf(stores, keys)).toEqual(expected);
  });

  test('does not start an exchange while another may be in flight', () => {
    const stores = same({ kind, everyTicks: 1 }, keysUpTo(20));
    stores.world.fate = () => 0;
    const before = stores.sentSoFar;
    stores.run(50);
    // Each node starts one exchange per five-tick response timeout.
    const begun = stores.world.history.length - before;
    expect(begun).toBeGreaterThanOrEqual(18);
    expect(begun).toBeLessThanOrEqual(22);
  });

  test('neither sends nor responds before storage is recovered', () => {
    const stores = same({ kind }, keysUpTo(20));
    stores.world.diskWorks = false;
    stores.crash(6).start(6);
    const before = stores.sentSoFar;
    stores.notifyRing().run(20);
    const sent = stores.world.history.slice(before).filter(({ from }) => from === 6);
    expect(sent).toEqual([]);
    stores.world.diskWorks = true;
    stores.run(30);
    expect(stores.misplaced(keysUpTo(20), recordOf(1))).toEqual([]);
  });

  test('does not request keys that it does not own', () => {
    const stores = comparing({ kind, nodes: [1, 4, 7, 10] });
    const [key] = keysUpTo(1);
    const list = stores.ring.preferenceList(key!, 4).map(({ address }) => address);
    const entries = [{ key, version: recordOf(1).version }];
    const syncKeys = { kind: 'syncKeys', lists: [{ first: 0, last: 0, entries }] };
    for (const node of list) stores.world.reactor(node).onMessage(1, syncKeys);
    stores.run(1);
    const asking = stores.world.sentOf('want').map(({ from }) => from);
    expect(asking.sort()).toEqual(list.slice(0, 3).sort());
  });
});

test('merges are idempotent and commutative', async () => {
  /** A list of copies, and a shuffled list that contains each of them twice. */
  const copies = fc.array(fc.tuple(fc.nat(5), fc.nat(9)), { maxLength: 30 }).chain((once) => {
    const twice = [...once, ...once];
    const all = { minLength: twice.length, maxLength: twice.length };
    return fc.tuple(fc.constant(once), fc.shuffledSubarray(twice, all));
  });
  const endOf = (given: readonly (readonly [number, number])[]) => {
    const stores = comparing({ kind: 'full' });
    for (const [key, version] of given) stores.give(1, `key ${key}`, versionOf(1 + version));
    return stateOf(stores).get(1);
  };
  await fc.assert(
    fc.property(copies, ([once, twice]) => {
      expect(endOf(twice)).toEqual(endOf(once));
    }),
    { seed: 2, numRuns: scaledTrials(200) },
  );
});

test('full and Merkle anti-entropy reach the same state', async () => {
  await fc.assert(
    fc.property(divergence, (held) => {
      const ends = KINDS.map((kind) => {
        const stores = comparing({ kind, nodes: [1, 4, 7, 10] });
        diverge(stores, held);
        return stateOf(stores.run(100));
      });
      expect(ends[0]).toEqual(ends[1]);
    }),
    { seed: 3, numRuns: scaledTrials(50) },
  );
});

test('key lists that span several messages cover the range without gaps', () => {
  const stores = same({ kind: 'full' }, keysUpTo(200));
  stores.world.host(6).timers = [];
  const before = stores.sentSoFar;
  const lists = stores
    .run(5)
    .world.history.slice(before)
    .flatMap(({ message }) => {
      const said = message as StoreMessage;
      return said.kind === 'syncKeys' ? said.lists : [];
    });
  expect(lists.length).toBeGreaterThan(1);
  for (const [i, { first }] of lists.entries())
    expect(first).toBe(i > 0 ? lists[i - 1]!.last + 1 : 0);
  expect(lists.at(-1)!.last).toBe(0xffff_ffff);
});

/**
 * Repairs two nodes with `count` keys, of which `differing` differ. Returns the bytes sent and the
 * ranges whose digests were compared.
 */
function cost(kind: AntiEntropyOptions['kind'], count: number, differing: number) {
  const stores = same({ kind, everyTicks: 1000 }, keysUpTo(count));
  const changed = Array.from({ length: differing }, (_, i) => `key ${(i * count) / differing}`);
  for (const key of changed) stores.give(1, key, recordOf(2));
  const before = stores.sentSoFar;
  // Let only one node initiate exchanges.
  stores.world.host(6).timers = [];
  stores.run(1020);
  const sent = stores.world.history.slice(before);
  expect(timesOf(stores, changed)).toEqual(changed.map(() => [2, 2]));
  const ranges = sent.flatMap(({ message }) => {
    const said = message as StoreMessage;
    return said.kind === 'syncDigests' ? said.ranges : [];
  });
  return { bytes: stores.bytesOf([...COMPARING, 'offer', 'want', 'copy', 'held'], before), ranges };
}

describe('the cost of an exchange', () => {
  const [count, differing, share] = trials.share === 1 ? [100_000, 10, 0.01] : [5000, 2, 0.015];

  test(`Merkle trees need under ${100 * share}% of the bytes of a full exchange if ${differing} of ${count} keys differ`, () => {
    const full = cost('full', count, differing);
    const merkle = cost('merkle', count, differing);
    expect(full.bytes).toBeGreaterThan(count * 30);
    expect(merkle.bytes / full.bytes).toBeLessThan(share);
    // The depth of a tree with a fan-out of 16 and 16 keys per leaf.
    const depth = Math.ceil(Math.log2(count / 16) / 4);
    expect(merkle.ranges.length).toBeLessThanOrEqual(1 + differing * depth);
  });
});
