/**
 * An immutable version of the ring, as used by the store: the current owners and, during a
 * movement, the next owners.
 */

import type { Address } from '../address';
import { type TokenRange, mergeRanges } from './placement/token-range';
import { murmur3 } from './placement/murmur3';
import { createTokenSpace } from './placement/token-space';
import { COURSE_RING } from './ring-settings';
import { changedRanges as changedArcsOf, type Owner, TokenRing } from './placement/token-ring';

export type { Owner } from './placement/token-ring';

/** A pending replica and the current replica that it replaces. */
export interface Replacement {
  readonly pending: Owner;
  /** Undefined if the ring has too few owners, so that the pending replica is an additional one. */
  readonly replaced: Owner | undefined;
}

/** A version as plain data. */
export interface RingSnapshot {
  readonly epoch: number;
  readonly checksum: number;
  readonly owners: readonly Owner[];
  /** The owners after the active movement, if there is one. */
  readonly next?: readonly Owner[];
}

export class RingVersion {
  /** Cached value of `requestTag` during a movement. */
  private cachedRequestTag: number | undefined;

  /**
   * @param epoch under the `auto` policy, a local count of ring changes. Under `operator` it is
   * cluster-wide: equal epochs mean equal rings, except for incarnations, which each node learns
   * separately.
   * @param next the ring after the active movement, if there is one
   * @param explicitName the version's name; by default derived from the epoch and checksum
   * @param forceRemoved undefined if no change was ever forced
   */
  constructor(
    readonly epoch: number,
    readonly current: TokenRing,
    readonly next?: TokenRing,
    private readonly explicitName?: string,
    readonly forceRemoved?: readonly Address[],
  ) {}

  /** A force-removed node neither serves replica requests nor acts as a streaming source. */
  isForceRemoved(node: Address): boolean {
    return this.forceRemoved?.includes(node) === true;
  }

  /**
   * Whether a node must keep keys that it does not own, because nothing may have been streamed from it. Besides the
   * named nodes, a forced change drops any owner that the survivors never heard of.
   */
  mayHoldLastCopies(node: Address): boolean {
    return this.forceRemoved !== undefined && !this.hasOwner(node);
  }

  /** Whether the active movement restores the token ranges of force-removed owners. */
  get isForcedMovement(): boolean {
    return this.forceRemoved?.some((node) => this.current.ownerOf(node) !== undefined) === true;
  }

  get owners(): readonly Owner[] {
    return this.current.owners;
  }

  /**
   * A 32-bit checksum of the tokens and owners of both rings. It is 0 only for an empty ring.
   */
  get checksum(): number {
    const { current, next } = this;
    if (next === undefined) return current.checksum;
    return (Math.imul(current.checksum, 0x2c1b3c6d) ^ next.checksum) >>> 0 || 1;
  }

  /**
   * A 32-bit value that must match between a coordinator and a replica; 0 only for an empty ring.
   * Two movements between the same rings get different values, because data that a pending replica
   * received during a canceled movement must not count toward a later one.
   */
  get requestTag(): number {
    if (this.next === undefined) return this.checksum;
    this.cachedRequestTag ??= murmur3(this.name, this.checksum) || 1;
    return this.cachedRequestTag;
  }

  /** Uniquely identifies the current and next rings. Queuing further changes does not affect it. */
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
   * the key's position. The list is shorter if the ring has fewer owners.
   */
  preferenceList(key: string, count: number): readonly Owner[] {
    return this.current.preferenceList(key, count);
  }

  /** The nodes that become replicas of the key when the active movement completes. */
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
    return joining.map((pending, i) => ({ pending, replaced: leaving[i] }));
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
