/**
 * An immutable version of the ring, as used by the store. It holds the current owners and, while a
 * node is joining or leaving, the owners after that change.
 */

import type { Address } from '../../host/base/address';
import { type TokenRange, mergeRanges } from './placement/token-range';
import { murmur3 } from '../../host/base/murmur3';
import { createTokenSpace } from './placement/token-space';
import { COURSE_RING } from './placement/ring-settings';
import { changedRanges as changedArcsOf, type Owner, TokenRing } from './placement/token-ring';

export type { Owner } from './placement/token-ring';

/** A pending replica and the current replica that it replaces. */
export interface Replacement {
  readonly pending: Owner;
  /**
   * The replica being replaced. Undefined if the ring has fewer owners than the replication factor,
   * so that the pending replica replaces nobody.
   */
  readonly replaced: Owner | undefined;
}

/** A ring version as plain data. */
export interface RingSnapshot {
  readonly epoch: number;
  readonly checksum: number;
  readonly owners: readonly Owner[];
  /** The owners after the active ring change, if there is one. */
  readonly next?: readonly Owner[];
}

export class RingVersion {
  /** Cached value of `requestTag` while a ring change is in progress. */
  private cachedRequestTag: number | undefined;

  /**
   * @param epoch under the `auto` policy, a local count of ring changes. Under `operator` it is
   * cluster-wide: equal epochs mean equal rings, except for incarnations, which each node learns
   * separately.
   * @param next the ring after the active change, if there is one
   * @param explicitName the version's name; by default derived from the epoch and checksum
   * @param forceRemoved the nodes removed by force; undefined if no change was ever forced
   */
  constructor(
    readonly epoch: number,
    readonly current: TokenRing,
    readonly next?: TokenRing,
    private readonly explicitName?: string,
    readonly forceRemoved?: readonly Address[],
  ) {}

  /**
   * Whether a node was removed by force. Such a node neither serves replica requests nor acts as a
   * streaming source.
   */
  isForceRemoved(node: Address): boolean {
    return this.forceRemoved?.includes(node) === true;
  }

  /**
   * Whether a node must keep its data although it is not on the ring. After any forced ring change,
   * every non-owner must do so, because it may have been removed before it handed off its data,
   * even without the surviving nodes' knowledge.
   */
  mayHoldLastCopies(node: Address): boolean {
    return this.forceRemoved !== undefined && !this.hasOwner(node);
  }

  /** Whether the active ring change re-replicates the token ranges of force-removed owners. */
  get isForcedMovement(): boolean {
    return this.forceRemoved?.some((node) => this.current.ownerOf(node) !== undefined) === true;
  }

  get owners(): readonly Owner[] {
    return this.current.owners;
  }

  /**
   * A 32-bit checksum of the tokens and owners of the current and next rings. It is 0 only for an
   * empty ring.
   */
  get checksum(): number {
    const { current, next } = this;
    if (next === undefined) return current.checksum;
    return (Math.imul(current.checksum, 0x2c1b3c6d) ^ next.checksum) >>> 0 || 1;
  }

  /**
   * A 32-bit tag by which a replica checks that a coordinator uses the same ring version; 0 only
   * for an empty ring. A ring change that is canceled and started again gets a new tag, because
   * writes that a pending replica received during the first attempt must not count for the second.
   */
  get requestTag(): number {
    if (this.next === undefined) return this.checksum;
    this.cachedRequestTag ??= murmur3(this.name, this.checksum) || 1;
    return this.cachedRequestTag;
  }

  /**
   * A string that uniquely identifies the current and next rings. Queuing further ring changes does
   * not affect it.
   */
  get name(): string {
    return this.explicitName ?? `${this.epoch} ${this.checksum}`;
  }

  /** Whether a node is an owner in the current or the next ring. */
  hasOwner(address: Address): boolean {
    return this.current.ownerOf(address) !== undefined || this.next?.ownerOf(address) !== undefined;
  }

  positionOf(key: string): number {
    return this.current.positionOf(key);
  }

  /**
   * The replicas of a key, primary first: the first `count` distinct owners at or clockwise from
   * the key's position, in distinct zones if possible. The list is shorter if the ring has fewer
   * owners.
   */
  preferenceList(key: string, count: number): readonly Owner[] {
    return this.current.preferenceList(key, count);
  }

  /**
   * Returns the key's pending replicas: the nodes that become replicas when the active ring change
   * completes.
   */
  pendingList(key: string, count: number): readonly Owner[] {
    if (this.next === undefined) return [];
    return this.replacedBy(key, count).map(({ pending }) => pending);
  }

  /** Pairs each pending replica of the key with the current replica that it replaces. */
  replacedBy(key: string, count: number): readonly Replacement[] {
    return this.next === undefined ? [] : this.replacedAt(this.current.positionOf(key), count);
  }

  /** Like `replacedBy`, for a ring position. */
  replacedAt(position: number, count: number): readonly Replacement[] {
    const { current, next } = this;
    if (next === undefined) return [];
    const now = current.preferenceListAt(position, count);
    const then = next.preferenceListAt(position, count);
    const leaving = now.filter(({ address }) => !has(then, address));
    const joining = then.filter(({ address }) => !has(now, address));
    // A replacement in another zone can change two replicas. Those of one zone form a pair, so that
    // the loss of a zone affects only one pair.
    const inSameZone = joining.map(({ zone }) => {
      const index = leaving.findIndex((owner) => owner.zone === zone);
      return index < 0 ? undefined : leaving.splice(index, 1)[0];
    });
    return joining.map((pending, i) => ({ pending, replaced: inSameZone[i] ?? leaving.shift() }));
  }

  /**
   * Returns the sorted, disjoint token ranges whose current or pending replicas differ from those
   * in `before`. The store must re-examine its keys in these ranges.
   */
  changedRanges(before: RingVersion, count: number): TokenRange[] {
    const { current, next } = this;
    const ofCurrent = changedArcsOf(before.current, current, count);
    if (before.next === undefined && next === undefined) return ofCurrent;
    const ofNext = changedArcsOf(before.next ?? before.current, next ?? current, count);
    return mergeRanges([...ofCurrent, ...ofNext]);
  }

  /** Returns the version as plain data, for debugging and tests. */
  inspect(): RingSnapshot {
    const { epoch, checksum, owners, next } = this;
    return { epoch, checksum, owners, ...(next === undefined ? {} : { next: next.owners }) };
  }
}

/** Placeholder until a node has its first ring version. */
export const NO_RING = new RingVersion(0, TokenRing.empty(createTokenSpace(COURSE_RING)));

function has(owners: readonly Owner[], address: number): boolean {
  return owners.some((owner) => owner.address === address);
}
