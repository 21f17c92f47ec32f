/**
 * Which values were ever written, in a fixed amount of memory, however many: a Bloom filter (1970). What
 * was written is always among them. What was not is taken for it less than once in 100,000 where a
 * million were, which is why it may clear a read, never accuse one.
 */

import { murmur3 } from '../../node/ring/murmur3';

/** Eight megabytes of bits. */
const BITS = 0x400_0000;
const BITS_PER_VALUE = 4;
/** So many bits are kept by their numbers: a short run takes less time than to clear room for all. */
const FEW_BITS = 16_384;

export class WrittenValues {
  private readonly first = new Set<number>();
  private words: Uint32Array | undefined;

  add(key: string, value: string): void {
    for (const bit of bitsOf(key, value)) {
      if (this.first.size < FEW_BITS) this.first.add(bit);
      else (this.words ??= new Uint32Array(BITS / 32))[bit >>> 5]! |= 1 << (bit & 31);
    }
  }

  has(key: string, value: string): boolean {
    return bitsOf(key, value).every((bit) => this.isSet(bit));
  }

  private isSet(bit: number): boolean {
    return this.first.has(bit) || ((this.words?.[bit >>> 5] ?? 0) & (1 << (bit & 31))) !== 0;
  }
}

function bitsOf(key: string, value: string): number[] {
  const name = JSON.stringify([key, value]);
  const first = murmur3(name);
  const step = murmur3(name, 1);
  const bits: number[] = [];
  for (let i = 0; i < BITS_PER_VALUE; i++) bits.push((first + i * step) & (BITS - 1));
  return bits;
}
