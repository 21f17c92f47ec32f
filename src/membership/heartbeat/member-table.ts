/**
 * Every member that a node has ever known, stored in typed-array columns. Rows are never deleted.
 */

import type { Address } from '../../host/base/address';
import { packedAddress, packedHeartbeat, ROW_WORDS } from './rows';

export const ALIVE = 1;
export const SUSPECTED = 2;
export const REMOVED = 3;

/** The index of the member table row that describes the local node. */
export const OWN_ROW = 0;

const NO_ROW = -1;
const UNTRACKED = -1;
const FIRST_CAPACITY = 16;
const CACHE_LINE_WORDS = 16;

/**
 * Returns a heartbeat and the period in which it arrived as one word, or UNTRACKED if they do not
 * fit. The greater of two words has the newer heartbeat, or else the earlier arrival.
 */
function receipt(heartbeat: number, heardAt: number): number {
  const fits = ((heartbeat >>> 15) | (heardAt >>> 16)) === 0;
  return fits ? (heartbeat << 16) | (0xffff - heardAt) : UNTRACKED;
}

export class MemberTable {
  /**
   * The number of members in the table. They are stored in the order in which they were discovered.
   */
  size = 0;
  /** The result of `prefetch`. It exists only so that the compiler cannot remove the reads. */
  prefetched = 0;
  address = new Int32Array(FIRST_CAPACITY);
  incarnation = new Int32Array(FIRST_CAPACITY);
  heartbeat = new Int32Array(FIRST_CAPACITY);
  /** When each member's heartbeat last advanced, measured by the local node's heartbeat counter. */
  heardAt = new Int32Array(FIRST_CAPACITY);
  private state = new Uint8Array(FIRST_CAPACITY);
  /**
   * An open-addressing hash table that maps addresses to rows. Addresses are mostly consecutive
   * integers, so they need no hash function.
   */
  private index = new Int32Array(2 * FIRST_CAPACITY).fill(NO_ROW);
  /**
   * By address, the newest `receipt` of each live peer in incarnation 0, and otherwise UNTRACKED.
   * Gossip in a large cluster is limited by cache misses, so it updates only this array. `refresh`
   * copies a receipt to `heartbeat` and `heardAt`.
   */
  private received = new Int32Array(2 * FIRST_CAPACITY).fill(UNTRACKED);

  /** Returns the table row of the member with this address, or -1 if the member is unknown. */
  find(address: Address): number {
    const { index } = this;
    const mask = index.length - 1;
    let slot = address & mask;
    for (;;) {
      const row = index[slot]!;
      if (row < 0 || this.address[row] === address) return row;
      slot = (slot + 1) & mask;
    }
  }

  /**
   * Merges received rows for as long as they concern live peers with an unchanged incarnation.
   * Returns the offset of the first other row, or `end` if there is none.
   */
  mergeHeartbeats(words: Int32Array, start: number, end: number): number {
    for (let i = start; i < end; i += ROW_WORDS) {
      i = this.mergeTracked(words, i, end);
      if (i === end) break;
      if (!this.mergeHeartbeat(words[i]!, words[i + 1]!, words[i + 2]!)) return i;
    }
    return end;
  }

  /** Like `mergeHeartbeats`, for packed rows. Their addresses must be distinct. */
  mergePacked(packed: Int32Array, start: number, end: number): number {
    this.prefetch(packed, start, end);
    for (let i = start; i < end; i++) {
      i = this.mergeTrackedFours(packed, i, end);
      if (i === end) break;
      if (!this.mergeHeartbeat(packedAddress(packed[i]!), 0, packedHeartbeat(packed[i]!))) return i;
    }
    return end;
  }

  /**
   * Packs the rows from `first` on into `packed` from offset `at`. Stops at the
   * first row that is not a tracked peer, does not fit in a word or has been silent for `timeout`
   * periods. Returns that row, or `size` if there is none. For speed, `packRow` is inlined.
   */
  packLivePeers(first: number, timeout: number, packed: Int32Array, at: number): number {
    const { address, received } = this;
    const size = this.size | 0;
    const length = Math.min(received.length, 0x8000) | 0;
    const expired = Math.max(-1, this.heartbeat[OWN_ROW]! - timeout) | 0;
    const offset = (at - first) | 0;
    if (first === OWN_ROW + 1 && size > CACHE_LINE_WORDS) {
      this.prefetch(address, 0, size);
      this.prefetch(received, 0, size);
    }
    let row = first | 0;
    // Unrolled like `mergeTrackedFours`. The second loop finds the exact row at which to stop.
    for (const last = (size - 4) | 0; row <= last; row = (row + 4) | 0) {
      const a = address[row]!;
      const b = address[(row + 1) | 0]!;
      const c = address[(row + 2) | 0]!;
      const d = address[(row + 3) | 0]!;
      if ((a | b | c | d) >= length) break;
      const knownA = received[a]!;
      const knownB = received[b]!;
      const knownC = received[c]!;
      const knownD = received[d]!;
      if ((knownA | knownB | knownC | knownD) < 0) break;
      if ((~knownA & 0xffff) <= expired || (~knownB & 0xffff) <= expired) break;
      if ((~knownC & 0xffff) <= expired || (~knownD & 0xffff) <= expired) break;
      const to = (row + offset) | 0;
      packed[to] = (a << 16) | (knownA >> 16);
      packed[(to + 1) | 0] = (b << 16) | (knownB >> 16);
      packed[(to + 2) | 0] = (c << 16) | (knownC >> 16);
      packed[(to + 3) | 0] = (d << 16) | (knownD >> 16);
    }
    for (; row < size; row = (row + 1) | 0) {
      const member = address[row]!;
      if (member >= length) return row;
      const known = received[member]!;
      if (known < 0 || (~known & 0xffff) <= expired) return row;
      packed[(row + offset) | 0] = (member << 16) | (known >> 16);
    }
    return size;
  }

  /** Applies merged heartbeats to a row, before it is read or changed. */
  refresh(row: number): void {
    const known = this.receiptOf(this.address[row]!);
    if (known === UNTRACKED) return;
    this.heartbeat[row] = known >> 16;
    this.heardAt[row] = ~known & 0xffff;
  }

  /** Adds an address that is not in the table; returns its row. */
  add(address: Address): number {
    if (this.size === this.address.length) this.grow();
    const row = this.size++;
    this.address[row] = address;
    this.addToIndex(row);
    return row;
  }

  stateOf(row: number): number {
    return this.state[row]!;
  }

  setState(row: number, state: number): void {
    this.state[row] = state;
    const address = this.address[row]!;
    if (address >= this.received.length) return;
    const isTracked = this.isLivePeer(row) && this.incarnation[row] === 0;
    this.received[address] = isTracked
      ? receipt(this.heartbeat[row]!, this.heardAt[row]!)
      : UNTRACKED;
  }

  private isLivePeer(row: number): boolean {
    return this.state[row] === ALIVE && row !== OWN_ROW;
  }

  /** Reads one word of each cache line, so that the cache misses overlap. */
  private prefetch(words: Int32Array, start: number, end: number): void {
    let seen = 0;
    for (let i = start; i < end; i += CACHE_LINE_WORDS) seen ^= words[i]!;
    this.prefetched = seen & 1;
  }

  private receiptOf(address: Address): number {
    return address < this.received.length ? this.received[address]! : UNTRACKED;
  }

  /** Like `mergeHeartbeats`, but stops at the first row that `received` cannot track. */
  private mergeTracked(words: Int32Array, start: number, end: number): number {
    const { received } = this;
    const { length } = received;
    const arrival = receipt(0, this.heartbeat[OWN_ROW]!) | 0;
    for (let i = start; i < end; i += ROW_WORDS) {
      const address = words[i]!;
      const heartbeat = words[i + 2]!;
      if (address >= length || words[i + 1] !== 0 || heartbeat > 0x7fff) return i;
      const known = received[address]!;
      if ((known | arrival) < 0) return i;
      // This stores the maximum. A branch would often be mispredicted.
      const lead = (known - ((heartbeat << 16) | arrival)) | 0;
      received[address] = known - (lead & (lead >> 31));
    }
    return end;
  }

  /**
   * Merges packed rows in groups of four, and stops at the first group that is incomplete or has an
   * untracked member. The loop is unrolled because V8 checks both arrays again in each iteration.
   * It calls no helpers: while tables are small the loop rarely runs, so V8 would not inline them,
   * and a large run would take 50% longer.
   */
  private mergeTrackedFours(packed: Int32Array, start: number, end: number): number {
    const { received } = this;
    const length = received.length | 0;
    const last = (end - 4) | 0;
    const arrival = receipt(0, this.heartbeat[OWN_ROW]!) | 0;
    if (arrival === UNTRACKED) return start;
    let i = start | 0;
    for (; i <= last; i = (i + 4) | 0) {
      const a = packed[i]!;
      const b = packed[(i + 1) | 0]!;
      const c = packed[(i + 2) | 0]!;
      const d = packed[(i + 3) | 0]!;
      // The length is a power of two, so this tests all four addresses.
      if ((a | b | c | d) >>> 16 >= length) break;
      const knownA = received[a >>> 16]!;
      const knownB = received[b >>> 16]!;
      const knownC = received[c >>> 16]!;
      const knownD = received[d >>> 16]!;
      if ((knownA | knownB | knownC | knownD) < 0) break;
      const leadA = (knownA - ((a << 16) | arrival)) | 0;
      const leadB = (knownB - ((b << 16) | arrival)) | 0;
      const leadC = (knownC - ((c << 16) | arrival)) | 0;
      const leadD = (knownD - ((d << 16) | arrival)) | 0;
      received[a >>> 16] = knownA - (leadA & (leadA >> 31));
      received[b >>> 16] = knownB - (leadB & (leadB >> 31));
      received[c >>> 16] = knownC - (leadC & (leadC >> 31));
      received[d >>> 16] = knownD - (leadD & (leadD >> 31));
    }
    return i;
  }

  /** Merges one row. Returns false unless it concerns a live peer in the same incarnation. */
  private mergeHeartbeat(address: Address, incarnation: number, heartbeat: number): boolean {
    const now = this.heartbeat[OWN_ROW]!;
    const known = this.receiptOf(address);
    const arrived = receipt(heartbeat, now);
    if (incarnation === 0 && (known | arrived) >= 0) {
      if (arrived > known) this.received[address] = arrived;
      return true;
    }
    const row = this.find(address);
    if (row < 0 || !this.isLivePeer(row) || this.incarnation[row] !== incarnation) return false;
    this.refresh(row);
    if (heartbeat > this.heartbeat[row]!) {
      this.heartbeat[row] = heartbeat;
      this.heardAt[row] = now;
      this.setState(row, ALIVE);
    }
    return true;
  }

  private addToIndex(row: number): void {
    const mask = this.index.length - 1;
    let slot = this.address[row]! & mask;
    while (this.index[slot]! >= 0) slot = (slot + 1) & mask;
    this.index[slot] = row;
  }

  private grow(): void {
    for (let row = 0; row < this.size; row++) this.refresh(row);
    const capacity = 2 * this.address.length;
    const { address, incarnation, heartbeat, heardAt, state } = this;
    this.address = new Int32Array(capacity);
    this.incarnation = new Int32Array(capacity);
    this.heartbeat = new Int32Array(capacity);
    this.heardAt = new Int32Array(capacity);
    this.state = new Uint8Array(capacity);
    this.address.set(address);
    this.incarnation.set(incarnation);
    this.heartbeat.set(heartbeat);
    this.heardAt.set(heardAt);
    this.state.set(state);
    this.index = new Int32Array(2 * capacity).fill(NO_ROW);
    this.received = new Int32Array(2 * capacity).fill(UNTRACKED);
    for (let row = 0; row < this.size; row++) {
      this.addToIndex(row);
      this.setState(row, state[row]!);
    }
  }
}
