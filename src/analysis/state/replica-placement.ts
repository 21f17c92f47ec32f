/**
 * Computes which nodes should hold each key. Uses the operator-managed ring if there is one, and
 * otherwise a ring of all live nodes, regardless of membership views.
 */

import type { Address } from '../../host/base/address';
import { ObservedRing, type RingPlan } from '../../hash-table/ring/observed-ring';
import type { RingChangedEvent } from '../../hash-table/ring/consensus/ring-events';

export class ReplicaPlacement {
  readonly ring: ObservedRing;
  private readonly cache = new Map<string, readonly Address[]>();

  /** @param count the replication factor; if the ring has fewer nodes, every node is a replica */
  constructor(
    private readonly count: number,
    plan: RingPlan,
  ) {
    this.ring = new ObservedRing(plan);
  }

  /**
   * Updates the placement for a new set of live nodes. Call it whenever a node starts or goes down.
   */
  onLiveNodesChanged(up: Iterable<Address>): void {
    if (this.ring.onUp(up)) this.cache.clear();
  }

  /** Updates the placement when a node adopts a new version of the operator-managed ring. */
  onRingChanged(event: RingChangedEvent): void {
    if (this.ring.onRingChanged(event)) this.cache.clear();
  }

  /** The key's replicas, primary first. With an operator-managed ring, some of them may be down. */
  replicasOf(key: string): readonly Address[] {
    const cache = this.cache.get(key);
    if (cache !== undefined) return cache;
    const nodes = this.ring.current.preferenceList(key, this.count).map(({ address }) => address);
    this.cache.set(key, nodes);
    return nodes;
  }
}
