/**
 * A fixed-size Bloom filter (Bloom, 1970) of all written key-value pairs. It has no false
 * negatives, so it never flags a valid read. With a million values, the false positive rate is
 * below 1 in 100,000.
 */

import { murmur3 } from '../../host/base/murmur3';
import { abbreviatePadding } from '../../scenario/values/value-padding';

/** Filter size in bits (8 MiB). */
const BITS = 0x400_0000;
const BITS_PER_VALUE = 4;
/**
 * The filter keeps up to this many bits in a Set before it allocates the full bit array. This
 * speeds up short runs, which take less time than zeroing the array would.
 */
const SPARSE_BITS_MAX = 16_384;

export class WrittenValues {
  private readonly sparse = new Set<number>();
  private words: Uint32Array | undefined;

  add(key: string, value: string): void {
    for (const bit of bitsOf(key, value)) {
      if (this.sparse.size < SPARSE_BITS_MAX) this.sparse.add(bit);
      else (this.words ??= new Uint32Array(BITS / 32))[bit >>> 5]! |= 1 << (bit & 31);
    }
  }

  has(key: string, value: string): boolean {
    return bitsOf(key, value).every((bit) => this.isSet(bit));
  }

  private isSet(bit: number): boolean {
    return this.sparse.has(bit) || ((this.words?.[bit >>> 5] ?? 0) & (1 << (bit & 31))) !== 0;
  }
}

function bitsOf(key: string, value: string): number[] {
  const name = JSON.stringify([key, abbreviatePadding(value)]);
  const first = murmur3(name);
  const step = murmur3(name, 1);
  const bits: number[] = [];
  for (let i = 0; i < BITS_PER_VALUE; i++) bits.push((first + i * step) & (BITS - 1));
  return bits;
}
