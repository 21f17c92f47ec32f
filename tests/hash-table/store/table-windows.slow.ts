/** With `lsm` storage, background work on many keys tracks only a window of them, and finishes. */

import type { Message } from '../../../src/host/base/message';
import { NO_VOTE } from '../../../src/hash-table/ring/consensus/paxos';
import { firstState } from '../../../src/hash-table/ring/consensus/ring-state';
import { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { LOG_DEFAULTS } from '../../../src/hash-table/storage/storage-options';
import type { KeyVersion, StoreMessage } from '../../../src/hash-table/messages/store-messages';
import { operationOptions } from '../../../src/hash-table/messages/operation-options';
import { tombstone } from '../../../src/hash-table/data/record';
import type { StoredRecord } from '../../../src/host/stored-record';
import { ReplicatedStore } from '../../../src/hash-table/replicated-store';
import { IDEAL_PEERS } from '../../../src/hash-table/ring/peers';
import type { StoreDependencies } from '../../../src/hash-table/store/store-dependencies';
import type { StoreOptions } from '../../../src/hash-table/store/store-options';
import { fireTimer } from '../../../src/host/timer';
import { completeDisk, FakeHost } from '../../host/support/fake-host';
import { placedRing } from '../support/placed-ring';

const VERSION = { timestamp: 0, storageId: 1, counter: 1 };
const VALUE: StoredRecord = { version: VERSION, deleted: false, value: 'v' };
const STEP_TICKS = 50;

/** A ring in which the first node is the primary replica of nearly all keys. */
function ringOf(...addresses: number[]) {
  return placedRing(
    addresses.map((address, i) => ({ address, incarnation: 0, position: i === 0 ? 511 : 0 })),
  );
}

/** The store of node 1. The test plays its peers. */
class TestNode {
  readonly host = new FakeHost(1);
  store!: ReplicatedStore;
  /** The keys that each kind of message has listed. */
  private readonly listed = new Map<string, Set<string>>();

  constructor(
    private ring: RingVersion,
    private readonly options: Partial<StoreOptions>,
    private readonly dependencies: Partial<StoreDependencies> = {},
  ) {
    this.host.maxMessageBytes = 65_536;
    this.boot();
  }

  boot(): void {
    const options = { replicas: 2, readQuorum: 1, writeQuorum: 1, ...this.options };
    const all = { operationTimeoutTicks: 100, offerRetryTicks: 500, ...options };
    const storage = { ...LOG_DEFAULTS, kind: 'lsm' } as const;
    const runtime = { ...all, reportsRecovered: false };
    this.store = new ReplicatedStore(this.host, runtime, {
      peers: IDEAL_PEERS,
      ...this.dependencies,
      storage,
      ring: () => this.ring,
    });
    this.store.start();
    this.store.onRing(this.ring);
    this.run(STEP_TICKS);
  }

  fill(keys: number, record: StoredRecord): void {
    for (let i = 0; i < keys; i++) {
      const copy: StoreMessage = { kind: 'copy', key: `key${i}`, record };
      this.store.onMessage(3, copy);
    }
    completeDisk(this.host, this.store);
    this.host.take();
  }

  setRing(ring: RingVersion): void {
    this.ring = ring;
    this.store.onRing(ring);
  }

  /** @param replies the kind of message with which peers acknowledge each kind */
  run(ticks: number, replies: Readonly<Record<string, string>> = {}): void {
    const { host, store } = this;
    for (let left = ticks; left > 0; left -= STEP_TICKS) {
      host.now += STEP_TICKS;
      for (const { kind, data } of host.dueTimers('store')) fireTimer(kind, data);
      completeDisk(host, store);
      for (const { to, message } of host.take()) {
        const { kind, entries = [] } = message as Message & { entries?: KeyVersion[] };
        const keys = this.listed.get(kind) ?? new Set();
        for (const { key } of entries) keys.add(key);
        this.listed.set(kind, keys);
        const reply = { ...message, kind: replies[kind] ?? '' };
        store.onMessage(to, to === host.self ? message : reply);
      }
    }
  }

  /** Lets time pass while the disk completes nothing. */
  stall(ticks: number): void {
    const { host } = this;
    for (let left = ticks; left > 0; left -= STEP_TICKS) {
      host.now += STEP_TICKS;
      for (const { kind, data } of host.dueTimers('store')) fireTimer(kind, data);
      for (const { to, message } of host.take())
        if (to === host.self) this.store.onMessage(to, message);
    }
  }

  keysListedIn(kind: string): number {
    return this.listed.get(kind)?.size ?? 0;
  }
}

test('re-replication waits for a silent replica, and continues with its replacement', () => {
  const node = new TestNode(new RingVersion(1, ringOf(1)), {});
  node.fill(7_000, VALUE);
  node.setRing(new RingVersion(2, ringOf(1, 2)));
  node.run(1_000);
  expect(node.keysListedIn('offer')).toBeGreaterThan(0);
  expect(node.keysListedIn('offer')).toBeLessThan(5_500);
  node.setRing(new RingVersion(3, ringOf(1, 4)));
  node.run(2_000, { offer: 'held' });
  expect(node.keysListedIn('offer')).toBe(7_000);
  expect(node.store.inspect()).toMatchObject({ unacknowledged: [] });
});

test('after a restart, all values expire, and their tombstones are purged in windows', () => {
  const node = new TestNode(new RingVersion(1, ringOf(1, 2)), {
    graceTicks: 2_000,
    rebalance: false,
  });
  node.fill(11_000, { ...VALUE, expiresAt: 1_000 });
  node.host.restart();
  node.boot();
  node.run(7_000);
  expect(node.store.status()).toMatchObject({ keys: 0, expiring: 0 });
  expect(node.keysListedIn('tombstones')).toBeLessThan(10_500);
  node.run(15_000, { tombstones: 'tombstonesHeld', forget: 'forgotten' });
  // Node 2 is the primary of the few keys that remain.
  expect(node.store.status().table!.tombstones).toBeLessThan(100);
});

describe('while the disk is stalled, only a window of removals is queued', () => {
  const KEYS = 13_000;

  test('by the primary replica of tombstones', () => {
    const node = new TestNode(new RingVersion(1, ringOf(1)), { replicas: 1, graceTicks: 1_000 });
    node.fill(KEYS, tombstone(VERSION));
    node.stall(20_000);
    expect(node.host.recorded('removing').length).toBeLessThan(10_500);
    node.run(10_000);
    expect(node.store.status().table!.tombstones).toBe(0);
  });

  test('by the other replicas of tombstones', () => {
    const node = new TestNode(new RingVersion(1, ringOf(2, 1)), { rebalance: false });
    node.fill(KEYS, tombstone(VERSION));
    for (let i = 0; i < KEYS; i++) {
      const forget: StoreMessage = {
        kind: 'forget',
        entries: [{ key: `key${i}`, version: VERSION }],
      };
      node.store.onMessage(2, forget);
    }
    expect(node.host.recorded('removing')).toHaveLength(10_000);
    expect(node.host.take()).toHaveLength(10_000);
  });

  function withHints(graceTicks: number): TestNode {
    const hints = { windowTicks: 1, countTowardW: true };
    const node = new TestNode(new RingVersion(1, ringOf(1, 2)), { graceTicks, hints });
    for (let i = 0; i < 9_000; i++) {
      const write = { client: 9, request: i, key: `key${i}`, value: 'v', version: VERSION };
      const options = { ...operationOptions({ quorum: 1 })!, home: 2, ring: 0, expiresAt: 0 };
      const request: StoreMessage = {
        kind: 'replicaRequest',
        operation: 'put',
        ...write,
        replicas: [],
        options,
      };
      node.store.onMessage(3, request);
    }
    completeDisk(node.host, node.store);
    node.host.take();
    return node;
  }

  test('for expired hints', () => {
    const node = withHints(1_000);
    node.stall(3_000);
    expect(node.host.recorded('hintExpired')).toHaveLength(4_000);
    node.run(1_000);
    expect(node.host.recorded('hintExpired')).toHaveLength(9_000);
  });

  test('for delivered hints', () => {
    const node = withHints(100_000);
    const deliver = (pass: (ticks: number) => void) => {
      const { host } = node;
      const send = jest.spyOn(host, 'send');
      for (let round = 0; round < 10; round++) {
        pass(500);
        for (const [, message] of send.mock.calls.splice(0)) {
          const { kind, key } = message as Message & { key: string };
          const held: StoreMessage = { kind: 'held', entries: [{ key, version: VERSION }] };
          if (kind === 'copy') node.store.onMessage(2, held);
        }
      }
      return host.recorded('hintDelivered').length;
    };
    // The batches that were sent before the window filled up are still acknowledged.
    expect(deliver(node.stall.bind(node))).toBeLessThan(8_000);
    expect(deliver(node.run.bind(node))).toBe(9_000);
  });
});

test('old keys of a gained range are deleted in batches before the ring change is stored', () => {
  const coming = new RingVersion(2, ringOf(2), ringOf(1));
  const rules = {
    policy: 'operator',
    pending: 'slot',
    epochCheck: true,
    streamFrom: 'any',
  } as const;
  const node = new TestNode(
    new RingVersion(1, ringOf(1)),
    { replicas: 1 },
    { rules, ringNamed: () => coming },
  );
  node.fill(3_500, VALUE);
  const state = { ...firstState(ringOf(2)), since: 2, moving: [1] };
  const keysWhenStored: number[] = [];
  node.store.store.persistRing({ state, vote: NO_VOTE, isVoter: true }, () =>
    keysWhenStored.push(node.store.status().keys),
  );
  expect(node.host.recorded('removing').length).toBeLessThan(1_500);
  node.run(1_000);
  expect(keysWhenStored).toEqual([0]);
});
