/**
 * Tracks what stabilization owes. Once all replicas of a key have held a write, each of its live
 * replicas is owed that write, or one that can outrank it. A purge ends the debt, and so does a fault
 * that takes down or wipes the last live holder. A holder that drops the key by itself does not,
 * unless it may still rely on copies that faults have destroyed.
 */

import type { Address } from '../../host/base/address';
import { type EventSink, hasKind, type ViewFor } from '../../host/base/events';
import type { Look } from '../../host/base/look';
import type { Version } from '../../host/stored-record';
import { NO_VERSION } from '../../hash-table/data/record';
import type { Scenario } from '../../scenario/model/scenario';
import { typicalLinkTicks } from '../../simulation/network/delay';
import { earlyExpiryTicks } from './early-expiry';
import { Keepers } from './keepers';
import { type KeyReplication, ReplicaTracker } from './replica-tracker';
import { UnknownLosses } from './unknown-losses';
import { VIEW_CHANGES } from './views';

/** A write that all replicas of its key have held. */
export interface OwedWrite {
  readonly version: Version;
  /** When the replicas were found to hold it, the ID of the event before that, and who they were. */
  readonly time: number;
  readonly event: number;
  readonly replicas: readonly Address[];
  /** Undefined in the built-in store, whose versions make every holder certain. */
  readonly keepers: Keepers | undefined;
}

/** The events by which a node can lose its records, or take them out of reach. */
const LOSSES = ['started', 'crashed', 'stopped', 'recovered'] as const;

export class OwedCopies implements EventSink {
  readonly kinds;
  readonly copies: ReplicaTracker;
  readonly writes = new Map<string, OwedWrite>();
  /** The keys that the latest event has changed. */
  changed: KeyReplication[] = [];
  private readonly losses = new UnknownLosses();
  /** The keys that each node has begun to delete from its disk. */
  private readonly removals = new Map<Address, Set<string>>();
  /** For each key, when a fault last took down or wiped one of its holders. */
  private readonly lossTimes = new Map<string, number>();
  /** For each key that has had a TTL, the first tick at which a value may have expired. */
  private readonly expiries = new Map<string, number>();

  constructor(private readonly scenario: Scenario) {
    this.copies = ReplicaTracker.of(scenario);
    this.copies.onUpdate = (state) => this.changed.push(state);
    const views = this.copies.order === undefined ? [] : VIEW_CHANGES;
    this.kinds = [...new Set([...this.copies.kinds, ...views, 'removing' as const])];
  }

  on(event: ViewFor<OwedCopies>): void {
    const { copies, writes } = this;
    const isLoss = hasKind(event, LOSSES);
    const held = isLoss ? copies.heldBy(event.node).filter((each) => this.isHeld(each)) : [];
    const unseenSince = Math.min(event.time, copies.unknownSince);
    if (this.changed.length > 0) this.changed = [];
    this.noteRemovals(event);
    if (hasKind(event, copies.kinds)) copies.on(event);
    if (copies.order !== undefined) {
      this.losses.on(event);
      this.losses.add(event.node, event.time, held);
      for (const { key } of this.changed) writes.get(key)?.keepers!.update();
    }
    for (const state of held) {
      this.lossTimes.set(state.key, event.time);
      if (!this.isKept(state)) writes.delete(state.key);
    }
    if (event.kind === 'removing' || event.kind === 'handedOff')
      this.onHandOff(event.data.key, event.time);
    else if (event.kind === 'looked') this.onDrops(event.data, unseenSince);
    else if (event.kind === 'invoked') this.noteTtl(event.data.key, event.time, event.data.options);
    for (const state of this.changed) {
      const owed = writes.get(state.key);
      if (owed && copies.covers(state.purged, owed.version)) writes.delete(state.key);
      // The next sample reports the key again.
      if (copies.isCurrent) this.raise(state, event.time, event.id);
    }
  }

  /** Returns the live replicas that lack what they are owed of a key, in ascending order. */
  lacking(key: string, now: number): Address[] {
    const { copies } = this;
    const owed = this.writes.get(key);
    if (owed === undefined || now >= (this.expiries.get(key) ?? Infinity)) return [];
    const { held } = copies.keys.get(key)!;
    // A store that has no tombstones applies a delete by dropping the key.
    const missing = copies.order?.tombstoneVersion(key) ?? NO_VERSION;
    return copies
      .liveReplicas(key)
      .filter((node) => !copies.covers(held.get(node) ?? missing, owed.version));
  }

  /** Returns the live nodes that hold what is owed of a key, in ascending order. */
  holders(key: string): Address[] {
    const { copies } = this;
    const owed = this.writes.get(key);
    if (owed === undefined) return [];
    const { held } = copies.keys.get(key)!;
    return copies.nodesStoring(key).filter((node) => copies.covers(held.get(node)!, owed.version));
  }

  private isHeld({ key }: KeyReplication): boolean {
    return this.holders(key).length > 0;
  }

  /** A node cannot take back a removal that it began while another node still had the key. */
  private isKept({ key }: KeyReplication): boolean {
    const keepers = this.writes.get(key)?.keepers;
    if (keepers !== undefined) return keepers.nodes.size > 0;
    return this.holders(key).some((node) => !this.isRemoving(node, key));
  }

  /** @param since the first tick at which a node of a transparent store can have made the drops */
  private onDrops({ changes }: Look, since: number): void {
    // Its confirmations and its disk take time, so a node may have decided before it knew.
    const decidedAt = since - this.scenario.cluster.store!.operationTimeoutTicks;
    for (const { node, key, isStored } of changes) {
      const owed = isStored ? undefined : this.writes.get(key);
      if (owed?.keepers!.nodes.size !== 0) continue;
      if (this.losses.count(key, node, decidedAt) >= owed.replicas.length) this.writes.delete(key);
    }
  }

  /** A node's confirmation that it holds a key may arrive after that node has crashed. */
  private onHandOff(key: string, time: number): void {
    const sinceLoss = time - (this.lossTimes.get(key) ?? -Infinity);
    if (sinceLoss > typicalLinkTicks(this.scenario.network)) return;
    if (!this.isKept(this.copies.keys.get(key)!)) this.writes.delete(key);
  }

  private isRemoving(node: Address, key: string): boolean {
    return this.removals.get(node)?.has(key) === true;
  }

  private noteRemovals(event: ViewFor<OwedCopies>): void {
    const { removals } = this;
    const { node } = event;
    if (event.kind === 'removing')
      removals.getOrInsertComputed(node, () => new Set()).add(event.data.key);
    else if (event.kind === 'handedOff' || event.kind === 'purged')
      removals.get(node)?.delete(event.data.key);
    else if (event.kind === 'crashed' || event.kind === 'stopped') removals.delete(node);
  }

  private noteTtl(key: string, time: number, options?: { readonly ttlTicks: number }): void {
    if (!options?.ttlTicks) return;
    const expiry = time + options.ttlTicks - earlyExpiryTicks(this.scenario);
    this.expiries.set(key, Math.min(expiry, this.expiries.get(key) ?? Infinity));
  }

  /** Raises the debt to the lowest version that the key's replicas hold, if all of them hold one. */
  private raise(state: KeyReplication, time: number, event: number): void {
    const { copies } = this;
    const { key, held, purged } = state;
    // Nothing copies a write that a pending replica misses after it has streamed the key.
    const pending = copies.placement.pendingOf(key);
    const current = copies.replicasOf(key);
    const replicas = pending.length === 0 ? current : [...current, ...pending];
    const keeps = (node: Address) =>
      copies.up.has(node) && held.has(node) && !this.isRemoving(node, key);
    if (replicas.length === 0 || !replicas.every(keeps)) return;
    const before = this.writes.get(key)?.version ?? NO_VERSION;
    const tombstone = copies.order?.tombstoneVersion(key);
    const versions = replicas.map((node) => {
      const version = held.get(node)!;
      return version === tombstone
        ? (copies.order!.firstDeleteAfter(key, before) ?? before)
        : version;
    });
    const version = copies.lowestOf(versions);
    if (version === undefined || version === before) return;
    // With vector clocks, a concurrent write does not settle the debt.
    if (copies.lowestOf([version, before]) !== before) return;
    // A tombstone can return to a node that has purged it, but is then purged again.
    if (copies.covers(purged, version)) return;
    const keepers = copies.order && new Keepers(copies.order, state, version, replicas);
    this.writes.set(key, { version, time, event, replicas, keepers });
  }
}
