/** MurmurHash3_x86_32 (Appleby, 2011), which places keys and tokens on a ring of 2^32 positions. */

import { utf8Bytes } from './utf8';

const C1 = 0xcc9e2d51;
const C2 = 0x1b873593;

/** Hashes the UTF-8 encoding of a string to an unsigned 32-bit integer. */
export function murmur3(text: string, seed = 0): number {
  const { length } = text;
  const whole = length & ~3;
  let hash = seed | 0;
  let units = 0;
  for (let i = 0; i < whole; i += 4) {
    const a = text.charCodeAt(i);
    const b = text.charCodeAt(i + 1);
    const c = text.charCodeAt(i + 2);
    const d = text.charCodeAt(i + 3);
    units |= a | b | c | d;
    hash = mix(hash, a | (b << 8) | (c << 16) | (d << 24));
  }
  let rest = 0;
  for (let i = whole; i < length; i++) {
    const unit = text.charCodeAt(i);
    units |= unit;
    rest |= unit << (8 * (i - whole));
  }
  // The loop above avoids an allocation but is valid only for ASCII, which covers most keys.
  if (units > 0x7f) return murmur3OfBytes(utf8Bytes(text), seed);
  return fmix32(hash ^ scramble(rest) ^ length);
}

/** Hashes bytes to an unsigned 32-bit integer. */
export function murmur3OfBytes(bytes: ArrayLike<number>, seed = 0): number {
  const { length } = bytes;
  const whole = length & ~3;
  let hash = seed | 0;
  for (let i = 0; i < whole; i += 4) hash = mix(hash, load(bytes, i, 4));
  hash ^= scramble(load(bytes, whole, length - whole));
  return fmix32(hash ^ length);
}

/** Mixes one 4-byte block into the hash. */
function mix(hash: number, word: number): number {
  const mixed = hash ^ scramble(word);
  return (Math.imul((mixed << 13) | (mixed >>> 19), 5) + 0xe6546b64) | 0;
}

/** Reads `count` little-endian bytes at offset `at`. */
function load(bytes: ArrayLike<number>, at: number, count: number): number {
  let word = 0;
  for (let i = 0; i < count; i++) word |= bytes[at + i]! << (8 * i);
  return word;
}

function scramble(word: number): number {
  const mixed = Math.imul(word, C1);
  return Math.imul((mixed << 15) | (mixed >>> 17), C2);
}

/** The finalizer (fmix32), which makes every output bit depend on every input bit. */
export function fmix32(hash: number): number {
  let word = hash;
  word = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  word = Math.imul(word ^ (word >>> 13), 0xc2b2ae35);
  return (word ^ (word >>> 16)) >>> 0;
}
