/**
 * The table of all members that a node has ever known. Members are identified by their position in
 * an `AddressIndex`, which several nodes may share. Code that iterates over indices must therefore
 * skip the members that this node does not know.
 */

import type { Address } from '../../../host/base/address';
import type { Random } from '../../../host/host';
import { Permutation } from './permutation';
import type { Update } from './updates';

/**
 * The state of a member that this node has never heard of. The states are numbered by precedence:
 * at the same incarnation, a higher state overrides a lower one.
 */
export const UNKNOWN = 0;
/** The member is believed to be up. Only ALIVE and SUSPECT members are in the view. */
export const ALIVE = 1;
export const SUSPECT = 2;
/** The member was declared failed. */
export const DEAD = 3;
/** The member left voluntarily. */
export const LEFT = 4;

export function isInView(state: number): boolean {
  return state === ALIVE || state === SUSPECT;
}

export interface Members {
  /** Exclusive upper bound on the indices of known members. */
  readonly size: number;
  /** Number of members in the view: alive or suspected. */
  readonly viewSize: number;
  /** Returns the index of a member, or -1 if this node does not know the address. */
  find(address: Address): number;
  /** Adds an unknown address in state ALIVE, and returns its index. */
  add(address: Address, incarnation: number): number;
  addressAt(index: number): Address;
  /** Returns a member's state, or UNKNOWN if this node does not know the member. */
  stateAt(index: number): number;
  /** Returns a member's incarnation, or 0 if this node does not know the member. */
  incarnationAt(index: number): number;
  /**
   * Writes a member's state into `words` as a gossip update, and returns that state. Writes nothing
   * if the member is unknown.
   */
  write(index: number, accuser: Address, words: Int32Array, at: number): number;
  /** Whether the table already holds this state and incarnation for a member, or newer ones. */
  covers(address: Address, state: number, incarnation: number): boolean;
  /** Sets the state and incarnation of a member that is already in the table. */
  set(index: number, state: number, incarnation: number): void;
}

export function stateOf(members: Members, address: Address): number {
  const index = members.find(address);
  return index < 0 ? UNKNOWN : members.stateAt(index);
}

/**
 * Builds a gossip update from a member's stored state. The caller supplies the node that suspects
 * the member, because the table does not store it.
 */
export function updateOf(members: Members, index: number, accuser: Address): Update {
  const state = members.stateAt(index);
  const member = members.addressAt(index);
  return { state, member, incarnation: members.incarnationAt(index), accuser };
}

/**
 * Returns the indices of up to `count` distinct members that pass a filter, chosen uniformly at
 * random.
 */
export function sampleMembers(
  members: Members,
  random: Random,
  count: number,
  isAcceptable: (index: number) => boolean,
): number[] {
  const drawn: number[] = [];
  const order = new Permutation(members.size, random);
  while (drawn.length < count) {
    const index = order.next();
    if (index < 0) break;
    if (index < members.size && isAcceptable(index)) drawn.push(index);
  }
  return drawn;
}
