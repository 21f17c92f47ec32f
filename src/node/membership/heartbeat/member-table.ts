/**
 * Every member that a node has ever known, stored in typed-array columns. Rows are never deleted.
 */

import type { Address } from '../../base/address';

export const ALIVE = 1;
export const SUSPECTED = 2;
export const REMOVED = 3;

/** The index of the member table row that describes the local node. */
export const OWN_ROW = 0;

const NO_ROW = -1;
export const NOT_ALIVE = -1;
const FIRST_CAPACITY = 16;

export class MemberTable {
  /**
   * The number of members in the table. They are stored in the order in which they were discovered.
   */
  size = 0;
  address = new Int32Array(FIRST_CAPACITY);
  incarnation = new Int32Array(FIRST_CAPACITY);
  heartbeat = new Int32Array(FIRST_CAPACITY);
  /** When each member's heartbeat last advanced, measured by the local node's heartbeat counter. */
  heardAt = new Int32Array(FIRST_CAPACITY);
  /**
   * The incarnation of each live peer. NOT_ALIVE for all other rows, including the local node's.
   */
  liveIncarnation = new Int32Array(FIRST_CAPACITY).fill(NOT_ALIVE);
  private state = new Uint8Array(FIRST_CAPACITY);
  /**
   * An open-addressing hash table that maps addresses to rows. Addresses are mostly consecutive
   * integers, so they need no hash function.
   */
  private index = new Int32Array(2 * FIRST_CAPACITY).fill(NO_ROW);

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

  /** Adds an address that is not in the table; returns its row. */
  add(address: Address): number {
    // Keep one spare row, so that the merge loop can read one row past the end.
    if (this.size + 1 === this.address.length) this.grow();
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
    const isAlive = state === ALIVE && row !== OWN_ROW;
    this.liveIncarnation[row] = isAlive ? this.incarnation[row]! : NOT_ALIVE;
  }

  private addToIndex(row: number): void {
    const mask = this.index.length - 1;
    let slot = this.address[row]! & mask;
    while (this.index[slot]! >= 0) slot = (slot + 1) & mask;
    this.index[slot] = row;
  }

  private grow(): void {
    const capacity = 2 * this.address.length;
    const { address, incarnation, heartbeat, heardAt, liveIncarnation, state } = this;
    this.address = new Int32Array(capacity);
    this.incarnation = new Int32Array(capacity);
    this.heartbeat = new Int32Array(capacity);
    this.heardAt = new Int32Array(capacity);
    this.liveIncarnation = new Int32Array(capacity).fill(NOT_ALIVE);
    this.state = new Uint8Array(capacity);
    this.address.set(address);
    this.incarnation.set(incarnation);
    this.heartbeat.set(heartbeat);
    this.heardAt.set(heardAt);
    this.liveIncarnation.set(liveIncarnation);
    this.state.set(state);
    this.index = new Int32Array(2 * capacity).fill(NO_ROW);
    for (let row = 0; row < this.size; row++) this.addToIndex(row);
  }
}
