/**
 * Stores the workload's keys on their replicas as soon as the cluster has formed. The records go
 * through each replica's storage engine, but not through the network. The history shows one put for
 * each key, so the checks treat its value like that of any other write. A replica that is down or
 * full misses its keys.
 *
 * With `preload: true`, the clients wait for all of this. By default they wait only while records
 * are being written, and a key that was used before the cluster formed is left alone.
 */

import { recordFrom } from '../../hash-table/conflicts/vector-clocks';
import { NO_VERSION, versionAt } from '../../hash-table/data/record';
import type { StoreEvent } from '../../hash-table/messages/store-events';
import type { RingVersion } from '../../hash-table/ring/ring-version';
import { FIRST_PRELOAD_REQUEST, isPreload } from '../../hash-table/messages/request-numbers';
import type { Address } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { StoredRecord } from '../../host/stored-record';
import type { Node } from '../../node/node';
import { type Scenario, startingNodes, startTick } from '../../scenario/model/scenario';
import { type ClientsOptions, COORDINATOR } from '../../scenario/sections/clients';
import type { Kernel } from '../../simulation/kernel';
import { builtInNodeAt } from '../built-in-node';
import type { Deployment } from '../simulated-server/deployment';
import { murmur3 } from '../../host/base/murmur3';
import { ValuePadder } from './values';

/** Limits the writes in flight on a fast disk. Batches do not wait for each other. */
const BATCH_KEYS = 128;
/** Large replicas keep their keys in a `HashTrie`, which has this many leaves on its second level. */
const TRIE_LEAVES = 256;

interface Put {
  readonly request: number;
  readonly key: string;
  readonly record: StoredRecord;
  copies: number;
}

/** One replica's part of a batch. */
interface Share {
  readonly address: Address;
  readonly node: Node;
  readonly puts: Put[];
  readonly stored: Put[];
  ended: number;
}

export class Preloader {
  /** The actions that wait for the last batch to end; undefined once it has. */
  private waiting: (() => void)[] | undefined = [];
  private batchesLeft: number;
  private readonly padder: ValuePadder;
  /** The numbers of the keys, in the order of loading. */
  private readonly order: readonly number[];
  /** The keys that another writer reached first. They keep its value. */
  private readonly taken = new Set<string>();
  private readonly isRequired: boolean;
  private isWriting = false;

  constructor(
    private readonly kernel: Kernel,
    private readonly scenario: Scenario,
    private readonly deployment: Deployment | undefined,
    clients: ClientsOptions,
  ) {
    const { count } = clients.keys;
    this.padder = new ValuePadder(clients, kernel.random);
    this.batchesLeft = Math.ceil(count / BATCH_KEYS);
    this.order = loadOrder(count);
    const on = ({ kind, data }: EventView<'served' | 'promised' | 'hinted'>) => {
      const isWrite = kind !== 'served' || (data.operation !== 'read' && data.outcome === 'ok');
      if (isWrite && this.waiting) this.taken.add(data.key);
    };
    kernel.subscribe({ kinds: ['served', 'promised', 'hinted'], on });
    this.isRequired = clients.keys.preload === true;
    const onRequest = ({ data }: EventView<'asked' | 'invoked'>) => {
      if (this.waiting && !isPreload(data)) this.taken.add(data.key);
    };
    if (!this.isRequired) kernel.subscribe({ kinds: ['asked', 'invoked'], on: onRequest });
    const lastStart = startTick(scenario, startingNodes(scenario.cluster).at(-1) ?? 1);
    kernel.at(lastStart, 'application', this.loadFrom.bind(this, 0));
  }

  /** Performs an action of a client, once it need not wait for the preload. */
  whenReady(action: () => void): void {
    if (this.waiting && (this.isRequired || this.isWriting)) this.waiting.push(action);
    else action();
  }

  /** Whether a client can use a key without creating it. */
  hasLoaded(key: string): boolean {
    return this.isRequired || (!this.waiting && !this.taken.has(key));
  }

  /** Begins the batch that starts at an index of `order`. */
  private loadFrom(first: number): void {
    const { kernel, scenario } = this;
    const ring = this.agreedRing();
    if (ring === undefined) {
      kernel.at(kernel.now + 1, 'application', this.loadFrom.bind(this, first));
      return;
    }
    this.isWriting = true;
    const { replicas, writeQuorum, startsSmall, clock } = scenario.cluster.store!;
    const shares = new Map<Address, Share>();
    for (const address of kernel.upNodes())
      shares.set(address, { address, node: this.nodeAt(address)!, puts: [], stored: [], ended: 0 });
    const puts: Put[] = [];
    const next = first + BATCH_KEYS;
    for (const number of this.order.slice(first, next)) {
      const key = `k${number}`;
      const request = FIRST_PRELOAD_REQUEST + number;
      if (this.taken.has(key)) continue;
      const value = this.padder.preloaded(number);
      const put = { request, key, record: recordOf(number, value, clock === 'vector'), copies: 0 };
      puts.push(put);
      this.record({ kind: 'invoked', client: 0, request, operation: 'put', key, value });
      for (const { address } of ring.preferenceList(key, replicas))
        shares.get(address)?.puts.push(put);
    }
    for (const share of shares.values()) submit(share);
    const quorum = startsSmall === true ? Math.min(writeQuorum, ring.owners.length) : writeQuorum;
    kernel.at(kernel.now, 'application', this.finish.bind(this, puts, shares, quorum));
    if (next < this.order.length)
      kernel.at(kernel.now, 'application', this.loadFrom.bind(this, next));
  }

  /** Acknowledges a batch once each replica has ended its writes or has gone down. */
  private finish(puts: readonly Put[], shares: Map<Address, Share>, quorum: number): void {
    const { kernel } = this;
    const running = [...shares.values()].filter((each) => this.nodeAt(each.address) === each.node);
    if (running.some((share) => share.ended < share.puts.length)) {
      kernel.at(kernel.now + 1, 'application', this.finish.bind(this, puts, shares, quorum));
      return;
    }
    for (const { stored } of running) for (const put of stored) put.copies++;
    for (const { request, key, record, copies } of puts)
      this.record({
        kind: 'completed',
        client: 0,
        request,
        operation: 'put',
        key,
        value: record.value,
        outcome: copies < quorum ? 'unknown' : 'ok',
        reason: copies < quorum ? 'no quorum' : '',
        version: record.version,
      });
    if (--this.batchesLeft > 0) return;
    const waiting = this.waiting!;
    this.waiting = undefined;
    for (const action of waiting) action();
  }

  /** Returns the ring if every running node is ready for writes and uses it, and no range moves. */
  private agreedRing(): RingVersion | undefined {
    const { kernel } = this;
    let agreed: RingVersion | undefined;
    for (const address of kernel.upNodes()) {
      const node = this.nodeAt(address);
      if (node?.store!.store.recovery.acceptsCopies !== true || kernel.isPaused(address)) return;
      const ring = node.ringVersion();
      agreed ??= ring;
      if (ring.owners.length === 0 || ring.next || ring.checksum !== agreed.checksum) return;
    }
    return agreed;
  }

  private nodeAt(address: Address): Node | undefined {
    return builtInNodeAt(this.kernel, this.deployment, address);
  }

  private record(event: StoreEvent): void {
    this.kernel.record(COORDINATOR, event);
  }
}

/** Fills one leaf of a trie at a time, which then stays in the CPU's cache. */
function loadOrder(count: number): number[] {
  const leaves = Array.from({ length: count > BATCH_KEYS ? TRIE_LEAVES : 1 }, (): number[] => []);
  for (let number = 1; number <= count; number++)
    leaves[murmur3(`k${number}`) % leaves.length]!.push(number);
  return leaves.flat();
}

/** Writes from a timer of the node, because storage may abort the handler that calls it. */
function submit(share: Share): void {
  const { context, replica } = share.node.store!;
  context.after(0, () => {
    for (const put of share.puts)
      replica.preload(put.key, put.record, (isStored) => {
        share.ended++;
        if (isStored) share.stored.push(put);
      });
  });
}

/** Its version is older than that of any other write, whatever the clocks do. */
function recordOf(number: number, value: string, hasSiblings: boolean): StoredRecord {
  const stamp = versionAt(NO_VERSION, NO_VERSION.storageId, number);
  if (!hasSiblings) return { version: stamp, deleted: false, value, expiresAt: undefined };
  const dot = { actor: 0, counter: 1 };
  return recordFrom({
    stamp,
    vector: [{ ...dot, usedAt: 0, hasSibling: true }],
    siblings: [{ ...dot, stamp, isRetry: false, value, expiresAt: undefined }],
    receipts: [],
  });
}
