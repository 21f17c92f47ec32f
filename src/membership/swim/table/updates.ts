/**
 * The in-memory format of membership updates: consecutive words in an array that several messages
 * may share. Retransmitting updates copies nothing, and reading them is a sequential scan.
 */

import type { Address } from '../../../host/base/address';

/** A gossiped membership update: the state and incarnation of one member. */
export interface Update {
  readonly state: number;
  readonly member: Address;
  readonly incarnation: number;
  /** The node that suspects the member or declared it dead; 0 for other states. */
  readonly accuser: Address;
}

/** Updates stored in `words` from `start` to `end`. Written words must not be modified. */
export interface Updates {
  readonly words: Int32Array;
  readonly start: number;
  readonly end: number;
}

/** The size of one membership update in 32-bit words. */
export const UPDATE_WORDS = 4;
export const STATE = 0;
export const MEMBER = 1;
export const INCARNATION = 2;
export const ACCUSER = 3;

export const NO_UPDATES: Updates = { words: new Int32Array(0), start: 0, end: 0 };

export function countOf({ start, end }: Updates): number {
  return (end - start) / UPDATE_WORDS;
}

/** Decodes the update at word offset `at`. */
export function updateAt(words: Int32Array, at: number): Update {
  return {
    state: words[at + STATE]!,
    member: words[at + MEMBER]!,
    incarnation: words[at + INCARNATION]!,
    accuser: words[at + ACCUSER]!,
  };
}

export function writeUpdate(words: Int32Array, at: number, update: Update): void {
  words[at + STATE] = update.state;
  words[at + MEMBER] = update.member;
  words[at + INCARNATION] = update.incarnation;
  words[at + ACCUSER] = update.accuser;
}

/** Returns a new list with `first` followed by `others`. */
export function prependUpdate(first: Update, others: Updates = NO_UPDATES): Updates {
  const { words, start, end } = others;
  const all = new Int32Array(UPDATE_WORDS + end - start);
  writeUpdate(all, 0, first);
  for (let i = start; i < end; i++) all[UPDATE_WORDS + i - start] = words[i]!;
  return { words: all, start: 0, end: all.length };
}
