/** Decides whose requests and records a replica accepts, given its ring version. */

import type { Address } from '../../host/base/address';
import type { KeyVersion } from '../messages/store-messages';
import type { StoreDependencies } from './store-dependencies';

export class RingGuard {
  /**
   * Whether ring changes use streaming, so that new replicas copy a token range before the old
   * replicas give it up.
   */
  readonly isStreamed: boolean;
  /**
   * Requests are rejected while this node's ring epoch is below this value, because the node has
   * already deleted keys in preparation for that epoch.
   */
  oldestEpoch = 0;

  constructor(
    private readonly self: Address,
    private readonly replicas: number,
    private readonly dependencies: StoreDependencies,
  ) {
    const { policy, pending = 'none', epochCheck = false } = dependencies.rules ?? {};
    this.isStreamed = policy === 'operator' && pending !== 'none' && epochCheck;
  }

  /**
   * Whether this node may serve a request that was made under a ring version.
   * @param tag the version's `requestTag`, or 0 if the sender does not check ring versions
   */
  servesRing(tag: number): boolean {
    const own = this.dependencies.ring();
    const isOtherRing = tag !== 0 && (tag !== own.requestTag || own.epoch < this.oldestEpoch);
    return !isOtherRing && !own.isForceRemoved(this.self);
  }

  /**
   * Whether to accept anti-entropy messages from a node. Messages from a node that is no longer on
   * the ring are refused, because its data may be stale.
   */
  acceptsSyncFrom(from: Address): boolean {
    if (!this.isStreamed || this.dependencies.ring().current.ownerOf(from) !== undefined)
      return true;
    this.dependencies.onRingMismatch?.(from);
    return false;
  }

  /**
   * Returns only the entries whose keys the sender replicates. A node that sends other keys has an
   * outdated ring, and its records could resurrect keys whose tombstones were purged.
   */
  filterOwnedBy(entries: readonly KeyVersion[], from: Address): readonly KeyVersion[] {
    if (!this.isStreamed) return entries;
    const owned = entries.filter(({ key }) => this.isCurrentReplica(from, key));
    if (owned.length < entries.length) this.dependencies.onRingMismatch?.(from);
    return owned;
  }

  isCurrentReplica(node: Address, key: string): boolean {
    const owners = this.dependencies.ring().preferenceList(key, this.replicas);
    return owners.some(({ address }) => address === node);
  }

  /** The current and pending replicas of a key, with the primary first. */
  replicasOf(key: string): Address[] {
    const { replicas } = this;
    const ring = this.dependencies.ring();
    const owners = [...ring.preferenceList(key, replicas), ...ring.pendingList(key, replicas)];
    return owners.map(({ address }) => address);
  }
}
