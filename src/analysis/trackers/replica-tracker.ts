/**
 * Tracks which nodes hold the last acknowledged value of each key. A node that stores a newer, not
 * yet acknowledged version also counts as holding the value.
 */

import type { Address } from '../../host/base/address';
import type { RingPlan } from '../../hash-table/ring/observed-ring';
import type { RingChangedEvent } from '../../hash-table/ring/consensus/ring-events';
import type { StorageEvent } from '../../hash-table/storage/storage-events';
import { compareVersions, NO_VERSION } from '../../hash-table/data/record';
import type { Version } from '../../host/stored-record';
import type {
  StoreCompletedEvent,
  StoreInvokedEvent,
  StoreServedEvent,
  StoreEvent,
} from '../../hash-table/messages/store-events';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import { ReplicaPlacement } from './replica-placement';
import { decodeChange } from '../../history/change';

/** Replication state of one key. */
export interface KeyReplication {
  /** The newest acknowledged version, or NO_VERSION before the first write. */
  acknowledged: Version;
  /**
   * Whether the newest acknowledged write stored a value. False if it was a delete, or if there is
   * none yet.
   */
  isWritten: boolean;
  /** ID of the event that acknowledged the newest write. */
  writtenBy: number;
  /** The tick at which the value expires, assuming correct clocks. */
  expiresAt: number;
  /** The newest version stored on each node, including nodes that are down. */
  readonly held: Map<Address, Version>;
  /** The tick since which a live replica has lacked the value; undefined if none lacks it. */
  underReplicatedSince: number | undefined;
  /** The last tick at which a node stored or dropped the key. */
  changedAt: number;
  /**
   * The longest time for which the key was under-replicated, in ticks, excluding any ongoing
   * period.
   */
  longestUnderReplication: number;
}

export class ReplicaTracker implements EventSink {
  readonly kinds = [
    'started',
    'crashed',
    'stopped',
    'resumed',
    'changed',
    'removed',
    'served',
    'completed',
    'copied',
    'handedOff',
    'purged',
    'ringChanged',
    'recovered',
    'recalled',
    'invoked',
  ] as const;
  readonly keys = new Map<string, KeyReplication>();
  /**
   * The last tick at which a node started or resumed, or a fault or ring change took effect. Repair
   * time is measured from this tick.
   */
  lastRecoveryAt = 0;
  /** The last tick at which a node went down, which can assign its keys to new replicas. */
  lastFailureAt = 0;
  /**
   * Whether nodes may have disagreed about the ring. This happens if each node derives the ring
   * from its membership view and some node removes a live member.
   */
  hasDiverged = false;
  /** True once a fault has changed the clock of any node. */
  hasClockFaults = false;
  private readonly up = new Set<Address>();
  /** TTLs of in-flight writes, by coordinator and then by client and request number. */
  private readonly ttls = new Map<Address, Map<string, number>>();
  /** The storage ID that each node last started with. */
  private readonly storages = new Map<Address, number>();
  private readonly placement: ReplicaPlacement;

  /**
   * @param replicaCount number of nodes that should hold each key
   * @param plan the token layout and the owners of the ring
   */
  constructor(
    replicaCount: number,
    private readonly plan: RingPlan,
  ) {
    this.placement = new ReplicaPlacement(replicaCount, plan);
  }

  on(event: ViewFor<ReplicaTracker>): void {
    const { kind, node, time } = event;
    switch (kind) {
      case 'started':
        this.onStart(event);
        break;
      case 'crashed':
      case 'stopped':
        this.up.delete(node);
        this.lastFailureAt = time;
        this.ttls.delete(node);
        this.onLiveNodesChanged(time);
        break;
      case 'changed':
        this.hasClockFaults ||= decodeChange(event).kind === 'clock';
        this.lastRecoveryAt = time;
        break;
      case 'resumed':
        this.lastRecoveryAt = time;
        break;
      case 'removed':
        this.onRemoved(event.data.member);
        break;
      case 'ringChanged':
        this.onRingChanged(event.data, time);
        break;
      default:
        this.onStored(event, event.data);
    }
  }

  get liveCount(): number {
    return this.up.size;
  }

  /** The live nodes that hold the key's acknowledged value, in ascending order. */
  holders(key: string): Address[] {
    const copies = this.keys.get(key);
    if (copies === undefined) return [];
    return [...this.up].filter((node) => holds(copies, node)).sort((a, b) => a - b);
  }

  /** The live replicas that lack the key's acknowledged value, in ascending order. */
  liveReplicasLacking(key: string): Address[] {
    const copies = this.keys.get(key);
    const liveReplicasLacking = this.placement
      .replicasOf(key)
      .filter((node) => this.lacks(copies, node));
    return liveReplicasLacking.sort((a, b) => a - b);
  }

  /** All replicas, up or down, that lack the key's acknowledged value, in ascending order. */
  replicasLacking(key: string): Address[] {
    const copies = this.keys.get(key);
    const replicasLacking = this.placement
      .replicasOf(key)
      .filter((node) => copies === undefined || !holds(copies, node));
    return replicasLacking.sort((a, b) => a - b);
  }

  /** The key's replicas, primary first. */
  replicasOf(key: string): readonly Address[] {
    return this.placement.replicasOf(key);
  }

  /** The key's live replicas, in ascending order. */
  liveReplicas(key: string): Address[] {
    const placement = this.placement.replicasOf(key).filter((node) => this.up.has(node));
    return placement.sort((a, b) => a - b);
  }

  /** The live nodes that store any version of the key, in ascending order. */
  nodesStoring(key: string): Address[] {
    const nodes = this.keys.get(key)?.held.keys() ?? [];
    return [...nodes].filter((node) => this.up.has(node)).sort((a, b) => a - b);
  }

  private lacks(copies: KeyReplication | undefined, node: Address): boolean {
    return this.up.has(node) && (copies === undefined || !holds(copies, node));
  }

  private onRemoved(member: Address): void {
    if (this.plan.owners === undefined && this.up.has(member)) this.hasDiverged = true;
  }

  private onStart({ node, time, storageId: storage }: EventView<'started'>): void {
    // If the storage ID changed, the node started with an empty disk and no longer holds any keys.
    if (this.storages.get(node) !== storage) {
      for (const { held } of this.keys.values()) held.delete(node);
    }
    this.storages.set(node, storage);
    this.lastRecoveryAt = time;
    this.up.add(node);
    this.onLiveNodesChanged(time);
  }

  private onRingChanged(payload: RingChangedEvent, time: number): void {
    // Restart the repair timer, because the new ring may assign keys to nodes that do not store
    // them yet.
    this.lastRecoveryAt = time;
    this.placement.onRingChanged(payload);
    for (const [key, copies] of this.keys) this.updateReplication(key, copies, time);
  }

  private onLiveNodesChanged(time: number): void {
    this.placement.onLiveNodesChanged(this.up);
    for (const [key, copies] of this.keys) this.updateReplication(key, copies, time);
  }

  private onStored({ id, node, time }: EventView, payload: StoreEvent | StorageEvent): void {
    switch (payload.kind) {
      case 'served':
        if (!isSuccessfulWrite(payload)) return;
        this.getOrCreate(payload.key).held.set(node, payload.version);
        break;
      case 'copied':
      case 'recalled':
        this.getOrCreate(payload.key).held.set(node, payload.version);
        break;
      case 'handedOff':
        this.getOrCreate(payload.key).held.delete(node);
        break;
      case 'purged':
        this.onPurged(node, payload.key, payload.version);
        break;
      case 'invoked':
        this.onInvoked(node, payload);
        return;
      case 'recovered':
        this.onRecovered(node, time);
        return;
      case 'completed': {
        const ttlTicks = this.takeTtl(node, payload);
        if (!isSuccessfulWrite(payload)) return;
        this.acknowledge(id, payload, ttlTicks);
        break;
      }
      default:
        return;
    }
    const copies = this.getOrCreate(payload.key);
    copies.changedAt = time;
    this.updateReplication(payload.key, copies, time);
  }

  /**
   * Resets this tracker's record of which keys a node holds when the node begins WAL replay. Each
   * key is recorded again as the replay restores it.
   */
  private onRecovered(node: Address, time: number): void {
    for (const [key, copies] of this.keys) {
      if (copies.held.delete(node)) this.updateReplication(key, copies, time);
    }
  }

  /**
   * Records that a node purged a key's tombstone. The key counts as deleted from now on, unless a
   * newer write has been acknowledged.
   */
  private onPurged(node: Address, key: string, version: Version): void {
    const copies = this.getOrCreate(key);
    copies.held.delete(node);
    if (compareVersions(version, copies.acknowledged) < 0) return;
    copies.acknowledged = version;
    copies.isWritten = false;
  }

  private onInvoked(node: Address, { client, request, options }: StoreInvokedEvent): void {
    if (options === undefined || options.ttlTicks === 0) return;
    const ttls = this.ttls.get(node) ?? new Map<string, number>();
    this.ttls.set(node, ttls.set(`${client} ${request}`, options.ttlTicks));
  }

  /** Removes and returns the TTL of a completed write, or Infinity if it has none. */
  private takeTtl(node: Address, { client, request }: StoreCompletedEvent): number {
    const ttls = this.ttls.get(node);
    if (ttls === undefined) return Infinity;
    const id = `${client} ${request}`;
    const ttlTicks = ttls.get(id);
    ttls.delete(id);
    return ttlTicks ?? Infinity;
  }

  private acknowledge(event: number, payload: StoreCompletedEvent, ttlTicks: number): void {
    const { key, operation, version } = payload;
    const copies = this.getOrCreate(key);
    if (compareVersions(version, copies.acknowledged) <= 0) return;
    copies.acknowledged = version;
    copies.isWritten = operation !== 'delete';
    copies.writtenBy = event;
    copies.expiresAt = version.timestamp + ttlTicks;
  }

  private getOrCreate(key: string): KeyReplication {
    const known = this.keys.get(key);
    if (known !== undefined) return known;
    const copies: KeyReplication = {
      changedAt: 0,
      acknowledged: NO_VERSION,
      isWritten: false,
      writtenBy: 0,
      held: new Map(),
      expiresAt: Infinity,
      underReplicatedSince: undefined,
      longestUnderReplication: 0,
    };
    this.keys.set(key, copies);
    return copies;
  }

  /** Records when the key becomes under-replicated and when it recovers. */
  private updateReplication(key: string, copies: KeyReplication, time: number): void {
    const isLive = copies.isWritten && time < copies.expiresAt;
    const isUnderReplicated =
      isLive && this.placement.replicasOf(key).some((node) => this.lacks(copies, node));
    if (isUnderReplicated) copies.underReplicatedSince ??= time;
    else if (copies.underReplicatedSince !== undefined) {
      copies.longestUnderReplication = Math.max(
        copies.longestUnderReplication,
        time - copies.underReplicatedSince,
      );
      copies.underReplicatedSince = undefined;
    }
  }
}

function isSuccessfulWrite({
  operation,
  outcome,
}: StoreServedEvent | StoreCompletedEvent): boolean {
  return operation !== 'read' && outcome === 'ok';
}

function holds({ held, acknowledged }: KeyReplication, node: Address): boolean {
  const version = held.get(node);
  return version !== undefined && compareVersions(version, acknowledged) >= 0;
}
