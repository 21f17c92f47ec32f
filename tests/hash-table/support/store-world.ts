/** Stores without a membership protocol. The test notifies them of ring changes. */

import { positionOfKey, RING_SIZE } from '../../../src/hash-table/ring/placement/course-hash';
import type { Host } from '../../../src/host/host';
import type { Message } from '../../../src/host/base/message';
import type { TokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { type Owner, RingVersion } from '../../../src/hash-table/ring/ring-version';
import { TokenRing } from '../../../src/hash-table/ring/placement/token-ring';
import type { StoredRecord } from '../../../src/host/stored-record';
import { ReplicatedStore } from '../../../src/hash-table/replicated-store';
import { IDEAL_PEERS } from '../../../src/hash-table/ring/peers';
import type { StoreOptions } from '../../../src/hash-table/store/store-options';
import {
  type StabilizationMessage,
  storeMessages,
} from '../../../src/hash-table/messages/store-messages';
import { completeDisk } from '../../host/support/fake-host';
import { FakeWorld } from './fake-world';
import { StoreNode } from './store-node';

const OPTIONS: StoreOptions = {
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  operationTimeoutTicks: 20,
  offerRetryTicks: 5,
};

/** An address that no node has. */
const UNKNOWN_SENDER = 1000;

/** Spaces nodes 1/16 of the ring apart and places keys with the course's hash. */
export const SIXTEENTHS: TokenSpace = {
  size: RING_SIZE,
  ties: 'address',
  positionOf: positionOfKey,
  tokensOf: (address) => Uint32Array.of((address - 1) * 32),
  zoneOf: () => undefined,
};

/** A store whose ring the test sets. */
class StoreReactor extends StoreNode {
  ring: RingVersion;
  readonly store: ReplicatedStore;

  constructor(host: Host, options: StoreOptions, space: TokenSpace) {
    super();
    this.ring = new RingVersion(0, TokenRing.empty(space));
    this.store = new ReplicatedStore(host, options, { ring: () => this.ring, peers: IDEAL_PEERS });
  }

  onCommand(): void {
    throw new Error('there are no clients here');
  }

  override inspect(): { records: Record<string, StoredRecord>; unacknowledged: { key: string }[] } {
    return super.inspect() as ReturnType<StoreReactor['inspect']>;
  }
}

export function recordOf(timestamp: number, deleted = false): StoredRecord {
  const version = { timestamp, storageId: 1, counter: 1 };
  return { version, deleted, value: deleted ? '' : `of ${timestamp}` };
}

export class Stores {
  readonly world: FakeWorld<StoreReactor>;
  private epoch = 0;
  private readonly owners = new Map<number, Owner>();

  constructor(
    seed = 'stores',
    options: Partial<StoreOptions> = {},
    private readonly space = SIXTEENTHS,
  ) {
    const all = { ...OPTIONS, ...options };
    this.world = new FakeWorld((host) => new StoreReactor(host, all, space), undefined, seed);
  }

  /** Starts nodes with their existing disk contents. */
  start(...nodes: number[]): this {
    for (const node of nodes) {
      const incarnation = (this.owners.get(node)?.incarnation ?? -1) + 1;
      this.owners.set(node, { address: node, incarnation });
    }
    this.world.start(...nodes).step();
    return this;
  }

  remove(...nodes: number[]): this {
    for (const node of nodes) this.owners.delete(node);
    return this;
  }

  crash(...nodes: number[]): this {
    this.world.crash(...nodes);
    return this;
  }

  get ring(): RingVersion {
    return new RingVersion(this.epoch, TokenRing.of(this.space, [...this.owners.values()]));
  }

  /** Notifies the given nodes, or by default all nodes, of the current ring. */
  notifyRing(...nodes: number[]): this {
    this.epoch++;
    const { ring } = this;
    for (const [node, reactor] of this.world.reactors) {
      if (nodes.length > 0 && !nodes.includes(node)) continue;
      reactor.ring = ring;
      reactor.store.onRing(ring);
    }
    return this;
  }

  run(ticks: number): this {
    this.world.run(ticks);
    return this;
  }

  /** Writes records directly to the disks of their keys' replicas. */
  fill(keys: readonly string[], record: StoredRecord): this {
    const { ring } = this;
    for (const key of keys) {
      for (const { address } of ring.preferenceList(key, 3)) this.put(address, key, record);
    }
    return this;
  }

  /** Writes a record directly to a node's disk. The node reads it on its next start. */
  put(node: number, key: string, record: StoredRecord): this {
    this.world.host(node).stored.set(key, record);
    return this;
  }

  /** Stores a record on one replica, as if a write had reached only that replica. */
  give(node: number, key: string, record: StoredRecord): this {
    const copy = { kind: 'copy', key, record };
    const reactor = this.world.reactor(node);
    reactor.onMessage(UNKNOWN_SENDER, copy);
    completeDisk(this.world.host(node), reactor);
    return this;
  }

  /** Restarts all nodes, so that they reload their disks, and notifies them of the current ring. */
  reload(): this {
    const nodes = [...this.world.reactors.keys()];
    this.world.crash(...nodes);
    this.world.start(...nodes).step();
    return this.notifyRing();
  }

  /** The records for one key, by node. */
  holders(key: string, stored = this.stored): Map<number, StoredRecord> {
    const found = new Map<number, StoredRecord>();
    for (const [node, { [key]: record }] of stored) {
      if (record !== undefined) found.set(node, record);
    }
    return found;
  }

  /** Every node's records. Also asserts that its memory and disk agree. */
  get stored(): readonly (readonly [number, Record<string, StoredRecord>])[] {
    return [...this.world.reactors].map(([node, reactor]) => {
      const { records } = reactor.inspect();
      expect(Object.fromEntries(this.world.host(node).stored)).toEqual(records);
      return [node, records];
    });
  }

  /** Describes the keys that are not stored on exactly their replicas with the record's value. */
  misplaced(keys: readonly string[], record: StoredRecord): string[] {
    const { ring, stored } = this;
    return keys.flatMap((key) => {
      const owners = ring.preferenceList(key, 3).map(({ address }) => address);
      const holders = this.holders(key, stored);
      const right = [...holders.values()].every((held) => held.value === record.value);
      const there = [...holders.keys()].sort((a, b) => a - b).join();
      const here = owners.sort((a, b) => a - b).join();
      return right && there === here ? [] : [`${key} is on ${there} instead of ${here}`];
    });
  }

  get unacknowledged(): number {
    const lists = [...this.world.reactors.values()].map((store) => store.inspect().unacknowledged);
    return lists.flat().length;
  }

  /** The copies sent from index `since` of the message history, as 'key>receiver'. */
  copies(since = 0): string[] {
    return this.world.sentOf('copy', since).map(({ to, message }) => `${keyOf(message)}>${to}`);
  }

  /**
   * The total size of the messages of the given kinds, from index `since` of the message history.
   */
  bytesOf(kinds: readonly string[], since = 0): number {
    const sent = this.world.history
      .slice(since)
      .filter(({ message }) => kinds.includes(message.kind));
    return sent.reduce((sum, { message }) => sum + storeMessages.size(message), 0);
  }

  get sentSoFar(): number {
    return this.world.history.length;
  }
}

export function keyOf(message: Message): string {
  return (message as Extract<StabilizationMessage, { kind: 'copy' }>).key;
}
