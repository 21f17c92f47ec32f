/** Stores on fake hosts with a static ring, and a client that sends them operations. */

import type { Host } from '../../../src/host/host';
import type { Message } from '../../../src/host/base/message';
import {
  COURSE_RING,
  type RingSettings,
} from '../../../src/hash-table/ring/placement/ring-settings';
import type { RingVersion } from '../../../src/hash-table/ring/ring-version';
import type { StorageOptions } from '../../../src/hash-table/storage/storage-options';
import type { StoredRecord } from '../../../src/host/stored-record';
import { ReplicatedStore } from '../../../src/hash-table/replicated-store';
import { IDEAL_PEERS } from '../../../src/hash-table/ring/peers';
import type { StoreOptions } from '../../../src/hash-table/store/store-options';
import type { StoreCompletedEvent } from '../../../src/hash-table/messages/store-events';
import type {
  Operation,
  OperationName,
  OperationOptions,
} from '../../../src/hash-table/messages/store-messages';
import { placedVersion } from './placed-ring';
import { FakeWorld } from './fake-world';
import { StoreNode } from './store-node';

export interface StoreSetting {
  readonly nodes: number;
  readonly store?: Partial<StoreOptions>;
  readonly storage?: StorageOptions;
  readonly rules?: Partial<RingSettings>;
  readonly seed?: string;
}

const COURSE: StoreOptions = {
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  operationTimeoutTicks: 20,
  offerRetryTicks: 5,
};

/** A store whose ring and view of live nodes the test controls. */
class ClientStore extends StoreNode {
  readonly store: ReplicatedStore;

  constructor(
    host: Host,
    { store, storage, rules }: StoreSetting,
    private readonly world: StoreClients,
  ) {
    super();
    this.store = new ReplicatedStore(
      host,
      { ...COURSE, ...store },
      {
        ring: () => this.world.ringOf(host.self),
        isUp: (node) => !this.world.down.has(node),
        peers: IDEAL_PEERS,
        storage,
        rules: { ...COURSE_RING, ...rules },
      },
    );
  }

  onCommand(command: Message): void {
    this.store.dispatcher.onOperation(command as Operation);
  }
}

interface SubmitOptions {
  readonly at?: number;
  readonly request?: number;
  readonly client?: number;
  readonly options?: Partial<OperationOptions>;
}

const NO_OPTIONS: OperationOptions = {
  quorum: 0,
  ttlTicks: 0,
  seen: 0,
  version: { timestamp: 0, storageId: 0, counter: 0 },
};

/** A cluster in which node i is at position i/16 of the ring. */
export class StoreClients {
  readonly world: FakeWorld<ClientStore>;
  /** Nodes that the others believe to be down. */
  readonly down = new Set<number>();
  readonly ring: RingVersion;
  /** Per-node overrides of `ring`, for nodes with a different ring version. */
  readonly otherRings = new Map<number, RingVersion>();
  private requests = 0;

  constructor(setting: StoreSetting) {
    const nodes = Array.from({ length: setting.nodes }, (_, i) => i + 1);
    this.ring = StoreClients.ringOf(...nodes);
    const create = (host: Host) => new ClientStore(host, setting, this);
    this.world = new FakeWorld(create, undefined, setting.seed);
    this.world.start(...nodes);
    for (const node of nodes) this.world.reactor(node).store.onRing(this.ring);
    this.world.run(3);
  }

  /** Creates a ring of the given nodes. */
  static ringOf(...nodes: number[]): RingVersion {
    const placed = nodes.map((address) => ({ address, incarnation: 0, position: address * 32 }));
    return placedVersion(1, placed);
  }

  ringOf(node: number): RingVersion {
    return this.otherRings.get(node) ?? this.ring;
  }

  /** The replicas of a key, primary first. */
  homes(key: string, count = 3): number[] {
    return this.ring.preferenceList(key, count).map(({ address }) => address);
  }

  /** Submits an operation to a node and returns its request number. */
  submit(operation: OperationName, key: string, value = '', asking: SubmitOptions = {}): number {
    const { at = 1, request = ++this.requests, client = 1, options } = asking;
    const command: Operation = {
      kind: 'operation',
      client,
      request,
      operation,
      key,
      value,
      ...(options === undefined ? {} : { options: { ...NO_OPTIONS, ...options } }),
    };
    this.world.reactor(at).onCommand(command);
    return request;
  }

  run(ticks: number): this {
    this.world.run(ticks);
    return this;
  }

  /** Submits an operation and runs until it completes. */
  execute(
    operation: OperationName,
    key: string,
    value = '',
    asking: SubmitOptions = {},
  ): StoreCompletedEvent {
    const completed = this.world.host(asking.at ?? 1).events;
    const before = completed.length;
    const request = this.submit(operation, key, value, asking);
    const end = () => {
      const found = completed.slice(before).find((event) => {
        return event.kind === 'completed' && (event as StoreCompletedEvent).request === request;
      });
      return found as StoreCompletedEvent | undefined;
    };
    for (let i = 0; i < 60 && end() === undefined; i++) this.world.step();
    return end()!;
  }

  recorded<T extends { readonly kind: string }>(kind: T['kind']): T[] {
    return [...this.world.hosts.values()].flatMap((host) => host.recorded(kind));
  }

  /** The records for one key on the live nodes, by node. */
  stored(key: string): Map<number, StoredRecord> {
    const found = [...this.world.reactors].flatMap(([node, reactor]) => {
      const { records } = reactor.inspect() as { records: Record<string, StoredRecord> };
      const record = records[key];
      return record === undefined ? [] : [[node, record] as const];
    });
    return new Map(found);
  }

  /** Crashes nodes and marks them as down. */
  crash(...nodes: number[]): this {
    this.world.crash(...nodes);
    for (const node of nodes) this.down.add(node);
    return this;
  }

  /** Restarts nodes and notifies the other nodes. */
  restart(...nodes: number[]): this {
    this.world.start(...nodes).step();
    for (const node of nodes) {
      this.down.delete(node);
      this.world.reactor(node).store.onRing(this.ring);
      for (const [other, reactor] of this.world.reactors) {
        if (other !== node) reactor.store.store.repairs.onUp(node);
      }
    }
    return this;
  }
}
