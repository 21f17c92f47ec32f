/**
 * Assigns consecutive indices (0, 1, 2, ...) to addresses in order of first use, so that member
 * state can be stored in arrays. The index holds no member state, so many simulated nodes can
 * safely share it.
 */

import type { Address } from '../../../host/base/address';

const NONE = -1;
const FIRST_CAPACITY = 8;

export class AddressIndex {
  /** The number of addresses in the index. */
  size = 0;
  private addresses = new Int32Array(FIRST_CAPACITY);
  /**
   * An open-addressing hash table that maps addresses to indices. Addresses are mostly consecutive
   * integers, so they need no hash function.
   */
  private slots = new Int32Array(2 * FIRST_CAPACITY).fill(NONE);

  /** Creates an index of the given addresses, in order. */
  static of(addresses: Iterable<Address>): AddressIndex {
    const directory = new AddressIndex();
    for (const address of addresses) directory.intern(address);
    return directory;
  }

  /** Returns the index of an address, or -1 if it has none. */
  find(address: Address): number {
    // Fast path: in most clusters, node n1 has index 0, n2 has index 1, and so on.
    if (address <= this.size && this.addresses[address - 1] === address) return address - 1;
    const { slots } = this;
    const mask = slots.length - 1;
    for (let slot = address & mask; ; slot = (slot + 1) & mask) {
      const number = slots[slot]!;
      if (number < 0 || this.addresses[number] === address) return number;
    }
  }

  /** Returns the index of an address, assigning the next one if needed. */
  intern(address: Address): number {
    const known = this.find(address);
    if (known >= 0) return known;
    if (this.size === this.addresses.length) this.grow();
    this.addresses[this.size] = address;
    this.addToSlots(this.size);
    return this.size++;
  }

  addressOf(number: number): Address {
    return this.addresses[number]!;
  }

  private addToSlots(number: number): void {
    const mask = this.slots.length - 1;
    let slot = this.addresses[number]! & mask;
    while (this.slots[slot]! >= 0) slot = (slot + 1) & mask;
    this.slots[slot] = number;
  }

  private grow(): void {
    const { addresses, slots } = this;
    this.addresses = new Int32Array(2 * addresses.length);
    this.addresses.set(addresses);
    this.slots = new Int32Array(2 * slots.length).fill(NONE);
    for (let number = 0; number < this.size; number++) this.addToSlots(number);
  }
}
