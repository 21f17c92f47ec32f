/**
 * Computes which nodes should hold each key. Uses the operator-managed ring if there is one, and
 * otherwise a ring of all live nodes, regardless of membership views.
 */

import type { Address } from '../../host/base/address';
import type { Look } from '../../host/base/look';
import { ObservedRing, type RingPlan } from '../../hash-table/ring/observed-ring';
import type { RingChangedEvent } from '../../hash-table/ring/consensus/ring-events';
import { RingVersion } from '../../hash-table/ring/ring-version';
import type { TokenRange } from '../../hash-table/ring/placement/token-range';
import { changedRanges, type Owner } from '../../hash-table/ring/placement/token-ring';

const NONE_PENDING: (key: string) => readonly Address[] = () => [];

export class ReplicaPlacement {
  readonly ring: ObservedRing;
  /** Lists the pending replicas of a key in the newest ring version. */
  pendingOf = NONE_PENDING;
  /** A ring returns the same list for all keys between two tokens. */
  private readonly addresses = new WeakMap<readonly Owner[], readonly Address[]>();

  /** The replicas of the keys that a transparent store has placed itself. */
  private readonly own = new Map<string, readonly Address[]>();

  /** @param count the replication factor; if the ring has fewer nodes, every node is a replica */
  constructor(
    private readonly count: number,
    private readonly plan: RingPlan,
  ) {
    this.ring = new ObservedRing(plan);
  }

  /**
   * Updates the placement for a new set of live nodes. Call it whenever a node starts or goes down.
   */
  onLiveNodesChanged(up: Iterable<Address>): void {
    this.ring.onUp(up);
  }

  /** Updates the placement when a node adopts a new version of the operator-managed ring. */
  onRingChanged(event: RingChangedEvent): void {
    if (!this.ring.onRingChanged(event)) return;
    this.pendingOf = this.ring.isMoving ? this.pendingIn(event) : NONE_PENDING;
  }

  /** Whether a transparent store places its keys itself, so that ranges of the ring mean nothing. */
  get isOwn(): boolean {
    return this.own.size > 0;
  }

  knows(key: string): boolean {
    return !this.isOwn || this.own.has(key);
  }

  onLook({ placements }: Look): void {
    for (const [key, replicas] of placements) this.own.set(key, replicas);
  }

  /** The key's replicas, primary first. Unless the ring has only the live nodes, some may be down. */
  replicasOf(key: string, position = this.plan.space.positionOf(key)): readonly Address[] {
    const own = this.isOwn ? this.own.get(key) : undefined;
    if (own !== undefined) return own;
    const owners = this.ring.current.preferenceListAt(position, this.count);
    return this.addresses.getOrInsertComputed(owners, () => owners.map(({ address }) => address));
  }

  /** The positions that a node replicates while it runs. */
  rangesOf(node: Address): readonly TokenRange[] {
    return this.ring.afterStart(node).rangesOf(node, this.count);
  }

  /** Returns a function that lists the pending replicas of a key in a new ring version. */
  pendingIn(event: RingChangedEvent): (key: string) => Address[] {
    const { ring, count } = this;
    const version = new RingVersion(
      event.epoch,
      ring.afterChange(event),
      ring.afterMovement(event),
    );
    return (key) => version.pendingList(key, count).map(({ address }) => address);
  }

  /** The positions that a ring version will give other replicas. */
  rangesMovedBy(event: RingChangedEvent): readonly TokenRange[] {
    return changedRanges(this.ring.current, this.ring.afterChange(event), this.count);
  }
}
