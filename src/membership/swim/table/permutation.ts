/**
 * A random order that needs O(1) memory: a keyed permutation of 0 .. 2^b-1, where b is the number
 * of bits needed for `size` values. Used for probe rounds and for sampling members without
 * replacement.
 */

import type { Random } from '../../../host/host';

/** Local references to Math functions, because looking up a global is slow in Jest's sandbox. */
const { imul, clz32 } = Math;

/**
 * The number of mixing rounds. With fewer, consecutive values of a small permutation are not
 * uniformly distributed.
 */
const ROUNDS = 6;

export class Permutation {
  private readonly mask: number;
  private readonly shift: number;
  private readonly key: number;
  private readonly otherKey: number;
  private position = 0;

  constructor(size: number, random: Random) {
    const bits = size <= 1 ? 0 : 32 - clz32(size - 1);
    this.mask = bits === 0 ? 0 : -1 >>> (32 - bits);
    this.shift = (bits + 1) >>> 1;
    this.key = random.below(0x1_0000_0000) | 0;
    this.otherKey = random.below(0x1_0000_0000) | 0;
  }

  /** The number of values in the permutation: the requested size rounded up to a power of two. */
  get size(): number {
    return this.mask + 1;
  }

  /**
   * Returns the next value of the permutation, or -1 at the end. The permutation is padded to a
   * power of two, so the caller must skip values that are too large.
   */
  next(): number {
    return this.position > this.mask ? -1 : this.at(this.position++);
  }

  /**
   * Returns the value at a position of the permutation. No value repeats, because each step (odd
   * multiplication, addition, xorshift) is invertible.
   */
  private at(position: number): number {
    const { mask, shift } = this;
    let key = this.key;
    let x = position;
    for (let round = 0; round < ROUNDS; round++) {
      x = (imul(x, key | 1) + (key >>> 16)) & mask;
      x ^= x >>> shift;
      key = imul(key ^ (key >>> 15), 0x2c1b3c6d);
      key = ((key ^ (key >>> 13)) + this.otherKey) | 0;
    }
    return x;
  }
}
