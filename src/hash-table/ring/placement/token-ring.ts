/**
 * An immutable consistent-hashing ring. A key belongs to the first distinct owners at or clockwise
 * from its position, in distinct zones if possible (`zones.ts`). A change builds a new ring by
 * merging the new tokens into the sorted token array.
 */

import type { Address } from '../../../host/base/address';
import { murmur3 } from '../../../host/base/murmur3';
import { type TokenRange, rangesBetween, mergeRanges } from './token-range';
import type { TokenSpace } from './token-space';
import { ZonePlacement } from './zones';

/**
 * A node on the ring. A restarted node counts as a new owner, because it may have lost its data.
 */
export interface Owner {
  readonly address: Address;
  readonly incarnation: number;
  /**
   * The address from which this owner's tokens are computed. It is the owner's own address unless
   * the owner has replaced another node.
   */
  readonly place?: Address;
  /** Never changes while the owner is on the ring. */
  readonly zone?: string;
}

export function newOwner(address: Address, incarnation: number, zone: string | undefined): Owner {
  return zone === undefined ? { address, incarnation } : { address, incarnation, zone };
}

export interface OwnerChanges {
  /** Owners that are new or have a new incarnation. Addresses must be distinct. */
  readonly joined?: readonly Owner[];
  /**
   * Owners to remove from the ring. A node that is also listed in `joined` is removed and then
   * added again.
   */
  readonly left?: readonly Address[];
}

/** A cached ring change and its result. */
interface RecentChange extends Required<OwnerChanges> {
  readonly before: TokenRing;
  readonly after: TokenRing;
}

/**
 * How many recent ring changes are cached with their results. A few suffice, because simulated
 * nodes apply the same changes at about the same time.
 */
const RECENT_MAX = 4;

/**
 * The number of owners must stay below this limit, so that a token and its owner's index can be
 * packed into one number.
 */
export const OWNERS_MAX = 0x20_0000;

export class TokenRing {
  /** Cached value of `checksum`. */
  private sum: number | undefined;
  /** Cached value of `addresses`. */
  private ranges: readonly TokenRange[] | undefined;
  /** Token lookup divides the ring into equal buckets of 2^bucketBits positions each. */
  private readonly bucketBits: number;
  /**
   * Speeds up token lookup. For each equal-sized section of the ring, holds the index of the first
   * token in or after it. Built lazily.
   */
  private buckets: Uint32Array | undefined;
  /**
   * Caches preference lists by the index of their first token. All cached lists have length
   * `count`.
   */
  private listCache: { count: number; lists: (readonly Owner[] | undefined)[] } | undefined;
  /** Caches the results of `rangesOf` by address, for the replication factor `count`. */
  private rangeCache: { count: number; ranges: Map<Address, readonly TokenRange[]> } | undefined;
  /** Cached value of `zoned`; null until it is computed. */
  private placement: ZonePlacement | undefined | null = null;

  /**
   * @param owners sorted by address, or in arrival order if ties are broken by arrival
   * @param tokens in ascending order
   * @param holders the index in `owners` of each token's owner; equal tokens are ordered by this
   * index
   * @param recent a cache shared by all rings derived from one empty ring, so that simulated nodes
   * that apply the same change share the result. Rings are immutable, so sharing cannot affect
   * behavior.
   */
  private constructor(
    readonly space: TokenSpace,
    readonly owners: readonly Owner[],
    private readonly tokens: Uint32Array,
    private readonly holders: Uint32Array,
    private readonly recent: RecentChange[],
  ) {
    // Size the lookup table to have about one entry per token.
    const sizeBits = 32 - Math.clz32(space.size - 1);
    const tokenBits = 32 - Math.clz32(tokens.length);
    this.bucketBits = Math.min(31, Math.max(0, sizeBits - tokenBits));
  }

  static empty(space: TokenSpace): TokenRing {
    return new TokenRing(space, [], new Uint32Array(0), new Uint32Array(0), []);
  }

  /**
   * Builds a ring with the given owners.
   * @param owners distinct nodes. If token ties are broken by arrival, list them in that order.
   */
  static of(space: TokenSpace, owners: readonly Owner[]): TokenRing {
    return TokenRing.empty(space).withChanges({ joined: owners });
  }

  get hasZones(): boolean {
    return this.zoned !== undefined;
  }

  private get zoned(): ZonePlacement | undefined {
    if (this.placement !== null) return this.placement;
    const hasZones = this.owners.some(({ zone }) => zone !== undefined);
    return (this.placement = hasZones ? new ZonePlacement(this.owners) : undefined);
  }

  get tokenCount(): number {
    return this.tokens.length;
  }

  /**
   * A 32-bit checksum of the tokens, their owners in ring order and the owners' zones. It is 0 only
   * for an empty ring.
   */
  get checksum(): number {
    this.sum ??= this.tokens.length === 0 ? 0 : this.computeChecksum();
    return this.sum;
  }

  /** The owners' addresses, as sorted, disjoint ranges. */
  get addresses(): readonly TokenRange[] {
    this.ranges ??= mergeRanges(
      this.owners.map(({ address }) => ({ first: address, last: address })),
    );
    return this.ranges;
  }

  /** Returns the owner with this address, or undefined if the node is not on the ring. */
  ownerOf(address: Address): Owner | undefined {
    return this.owners[this.indexOf(address)];
  }

  positionOf(key: string): number {
    return this.space.positionOf(key);
  }

  /**
   * Returns the first `count` distinct owners at or clockwise from a key's position, or all owners
   * in that order if there are fewer. With zones, the order is that of `ZonePlacement`.
   */
  preferenceList(key: string, count: number): readonly Owner[] {
    return this.preferenceListAt(this.space.positionOf(key), count);
  }

  /** Like `preferenceList`, for a ring position. */
  preferenceListAt(position: number, count: number): readonly Owner[] {
    const first = this.firstAtOrAfter(position);
    if (count !== this.listCache?.count)
      this.listCache = { count, lists: new Array<undefined>(this.tokens.length + 1) };
    return (this.listCache.lists[first] ??= this.listFrom(first, count));
  }

  /** Returns the tokens clockwise from a position, up to the one that completes its replicas. */
  walkFrom(position: number, count: number): { token: number; owner: Owner }[] {
    const missing = new Set(this.preferenceListAt(position, count));
    const walk = [];
    for (let i = this.firstAtOrAfter(position); missing.size > 0; i++) {
      if (i === this.tokens.length) i = 0;
      const owner = this.owners[this.holders[i]!]!;
      walk.push({ token: this.tokens[i]!, owner });
      missing.delete(owner);
    }
    return walk;
  }

  private listFrom(first: number, count: number): readonly Owner[] {
    const { owners, tokens, holders, zoned } = this;
    const length = Math.min(count, owners.length);
    if (zoned !== undefined) return zoned.listFrom(holders, first, length).map((i) => owners[i]!);
    // Preallocate the exact length, because a growing array reserves extra capacity.
    const list = new Array<Owner>(length);
    let size = 0;
    for (let i = first; size < length; i++) {
      if (i === tokens.length) i = 0;
      const owner = owners[holders[i]!]!;
      if (!list.includes(owner)) list[size++] = owner;
    }
    return list;
  }

  /**
   * Returns the sorted, disjoint token ranges that a node replicates with replication factor
   * `count`. The result is empty if the node is not on the ring.
   */
  rangesOf(address: Address, count: number): readonly TokenRange[] {
    if (this.rangeCache?.count !== count) this.rangeCache = { count, ranges: new Map() };
    const ranges = this.rangeCache.ranges.get(address) ?? this.computeRanges(address, count);
    this.rangeCache.ranges.set(address, ranges);
    return ranges;
  }

  private computeRanges(address: Address, count: number): TokenRange[] {
    const index = this.indexOf(address);
    if (index < 0) return [];
    if (count >= this.owners.length) return [{ first: 0, last: this.space.size - 1 }];
    const ranges: TokenRange[] = [];
    for (const token of new Set(this.tokensOf(this.owners[index]!))) {
      ranges.push(...this.rangesEndingAt(token, index, count));
    }
    return mergeRanges(ranges);
  }

  /**
   * Returns the other owners that replicate at least one of this node's token ranges, sorted by
   * address.
   */
  partnersOf(address: Address, count: number): Owner[] {
    const { tokens } = this;
    const found = new Set<Owner>();
    for (const { first, last } of this.rangesOf(address, count)) {
      if (found.size === this.owners.length) break;
      // Check one position per token, because all positions between two adjacent tokens have the
      // same replicas.
      let position = first;
      for (let i = this.firstAtOrAfter(first); position <= last; i++) {
        for (const owner of this.preferenceListAt(position, count)) found.add(owner);
        position = i < tokens.length ? tokens[i]! + 1 : last + 1;
      }
    }
    const others = [...found].filter((owner) => owner.address !== address);
    return others.sort((a, b) => a.address - b.address);
  }

  /** Returns a ring with the changes applied. An owner with a new incarnation keeps its tokens. */
  withChanges({ joined = [], left = [] }: OwnerChanges): TokenRing {
    if (joined.length + left.length === 0) return this;
    const { recent } = this;
    const known = recent.find((one) => one.before === this && isSame(one, joined, left));
    if (known !== undefined) return known.after;
    const changed = this.applyChanges(joined, left);
    recent.push({ before: this, joined: [...joined], left: [...left], after: changed });
    if (recent.length > RECENT_MAX) recent.shift();
    return changed;
  }

  private applyChanges(joined: readonly Owner[], left: readonly Address[]): TokenRing {
    const { owners, added, moved } = this.ownersAfter(joined, left);
    // Only incarnations changed, so the token arrays can be shared.
    if (added.size === 0 && owners.length === this.owners.length) {
      const renewed = new TokenRing(this.space, owners, this.tokens, this.holders, this.recent);
      renewed.sum = this.sum;
      renewed.placement = this.placement;
      renewed.buckets = this.buckets;
      renewed.rangeCache = this.rangeCache;
      return renewed;
    }
    return this.mergeTokens(owners, moved, this.sortedTokens(owners, added));
  }

  /**
   * Yields the distinct tokens in a range in ascending order, followed by the range's last
   * position.
   */
  *tokensIn({ first, last }: TokenRange): Generator<number> {
    let latest = -1;
    for (let i = this.firstAtOrAfter(first); i < this.tokens.length; i++) {
      const token = this.tokens[i]!;
      if (token >= last) break;
      if (token !== latest) yield token;
      latest = token;
    }
    yield last;
  }

  private tokensOf({ address, place = address }: Owner): Uint32Array {
    return this.space.tokensOf(place);
  }

  private indexOf(address: Address): number {
    if (this.space.ties === 'arrival') {
      return this.owners.findIndex((owner) => owner.address === address);
    }
    let low = 0;
    let high = this.owners.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.owners[middle]!.address < address) low = middle + 1;
      else high = middle;
    }
    return this.owners[low]?.address === address ? low : -1;
  }

  /**
   * Returns the index of the first token at or after a position. A lookup table typically
   * narrows the binary search to one or two tokens.
   */
  private firstAtOrAfter(position: number): number {
    const { tokens, bucketBits } = this;
    this.buckets ??= this.buildBuckets();
    const bucket = position >>> bucketBits;
    let low = this.buckets[bucket]!;
    let high = this.buckets[bucket + 1]!;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (tokens[middle]! < position) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private buildBuckets(): Uint32Array {
    const { tokens, bucketBits } = this;
    const bucketSize = (1 << bucketBits) >>> 0;
    const count = Math.ceil(this.space.size / bucketSize);
    const buckets = new Uint32Array(count + 1);
    let at = 0;
    for (let bucket = 0; bucket <= count; bucket++) {
      const first = bucket * bucketSize;
      while (at < tokens.length && tokens[at]! < first) at++;
      buckets[bucket] = at;
    }
    return buckets;
  }

  /**
   * Returns the token ranges that an owner replicates on account of one of its tokens. They end at
   * that token, and start where a counterclockwise walk meets another token of the same owner, or
   * one whose preference list lacks the owner. Without zones, that is at the `count`-th other owner.
   */
  private rangesEndingAt(token: number, index: number, count: number): TokenRange[] {
    const { tokens, holders, space, zoned } = this;
    let at = this.firstAtOrAfter(token);
    while (holders[at] !== index) at++;
    const others: number[] = [];
    for (let i = at - 1; ; i--) {
      if (i < 0) i = tokens.length - 1;
      const holder = holders[i]!;
      if (holder !== index && !others.includes(holder)) others.push(holder);
      const isReplica = zoned?.listFrom(holders, i, count).includes(index) ?? others.length < count;
      if (holder !== index && isReplica) continue;
      // The range is empty if the counterclockwise search stopped at another token with the same
      // position.
      const isEmpty = tokens[i] === token && i < at;
      return isEmpty ? [] : rangesBetween(tokens[i]!, token, space.size);
    }
  }

  /**
   * Returns the new owner list, the added owners, and the mapping from old to new owner indices.
   */
  private ownersAfter(joined: readonly Owner[], left: readonly Address[]) {
    const joinedByAddress = new Map(joined.map((owner) => [owner.address, owner]));
    const gone = new Set(left);
    const kept: Owner[] = [];
    for (const owner of this.owners) {
      if (gone.has(owner.address)) continue;
      kept.push(joinedByAddress.get(owner.address) ?? owner);
      joinedByAddress.delete(owner.address);
    }
    const added = new Set(joinedByAddress.values());
    const owners = [...kept, ...added];
    if (this.space.ties === 'address') owners.sort((a, b) => a.address - b.address);
    if (owners.length >= OWNERS_MAX) throw new RangeError('too many owners');
    return { owners, added, moved: this.movedTo(owners, added) };
  }

  /**
   * For each owner of this ring, returns its index in the new list `owners`, or -1 if it was
   * removed.
   */
  private movedTo(owners: readonly Owner[], added: ReadonlySet<Owner>): Int32Array {
    const moved = new Int32Array(this.owners.length).fill(-1);
    let old = 0;
    for (const [index, owner] of owners.entries()) {
      if (added.has(owner)) continue;
      while (this.owners[old]!.address !== owner.address) old++;
      moved[old++] = index;
    }
    return moved;
  }

  /**
   * Returns the tokens of the added owners in ascending order, each packed with its owner's index
   * as `token * OWNERS_MAX + index`.
   */
  private sortedTokens(owners: readonly Owner[], added: ReadonlySet<Owner>): Float64Array {
    const packed: number[] = [];
    for (const [index, owner] of owners.entries()) {
      if (!added.has(owner)) continue;
      for (const token of this.tokensOf(owner)) {
        packed.push(token * OWNERS_MAX + index);
      }
    }
    return Float64Array.from(packed).sort();
  }

  /** Builds the new ring by merging in the added tokens and dropping those of removed owners. */
  private mergeTokens(owners: readonly Owner[], moved: Int32Array, added: Float64Array): TokenRing {
    const length = this.tokens.length + added.length;
    const tokens = new Uint32Array(length);
    const holders = new Uint32Array(length);
    let size = 0;
    let next = 0;
    const take = () => {
      const packed = added[next++]!;
      tokens[size] = Math.floor(packed / OWNERS_MAX);
      holders[size++] = packed % OWNERS_MAX;
    };
    for (let i = 0; i < this.tokens.length; i++) {
      const index = moved[this.holders[i]!]!;
      if (index < 0) continue;
      const token = this.tokens[i]!;
      const packed = token * OWNERS_MAX + index;
      while (next < added.length && added[next]! < packed) take();
      tokens[size] = token;
      holders[size++] = index;
    }
    while (next < added.length) take();
    return new TokenRing(
      this.space,
      owners,
      tokens.slice(0, size),
      holders.slice(0, size),
      this.recent,
    );
  }

  private computeChecksum(): number {
    let sum = this.tokens.length;
    for (let i = 0; i < this.tokens.length; i++) {
      sum = Math.imul(sum ^ this.tokens[i]!, 0x2c1b3c6d);
      sum = Math.imul(sum ^ (sum >>> 15) ^ this.owners[this.holders[i]!]!.address, 0x297a2d39);
    }
    for (const { address, zone } of this.owners)
      if (zone !== undefined) sum ^= murmur3(zone, address);
    return (sum ^ (sum >>> 13)) >>> 0 || 1;
  }
}

function isSame(
  change: Required<OwnerChanges>,
  joined: readonly Owner[],
  left: readonly Address[],
): boolean {
  if (change.joined.length !== joined.length || change.left.length !== left.length) return false;
  const isJoined = joined.every(({ address, incarnation, place, zone }, i) => {
    const other = change.joined[i]!;
    const isSameNode = other.address === address && other.incarnation === incarnation;
    return isSameNode && other.place === place && other.zone === zone;
  });
  return isJoined && left.every((address, i) => change.left[i] === address);
}

/**
 * Returns the sorted, disjoint token ranges whose first `count` owners differ between two rings of
 * the same token space. The cost depends on the number of owners and of changed tokens, not on the
 * total number of tokens.
 */
export function changedRanges(before: TokenRing, after: TokenRing, count: number): TokenRange[] {
  if (before === after) return [];
  // If one ring is empty, as at startup, every range has changed.
  if (before.owners.length === 0 || after.owners.length === 0) {
    const isAny = count > 0 && before.owners.length + after.owners.length > 0;
    return isAny ? [{ first: 0, last: after.space.size - 1 }] : [];
  }
  const previous = new Map(before.owners.map((owner) => [owner.address, owner]));
  const ranges: TokenRange[] = [];
  for (const { address, incarnation, place, zone } of after.owners) {
    const old = previous.get(address);
    previous.delete(address);
    if (old?.incarnation === incarnation && old.place === place && old.zone === zone) continue;
    ranges.push(...after.rangesOf(address, count));
    if (old !== undefined) ranges.push(...before.rangesOf(address, count));
  }
  for (const address of previous.keys()) ranges.push(...before.rangesOf(address, count));
  return mergeRanges(ranges);
}

/**
 * Splits sorted, disjoint ranges at the tokens of all given rings, so that each ring has a single
 * preference list within each resulting subrange.
 */
export function splitRanges(
  ranges: readonly TokenRange[],
  rings: readonly TokenRing[],
): TokenRange[] {
  const pieces: TokenRange[] = [];
  for (const range of ranges) {
    let { first } = range;
    const ends = rings.flatMap((ring) => [...ring.tokensIn(range)]);
    for (const last of ends.sort((a, b) => a - b)) {
      // Skip duplicates, because the rings may share tokens.
      if (last >= first) pieces.push({ first, last });
      first = last + 1;
    }
  }
  return pieces;
}

/** Returns the nodes that gain a token range when the ring changes from `before` to `after`. */
export function gainersOf(before: TokenRing, after: TokenRing, count: number): Set<Address> {
  const gainers = new Set<Address>();
  for (const { last } of splitRanges(changedRanges(before, after, count), [before, after])) {
    const had = before.preferenceListAt(last, count).map(({ address }) => address);
    for (const { address } of after.preferenceListAt(last, count)) {
      if (!had.includes(address)) gainers.add(address);
    }
  }
  return gainers;
}
