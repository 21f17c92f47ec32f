/** A member table owned by a single node, stored in typed arrays. */

import type { Address } from '../../../host/base/address';
import { AddressIndex } from './address-index';
import { ALIVE, isInView, type Members, UNKNOWN } from './members';
import { writeUpdate } from './updates';

const NO_INDEX = -1;
const FIRST_CAPACITY = 8;

export class MemberColumns implements Members {
  size = 0;
  viewSize = 0;
  private incarnations = new Int32Array(0);
  private states = new Uint8Array(0);

  /** @param directory maps addresses to indices; it may be shared with other nodes */
  constructor(private readonly directory = new AddressIndex()) {}

  /** Creates a converged view in which all given members are alive at incarnation 0. */
  static converged(addresses: Iterable<Address>, directory = new AddressIndex()): MemberColumns {
    const members = new MemberColumns(directory);
    for (const address of addresses) members.add(address, 0);
    return members;
  }

  find(address: Address): number {
    const index = this.directory.find(address);
    return this.stateAt(index) === UNKNOWN ? NO_INDEX : index;
  }

  add(address: Address, incarnation: number): number {
    const index = this.directory.intern(address);
    if (index >= this.states.length) this.grow(index + 1);
    this.size = Math.max(this.size, index + 1);
    this.set(index, ALIVE, incarnation);
    return index;
  }

  addressAt(index: number): Address {
    return this.directory.addressOf(index);
  }

  /** A negative index into a typed array would make V8 discard the optimized code at every call. */
  stateAt(index: number): number {
    return index === NO_INDEX ? UNKNOWN : (this.states[index] ?? UNKNOWN);
  }

  incarnationAt(index: number): number {
    return index === NO_INDEX ? 0 : (this.incarnations[index] ?? 0);
  }

  write(index: number, accuser: Address, words: Int32Array, at: number): number {
    const state = this.stateAt(index);
    if (state === UNKNOWN) return UNKNOWN;
    const member = this.addressAt(index);
    const incarnation = this.incarnationAt(index);
    writeUpdate(words, at, { state, member, incarnation, accuser });
    return state;
  }

  covers(address: Address, state: number, incarnation: number): boolean {
    const index = this.find(address);
    const known = this.incarnationAt(index);
    return known > incarnation || (known === incarnation && this.stateAt(index) >= state);
  }

  set(index: number, state: number, incarnation: number): void {
    this.viewSize += Number(isInView(state)) - Number(isInView(this.states[index]!));
    this.states[index] = state;
    this.incarnations[index] = incarnation;
  }

  private grow(minCapacity: number): void {
    const { incarnations, states } = this;
    const capacity = Math.max(FIRST_CAPACITY, minCapacity, 2 * states.length);
    this.incarnations = new Int32Array(capacity);
    this.states = new Uint8Array(capacity);
    this.incarnations.set(incarnations);
    this.states.set(states);
  }
}
