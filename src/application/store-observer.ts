/**
 * Looks into a node of a transparent store after each of its handlers, and tells the run's sinks what
 * has changed. While a node holds too many keys for that, it takes samples of the cluster instead.
 */

import type { Address } from '../host/base/address';
import type { Look, RecordChange } from '../host/base/look';
import { CustomStoreNode } from '../plugins/running/custom-store-node';
import type { Kernel } from '../simulation/kernel';
import { PlacementComparer } from './placement-comparer';
import type { PluginMonitors } from './plugin-monitors';
import { RecordSnapshot } from './record-snapshot';
import { WriteWatcher } from './write-watcher';

/** A look visits every record of a node, so it follows each handler only up to this many. */
const EXACT_RECORDS_MAX = 250;
/** Samples are one interval apart for each multiple of this many records, which bounds their cost. */
const RECORDS_PER_INTERVAL = 2000;

const BLIND: Look = { changes: [], placements: [], isCurrent: false };

export class StoreObserver {
  /** The records of each running node at its latest look. */
  private readonly seen = new Map<Address, RecordSnapshot>();
  private readonly placed = new Map<string, readonly Address[]>();
  /** The nodes that had too many records at their latest look. */
  private readonly large = new Set<Address>();
  /** The nodes whose store has run since their latest look. */
  private readonly unseen = new Set<Address>();
  /** The tick of the next sample; Infinity if there is nothing new to see. */
  private sampleAt = Infinity;
  private readonly writes = new WriteWatcher();
  private readonly comparer: PlacementComparer;

  /**
   * @param intervalTicks the time between two samples of a cluster with few records
   * @param settleTicks the time in which the nodes must agree on the placement of keys
   */
  constructor(
    private readonly kernel: Kernel,
    private readonly monitors: PluginMonitors,
    private readonly intervalTicks: number,
    settleTicks: number,
  ) {
    this.comparer = new PlacementComparer(
      kernel,
      settleTicks,
      this.storeAt.bind(this),
      (compare) => {
        const comparison = monitors.evaluate('`replicasOf`', compare);
        if (comparison !== undefined) this.report({ comparison });
      },
    );
    kernel.subscribe(this.comparer);
    kernel.subscribe(this.writes);
    monitors.of('store')!.onHandled = this.onHandled.bind(this);
    kernel.beforeStartOrStop = this.beforeStartOrStop.bind(this);
  }

  get isSampleDue(): boolean {
    return this.sampleAt < Infinity;
  }

  /** Looks at the unseen nodes, and places all keys. Only the run may decide when that happens. */
  sample(): void {
    this.sampleAt = Infinity;
    this.monitors.evaluate('`stored` or `replicasOf`', () => {
      const changes = [...this.unseen].flatMap((node) => this.changesOn(node));
      this.publish(changes, this.placed.keys());
    });
  }

  /** Returns undefined unless a running node has its own `replicasOf`. */
  replicasOf(key: string): readonly Address[] | undefined {
    return this.monitors.evaluate('`replicasOf`', () => this.witness()?.ownReplicasOf(key));
  }

  private onHandled(node: Address, handler: string): void {
    const { unseen } = this;
    if (this.large.size + unseen.size === 0) {
      const changes = this.changesOn(node);
      if (changes.length > 0) this.publish(changes);
    } else {
      if (unseen.size === 0) this.kernel.log.publish(BLIND);
      unseen.add(node);
    }
    const store = this.storeAt(node)!;
    const hasNewView = handler === 'onMembershipChange';
    const acknowledged = this.writes.acknowledgedBy(node, store, hasNewView);
    if (acknowledged.length > 0) this.report({ acknowledged });
    // Any handler may move keys, but placing all of them costs too much to follow each.
    const { placesKeys } = store;
    if (placesKeys && hasNewView) this.scheduleSample(0);
    else if ((placesKeys || unseen.size > 0) && !this.isSampleDue) {
      const records = this.seen.values().reduce((sum, { size }) => sum + size, 0);
      this.scheduleSample(Math.ceil((records + 1) / RECORDS_PER_INTERVAL) * this.intervalTicks);
    }
  }

  private scheduleSample(delayTicks: number): void {
    const at = this.kernel.now + delayTicks;
    if (at >= this.sampleAt) return;
    this.sampleAt = at;
    this.kernel.at(at, 'application', () => {
      if (this.sampleAt === at) this.sample();
    });
  }

  private beforeStartOrStop(node: Address): void {
    if (this.isSampleDue) this.sample();
    // A crash can interrupt a handler. What that has stored counts, but it may not have meant a drop.
    const changes = this.monitors.evaluate('`stored`', () => this.changesOn(node));
    const stored = changes.filter(({ isStored }) => isStored);
    if (stored.length > 0) this.publish(stored);
    this.seen.delete(node);
    this.large.delete(node);
  }

  private changesOn(node: Address): RecordChange[] {
    const pairs = this.storeAt(node)?.pairs();
    if (pairs === undefined) return [];
    const before = this.seen.get(node) ?? new RecordSnapshot(node);
    const now = before.next(pairs);
    if (now === before) return [];
    this.seen.set(node, now);
    if (now.size > EXACT_RECORDS_MAX) this.large.add(node);
    else this.large.delete(node);
    return now.changesSince(before);
  }

  /** @param moved the keys to place, besides the new ones */
  private publish(changes: readonly RecordChange[], moved: Iterable<string> = []): void {
    const placements = this.placementsOf(changes, moved);
    for (const [key, replicas] of placements) this.placed.set(key, replicas);
    if (changes.length + placements.length + this.unseen.size === 0) return;
    this.unseen.clear();
    this.kernel.log.publish({ changes, placements, isCurrent: true });
  }

  /** Publishes a look that says nothing new about the records. */
  private report(facts: Pick<Look, 'acknowledged' | 'comparison'>): void {
    this.kernel.log.publish({ ...BLIND, isCurrent: this.unseen.size === 0, ...facts });
  }

  private placementsOf(changes: readonly RecordChange[], moved: Iterable<string>) {
    const keys = new Set(moved);
    for (const { node, key } of changes)
      if (!this.placed.has(key) && this.storeAt(node)!.placesKeys) keys.add(key);
    const witness = keys.size === 0 ? undefined : this.witness();
    if (witness === undefined) return [];
    return [...keys].flatMap((key) => {
      const replicas = witness.ownReplicasOf(key)!;
      return this.placed.get(key)?.join() === replicas.join() ? [] : [[key, replicas] as const];
    });
  }

  /** Of the nodes with their own placement, returns the one whose view is closest to the truth. */
  private witness(): CustomStoreNode | undefined {
    const up = this.kernel.upNodes();
    let best: { store: CustomStoreNode; errors: number } | undefined;
    for (const node of up) {
      const store = this.storeAt(node);
      if (store?.placesKeys !== true) continue;
      const members = store.ringVersion().owners.map(({ address }) => address);
      const right = members.filter((member) => this.kernel.isUp(member)).length;
      const errors = members.length - right + (up.length - right);
      if (errors === 0) return store;
      if (errors < (best?.errors ?? Infinity)) best = { store, errors };
    }
    return best?.store;
  }

  storeAt(node: Address): CustomStoreNode | undefined {
    const reactor = this.kernel.reactorOf(node);
    return reactor instanceof CustomStoreNode ? reactor : undefined;
  }
}
