/**
 * Deterministic randomness. seedrandom expands the seed string into a 128-bit root. Every random
 * number is a hash of the root, a stream name and a counter or key, so streams do not affect each
 * other. Only integer arithmetic is used, so all platforms agree.
 */

import seedrandom from 'seedrandom';

/** Local references, because looking up a global is slow in Jest's sandbox. */
const { imul, floor } = Math;

/** One round of a 32-bit mixer with low bias (Wellons, "hash prospector", lowbias32). */
function round(value: number): number {
  let x = value;
  x = imul(x ^ (x >>> 16), 0x7feb352d);
  x = imul(x ^ (x >>> 15), 0x846ca68b);
  return x ^ (x >>> 16);
}

export class RandomRoot {
  private readonly words: readonly [number, number, number, number];

  constructor(seed: string) {
    const expand = seedrandom(encodeSeed(seed));
    this.words = [expand.int32(), expand.int32(), expand.int32(), expand.int32()];
  }

  /**
   * Returns the random number stream with this name. Streams with different names are independent.
   */
  stream(name: string): Stream {
    return new Stream(...this.keys(name));
  }

  /**
   * Returns the stateless random generator with this name. It computes each number by hashing its
   * arguments.
   */
  keyed(name: string): KeyedRandom {
    return new KeyedRandom(...this.keys(name));
  }

  /** Derives two hash keys from the seed and the name of a random stream. */
  keys(name: string): [number, number] {
    let a = this.words[0];
    let b = this.words[1];
    for (let i = 0; i < name.length; i++) {
      const unit = name.charCodeAt(i);
      a = round(a ^ unit);
      b = round((b + unit) | 0) ^ a;
    }
    return [round(a ^ this.words[2]), round(b ^ this.words[3])];
  }
}

/**
 * Encodes a seed string for seedrandom, so that different seeds give different ARC4 keys. ARC4
 * repeats its key and uses only the low byte of each character, so `1` and `11` would otherwise be
 * the same seed.
 */
function encodeSeed(seed: string): string {
  const units = Array.from({ length: seed.length }, (_, i) =>
    seed.charCodeAt(i).toString(16).padStart(4, '0'),
  );
  return `${seed.length}:${units.join('')}`;
}

export class Stream {
  private drawn = 0;

  constructor(
    private readonly key0: number,
    private readonly key1: number,
  ) {}

  /** Continues the stream as if this many numbers had been drawn. */
  seek(position: number): void {
    this.drawn = position;
  }

  /** A uniform integer in [0, 2^32). */
  next(): number {
    const low = this.drawn | 0;
    const high = (this.drawn / 0x1_0000_0000) | 0;
    this.drawn++;
    return round((round(low ^ this.key0) + this.key1 + high) | 0) >>> 0;
  }

  /** A uniform integer in [0, bound). `bound` is an integer from 1 to 2^32. */
  below(bound: number): number {
    return floor((this.next() * bound) / 0x1_0000_0000);
  }

  /** A uniform integer in [low, high]. */
  integer(low: number, high: number): number {
    return low + this.below(high - low + 1);
  }

  /** A uniform real number in [low, high). */
  between(low: number, high: number): number {
    return low + (high - low) * (this.next() / 0x1_0000_0000);
  }
}

export class KeyedRandom {
  constructor(
    private readonly key0: number,
    private readonly key1: number,
  ) {}

  /** Hashes the arguments to a pseudorandom integer that is uniform in [0, 2^32). */
  of(a: number, b: number, time: number, order: number): number {
    let x = round(a ^ this.key0);
    // Truncate the operands to 32 bits, or the addition would use floating point.
    x = round((x + (b | 0)) | 0);
    x = round((x ^ time) | 0);
    x = round((x + ((time / 0x1_0000_0000) | 0)) | 0);
    return round(((x ^ order) + (this.key1 | 0)) | 0) >>> 0;
  }

  /** Returns true with the given probability. The same arguments always give the same result. */
  chance(probability: number, a: number, b: number, time: number, order: number): boolean {
    return this.of(a, b, time, order) < probability * 0x1_0000_0000;
  }
}
