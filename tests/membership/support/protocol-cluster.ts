/** Complete nodes on the simulator, with a check that no message is mutated after it is sent. */

import type { Address } from '../../../src/host/base/address';
import type { Host } from '../../../src/host/host';
import { nodeEvents, nodeMessages, Node } from '../../../src/node/node';
import { COURSE_RING } from '../../../src/hash-table/ring/placement/ring-settings';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import type { RingSnapshot } from '../../../src/hash-table/ring/ring-version';
import { TokenRing } from '../../../src/hash-table/ring/placement/token-ring';
import type { StoredRecord } from '../../../src/host/stored-record';
import type {
  StoreCompletedEvent,
  StoreEvent,
} from '../../../src/hash-table/messages/store-events';
import type { Operation, OperationName } from '../../../src/hash-table/messages/store-messages';
import { type EventView, eventNamesOf } from '../../../src/host/base/events';
import { ClusterWithViews } from '../../host/support/kernel-cluster';

export interface ClusterOptions {
  readonly seed: string;
  readonly nodes?: number;
  readonly introducers?: readonly Address[];
  readonly loss?: { probability: number; firstTick: number; lastTick: number };
  readonly nodeOrder?: 'arrival' | 'falling';
  readonly diskLatency?: number;
  readonly maxRecords?: number;
  /** Set to false to run membership without a store. */
  readonly store?: boolean;
}

const SPACE = createTokenSpace(COURSE_RING);

interface Inspected {
  readonly ring: RingSnapshot;
  readonly members: readonly { member: Address; state: string; incarnation: number }[];
  readonly store?: {
    readonly records: Readonly<Record<string, StoredRecord>>;
    readonly operations: readonly unknown[];
    readonly unacknowledged: readonly { key: string; owners: Address[] }[];
  };
}

export class Cluster extends ClusterWithViews {
  readonly completed: StoreCompletedEvent[] = [];
  readonly events: { time: number; node: Address; event: StoreEvent | { kind: string } }[] = [];
  private requests = 0;

  constructor(options: ClusterOptions) {
    const introducers = options.introducers ?? [1];
    const membership = {
      protocol: 'heartbeat',
      introducers,
      periodTicks: 1,
      failTicks: 5,
      removeTicks: 20,
      joinRetryTicks: 5,
      fanOut: 'auto' as const,
      incarnations: 'kept' as const,
      heal: true,
    };
    const store = {
      replicas: 3,
      readQuorum: 2,
      writeQuorum: 2,
      operationTimeoutTicks: 20,
      offerRetryTicks: 5,
    };
    const create = (host: Host) =>
      new Node(host, {
        membership,
        store: options.store === false ? undefined : store,
        ring: { settings: COURSE_RING, initial: TokenRing.empty(SPACE) },
      });
    super({
      seed: options.seed,
      nodes: options.nodes ?? 10,
      nodeOrder: options.nodeOrder ?? 'falling',
      reactor: { messages: nodeMessages, events: nodeEvents, create },
      network: options.loss && { loss: options.loss },
      disk: {
        latencyTicks: options.diskLatency ?? 0,
        maxRecords: options.maxRecords ?? 100_000,
      },
    });
    this.simulation.subscribe({
      kinds: eventNamesOf(nodeEvents),
      on: (event) => {
        this.note(event);
      },
    });
  }

  get fingerprint(): string {
    return this.simulation.log.fingerprint.toString();
  }

  /** Submits an operation to a coordinator and returns its request number. */
  operate(at: Address, operation: OperationName, key: string, value = ''): number {
    const request = ++this.requests;
    const command: Operation = { kind: 'operation', client: 1, request, operation, key, value };
    this.simulation.command(at, command);
    return request;
  }

  /** Returns an operation's result, or undefined while it is in flight. */
  outcome(request: number): StoreCompletedEvent | undefined {
    return this.completed.find((event) => event.request === request);
  }

  inspect(node: Address): Inspected {
    return this.simulation.inspect(node) as Inspected;
  }

  view(node: Address): Address[] {
    const { members } = this.inspect(node);
    const inView = members.filter(({ state }) => state !== 'removed');
    return inView.map(({ member }) => member).sort((a, b) => a - b);
  }

  /** The records on the live nodes, by key and node. */
  allStored(): Map<string, Map<Address, StoredRecord>> {
    const found = new Map<string, Map<Address, StoredRecord>>();
    for (const node of this.simulation.upNodes()) {
      for (const [key, record] of Object.entries(this.inspect(node).store?.records ?? {})) {
        found.set(key, (found.get(key) ?? new Map<Address, StoredRecord>()).set(node, record));
      }
    }
    return found;
  }

  /** The records for one key on the live nodes, by node. */
  stored(key: string): Map<Address, StoredRecord> {
    return this.allStored().get(key) ?? new Map<Address, StoredRecord>();
  }

  /** The replicas of a key as a node sees the ring, primary first. */
  owners(key: string, seenBy: Address): Address[] {
    const { ring } = this.inspect(seenBy);
    return TokenRing.of(SPACE, ring.owners)
      .preferenceList(key, 3)
      .map(({ address }) => address);
  }

  private note({ time, node, data }: EventView): void {
    const event = data as StoreEvent;
    this.events.push({ time, node, event });
    if (event.kind === 'completed') this.completed.push(event);
  }
}
