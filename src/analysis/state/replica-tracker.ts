/**
 * Tracks which nodes hold the last acknowledged value of each key. A node that stores a newer, not
 * yet acknowledged version also counts as holding the value.
 */

import type { Address } from '../../host/base/address';
import type { RingPlan } from '../../hash-table/ring/observed-ring';
import { type MerkleItem, MerkleTree } from '../../hash-table/index/merkle-tree';
import type { TokenRange } from '../../hash-table/ring/placement/token-range';
import { compareVersions, covers, NO_VERSION } from '../../hash-table/data/record';
import type { Version } from '../../host/stored-record';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import { AcknowledgedWrites, joinVersions, type Write } from './acknowledged-writes';
import { ReplicaPlacement } from './replica-placement';
import { isTransparent } from '../../scenario/model/cluster-plugins';
import { ringPlan, type Scenario } from '../../scenario/model/scenario';
import type { Look } from '../../host/base/look';
import { WriteOrder } from './write-order';
import { Hosts } from './hosts';
import { dropsAllKeys, dropsKey, type RecordEvent, storesKey } from './replica-effects';

/** Replication state of one key. Its `point` is its position on the ring. */
export interface KeyReplication extends MerkleItem {
  readonly key: string;
  /** The key's position in the order in which keys were first written. */
  readonly order: number;
  /** The newest acknowledged version, joined with concurrent ones. NO_VERSION before any write. */
  acknowledged: Version;
  /** The newest version whose tombstone some node has purged, or NO_VERSION. */
  purged: Version;
  /** The newest acknowledged delete that left no sibling, or NO_VERSION. */
  emptied: Version;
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
  /** The tick since which the value has had too few copies; undefined if it has enough. */
  underReplicatedSince: number | undefined;
  /** The last tick at which a node stored or dropped the key. */
  changedAt: number;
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
    'proposed',
    'roundEnded',
    'looked',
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
  /**
   * Between two samples of a transparent store, the tick since which its records have been unknown.
   * They are then those of the latest sample. At all other times, it is Infinity.
   */
  unknownSince = Infinity;
  /** The keys that have had a write acknowledged while the records were unknown. */
  readonly unseenWrites = new Set<KeyReplication>();
  readonly hosts = new Hosts();
  readonly up = this.hosts.up;
  private readonly writes = new AcknowledgedWrites();
  /** The first value that a transparent store has shown although no client wrote it. */
  firstForeignValue: { node: Address; key: string; value: string; event: number } | undefined;
  readonly placement: ReplicaPlacement;
  /** Called for each key whose state or replicas an event may have changed. */
  onUpdate: ((copies: KeyReplication) => void) | undefined;
  /** With these indexes, a fault costs only as much as the keys of its nodes. */
  private readonly byPosition = new MerkleTree<KeyReplication>();
  private readonly byHolder = new Map<Address, Holdings>();

  static of(
    scenario: Pick<Scenario, 'cluster' | 'durationTicks'>,
    replicaCount = scenario.cluster.store?.replicas ?? 0,
    required?: number,
  ): ReplicaTracker {
    const order = isTransparent(scenario.cluster) ? new WriteOrder(scenario) : undefined;
    return new ReplicaTracker(replicaCount, ringPlan(scenario.cluster), required, order);
  }

  /**
   * @param replicaCount number of nodes that should hold each key
   * @param plan the token layout and the owners of the ring
   * @param required number of live nodes that must hold a value; by default, its live replicas
   * @param order the versions of a transparent store; the built-in store has them in its events
   */
  constructor(
    replicaCount: number,
    private readonly plan: RingPlan,
    readonly required?: number,
    readonly order?: WriteOrder,
  ) {
    this.placement = new ReplicaPlacement(replicaCount, plan);
  }

  get isCurrent(): boolean {
    return this.unknownSince === Infinity;
  }

  on(event: ViewFor<ReplicaTracker>): void {
    const { kind, node, time } = event;
    const affected = this.keysAffectedBy(event);
    this.hosts.on(event);
    switch (kind) {
      case 'started':
        this.lastRecoveryAt = time;
        this.onLiveNodesChanged(event);
        break;
      case 'crashed':
      case 'stopped':
        this.lastFailureAt = time;
        this.writes.onDown(node);
        this.onLiveNodesChanged(event);
        break;
      case 'looked':
        this.onLook(event.data, event);
        break;
      case 'changed':
        this.order?.onChanged(event);
        this.hasClockFaults ||= event.data.fault === 'clock';
        this.lastRecoveryAt = time;
        break;
      case 'resumed':
        this.lastRecoveryAt = time;
        break;
      case 'removed':
        this.onRemoved(event.data.member);
        break;
      case 'ringChanged':
        // The new ring may assign keys to nodes that do not store them yet.
        this.lastRecoveryAt = time;
        this.placement.onRingChanged(event.data);
        break;
      case 'recovered':
        this.dropKeysOf(node);
        break;
      case 'invoked':
      case 'completed':
      case 'proposed':
      case 'roundEnded': {
        const isOperation = kind === 'invoked' || kind === 'completed';
        const write =
          this.order && isOperation
            ? this.order.acknowledgedBy(event)
            : this.writes.acknowledgedBy(event);
        if (write !== undefined) this.acknowledge(event, event.data.key, write);
        break;
      }
      default:
        if (this.order === undefined) this.onStored(event);
    }
    if (affected !== undefined) for (const copies of affected) this.update(copies, time);
  }

  /**
   * Returns the keys that a start, a failure, a recovery, a ring change or a look may affect, and
   * undefined for any other event. Call it before `on`.
   */
  keysAffectedBy(event: EventView): Iterable<KeyReplication> | undefined {
    const { kind, node } = event;
    // Without keys, the ring need not be built.
    if (this.keys.size === 0) return undefined;
    if (kind === 'looked') {
      const { changes, placements } = event.data;
      const keys = new Set([...changes.map(({ key }) => key), ...placements.map(([key]) => key)]);
      return [...keys].flatMap((key) => this.keys.get(key) ?? []);
    }
    if (kind === 'ringChanged') return this.keysIn(this.placement.rangesMovedBy(event.data), []);
    if (kind === 'recovered') return this.heldBy(node);
    const isLifecycle = kind === 'started' || kind === 'crashed' || kind === 'stopped';
    return isLifecycle ? this.keysOf(node) : undefined;
  }

  /** The keys that a node stores, or should store while it runs. */
  keysOf(node: Address): Iterable<KeyReplication> {
    if (this.placement.isOwn) return [...this.keys.values()];
    return this.keysIn(this.placement.rangesOf(node), this.heldBy(node));
  }

  heldBy(node: Address): readonly KeyReplication[] {
    return this.byHolder.get(node)?.keys() ?? [];
  }

  /** Whether a record with the version `held` is the write `other`, or can outrank it. */
  covers(held: Version, other: Version): boolean {
    return this.order?.canOutrank(held, other) ?? covers(held, other);
  }

  /** Returns the first of the versions that none of the others is below, if there is one. */
  lowestOf(versions: readonly Version[]): Version | undefined {
    if (this.order !== undefined) return this.order.earliestOf(versions);
    return versions.find((version) => versions.every((other) => covers(other, version)));
  }

  /** Whether too few live nodes hold the acknowledged value of a key's state. */
  isUnderReplicated(copies: KeyReplication): boolean {
    if (this.required !== undefined) return this.holders(copies.key, copies).length < this.required;
    let hasLiveReplica = false;
    for (const address of this.placement.replicasOf(copies.key, copies.point)) {
      if (!this.up.has(address)) continue;
      if (!this.holds(copies, address)) return true;
      hasLiveReplica = true;
    }
    return !hasLiveReplica;
  }

  /** The live nodes that hold the key's acknowledged value, in ascending order. */
  holders(key: string, copies = this.keys.get(key)): Address[] {
    return this.nodesStoring(key).filter((node) => !this.lacks(copies, node));
  }

  /** The live replicas that lack the key's acknowledged value, in ascending order. */
  liveReplicasLacking(key: string, copies = this.keys.get(key)): Address[] {
    return this.liveReplicas(key).filter((node) => this.lacks(copies, node));
  }

  /** All replicas, up or down, that lack a version of a key, in ascending order. */
  replicasLacking(key: string, version: Version): Address[] {
    const held = this.keys.get(key)?.held;
    return this.replicasOf(key)
      .filter((node) => !this.covers(held?.get(node) ?? NO_VERSION, version))
      .sort((a, b) => a - b);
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
    return this.up.has(node) && (copies === undefined || !this.holds(copies, node));
  }

  private holds({ held, acknowledged }: KeyReplication, node: Address): boolean {
    const version = held.get(node);
    return version !== undefined && this.covers(version, acknowledged);
  }

  private onRemoved(member: Address): void {
    if (this.plan.owners === undefined && this.up.has(member)) this.hasDiverged = true;
  }

  private onLiveNodesChanged(event: EventView): void {
    this.placement.onLiveNodesChanged(this.up);
    // A look shows what a transparent store has recovered.
    if (this.order !== undefined || dropsAllKeys(event, this.hosts)) this.dropKeysOf(event.node);
  }

  private keysIn(ranges: readonly TokenRange[], others: Iterable<KeyReplication>) {
    const found = new Set(others);
    for (const range of ranges) {
      this.byPosition.visit(range, (keys) => {
        for (const copies of keys) found.add(copies);
        return true;
      });
    }
    return found;
  }

  private onStored(event: RecordEvent): void {
    const { kind, node, time, data } = event;
    if (!storesKey(event) && !dropsKey(event)) return;
    const copies = this.getOrCreate(data.key);
    const holdings = this.holdingsOf(node);
    if (dropsKey(event)) holdings.drop(copies);
    else holdings.store(copies, event.data.version);
    if (kind === 'purged') onPurged(copies, data.version);
    copies.changedAt = time;
    this.update(copies, time);
  }

  private onLook(look: Look, { id: event, time }: EventView): void {
    const order = this.order!;
    const isSample = look.isCurrent && !this.isCurrent;
    this.unknownSince = look.isCurrent ? Infinity : Math.min(time, this.unknownSince);
    this.placement.onLook(look);
    for (const { node, key, isStored, value } of look.changes) {
      const copies = this.getOrCreate(key);
      const tombstone = order.tombstoneVersion(key);
      const version = value === undefined ? tombstone : order.valueVersion(key, value);
      if (version === undefined) this.firstForeignValue ??= { node, key, value: value!, event };
      // A replica has no other reason to drop a tombstone. Between samples, a value can hide the drop.
      const mayHaveDropped = !isStored || isSample;
      if (
        mayHaveDropped &&
        copies.held.get(node) === tombstone &&
        this.replicasOf(key).includes(node)
      )
        copies.purged = order.tombstoneUntil(key, time);
      if (isStored) this.holdingsOf(node).store(copies, version ?? NO_VERSION);
      else this.holdingsOf(node).drop(copies);
      copies.changedAt = time;
    }
    for (const { key } of look.changes) this.update(this.keys.get(key)!, time);
    if (!isSample) return;
    for (const copies of this.unseenWrites) this.update(copies, time);
    this.unseenWrites.clear();
  }

  private holdingsOf(node: Address): Holdings {
    return this.byHolder.getOrInsertComputed(node, () => new Holdings(node));
  }

  private dropKeysOf(node: Address): void {
    for (const { held } of this.heldBy(node)) held.delete(node);
    this.byHolder.delete(node);
  }

  private acknowledge({ id, time }: EventView, key: string, write: Write): void {
    const copies = this.getOrCreate(key);
    const { acknowledged, isWritten, expiresAt } = copies;
    const { version } = write;
    // The end of an operation is better evidence than the end of its round, which comes first.
    if (compareVersions(version, acknowledged) >= 0) copies.writtenBy = id;
    if (!covers(acknowledged, version)) {
      // With vector clocks, earlier values can remain as siblings.
      const mayRemain = isWritten && time < expiresAt && version.vector !== undefined;
      copies.acknowledged = mayRemain ? joinVersions(acknowledged, version) : version;
      copies.isWritten = write.isValue || (mayRemain && hasSiblings(copies.acknowledged));
      if (!mayRemain) copies.expiresAt = write.expiresAt;
      else if (write.isValue) copies.expiresAt = Math.max(expiresAt, write.expiresAt);
    } else if (write.isValue && hasSiblings(acknowledged) && !covers(copies.emptied, version)) {
      // A concurrent write was acknowledged first, and may have kept this value as a sibling.
      copies.expiresAt = Math.max(isWritten ? expiresAt : 0, write.expiresAt);
      copies.isWritten ||= !covers(copies.purged, version);
    }
    if (!write.isValue && !hasSiblings(version) && covers(version, copies.emptied))
      copies.emptied = version;
    if (!this.isCurrent) this.unseenWrites.add(copies);
    copies.changedAt = time;
    this.update(copies, time);
  }

  private getOrCreate(key: string): KeyReplication {
    const known = this.keys.get(key);
    if (known !== undefined) return known;
    const copies: KeyReplication = {
      key,
      order: this.keys.size,
      point: this.plan.space.positionOf(key),
      low: 0,
      high: 0,
      changedAt: 0,
      acknowledged: NO_VERSION,
      purged: NO_VERSION,
      emptied: NO_VERSION,
      isWritten: false,
      writtenBy: 0,
      held: new Map(),
      expiresAt: Infinity,
      underReplicatedSince: undefined,
    };
    this.keys.set(key, copies);
    this.byPosition.add(copies);
    return copies;
  }

  /** Records when the key becomes under-replicated and when it recovers. */
  private update(copies: KeyReplication, time: number): void {
    const isLive = copies.isWritten && time < copies.expiresAt;
    if (isLive && this.isCurrent && this.isUnderReplicated(copies))
      copies.underReplicatedSince ??= time;
    else copies.underReplicatedSince = undefined;
    this.onUpdate?.(copies);
  }
}

/** The keys that one node stores. A list is much cheaper than a set, and is seldom read. */
class Holdings {
  /** Also lists the keys that were dropped since the last reading, and again if they came back. */
  private listed: KeyReplication[] = [];
  private drops = 0;

  constructor(private readonly node: Address) {}

  store(copies: KeyReplication, version: Version): void {
    if (!copies.held.has(this.node)) this.listed.push(copies);
    copies.held.set(this.node, version);
  }

  drop(copies: KeyReplication): void {
    if (copies.held.delete(this.node) && ++this.drops > this.listed.length / 2) this.compact();
  }

  keys(): readonly KeyReplication[] {
    if (this.drops > 0) this.compact();
    return this.listed;
  }

  private compact(): void {
    this.listed = [...new Set(this.listed)].filter(({ held }) => held.has(this.node));
    this.drops = 0;
  }
}

/** After a purge, a key counts as deleted, unless a newer write has been acknowledged. */
function onPurged(copies: KeyReplication, version: Version): void {
  if (compareVersions(version, copies.purged) >= 0) copies.purged = version;
  if (!covers(version, copies.acknowledged)) return;
  copies.acknowledged = version;
  copies.isWritten = false;
}

function hasSiblings({ vector = [] }: Version): boolean {
  return vector.some(({ hasSibling }) => hasSibling);
}
