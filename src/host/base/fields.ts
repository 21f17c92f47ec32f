/** Field types for messages and events. Each type defines its size, digest and wire encoding. */

import { nodeName } from './address';
import { withCodec } from './struct-codec';
import { decodeLatin1, encodeLatin1, utf8Bytes, utf8Length, utf8Text } from './utf8';

/** Local references, because looking up a global is slow in Jest's sandbox. */
const { imul, floor } = Math;
const { isSafeInteger, MAX_SAFE_INTEGER } = Number;

/** The multipliers of the four accumulators that hash an array. */
const FACTOR_A = 0x2c1b3c6d;
const FACTOR_B = 0x297a2d39;
const FACTOR_C = 0x1b873593;
const FACTOR_D = 0x5bd1e995;

function mix(accumulator: number, word: number, factor: number): number {
  const product = imul(accumulator ^ word, factor);
  return product ^ (product >>> 15);
}

/** Scratch space for up to three triples. Their middle words stay zero. */
const LAST_TRIPLES = new Int32Array(9);

/**
 * An incremental, non-cryptographic 64-bit hash, kept as two 32-bit halves. Changing one input word
 * always changes the hash.
 */
export class Digest {
  low = 0;
  high = 0;

  reset(): void {
    this.low = 0x9e3779b9 | 0;
    this.high = 0x85ebca6b | 0;
  }

  /** Adds an integer of up to 32 bits. The xorshift mixes the high bits into the low ones. */
  add(word: number): void {
    const low = imul(this.low ^ word, 0x2c1b3c6d);
    const high = imul(this.high ^ word, 0x297a2d39);
    this.low = low ^ (low >>> 15);
    this.high = high ^ (high >>> 13);
  }

  /** Hashes an integer of up to 53 bits, as two 32-bit words. */
  addLong(value: number): void {
    this.add(value | 0);
    this.add(floor(value / 0x1_0000_0000));
  }

  /**
   * Hashes an array of 32-bit words. For speed, it uses four independent accumulators and one
   * multiplication per word.
   */
  addWords(words: Int32Array, start: number, end: number): void {
    this.finishWords(end - start, 0, 0, 0, words, start, end);
  }

  /**
   * Equivalent to `addWords` on three words for each given one: its high 16 bits, zero, and its low
   * 16 bits.
   */
  addPackedTriples(packed: Int32Array, start: number, end: number): void {
    // The loop inlines `mix` and uses only locals, because V8 checks a bundle's top-level variables
    // on every use.
    const multiply = imul;
    const factorA = FACTOR_A | 0;
    const factorB = FACTOR_B | 0;
    const factorC = FACTOR_C | 0;
    const factorD = FACTOR_D | 0;
    let a = (3 * (end - start)) | 0;
    let b = 0;
    let c = 0;
    let d = 0;
    const whole = end - ((end - start) & 3);
    for (let i = start | 0; i < whole; i = (i + 4) | 0) {
      const first = packed[i]!;
      const second = packed[(i + 1) | 0]!;
      const third = packed[(i + 2) | 0]!;
      const fourth = packed[(i + 3) | 0]!;
      a = multiply(a ^ (first >>> 16), factorA);
      a = multiply(a ^ (a >>> 15), factorA);
      a = multiply(a ^ (a >>> 15) ^ (third & 0xffff), factorA);
      a ^= a >>> 15;
      b = multiply(b, factorB);
      b = multiply(b ^ (b >>> 15) ^ (second & 0xffff), factorB);
      b = multiply(b ^ (b >>> 15) ^ (fourth >>> 16), factorB);
      b ^= b >>> 15;
      c = multiply(c ^ (first & 0xffff), factorC);
      c = multiply(c ^ (c >>> 15) ^ (third >>> 16), factorC);
      c = multiply(c ^ (c >>> 15), factorC);
      c ^= c >>> 15;
      d = multiply(d ^ (second >>> 16), factorD);
      d = multiply(d ^ (d >>> 15), factorD);
      d = multiply(d ^ (d >>> 15) ^ (fourth & 0xffff), factorD);
      d ^= d >>> 15;
    }
    for (let i = whole, at = 0; i < end; i++, at += 3) {
      LAST_TRIPLES[at] = packed[i]! >>> 16;
      LAST_TRIPLES[at + 2] = packed[i]! & 0xffff;
    }
    this.finishWords(a, b, c, d, LAST_TRIPLES, 0, 3 * (end - whole));
  }

  /** Adds the remaining words to the four accumulators, and the accumulators to the hash. */
  private finishWords(
    a: number,
    b: number,
    c: number,
    d: number,
    words: Int32Array,
    start: number,
    end: number,
  ): void {
    const whole = end - ((end - start) & 3);
    for (let i = start; i < whole; i += 4) {
      a = mix(a, words[i]!, FACTOR_A);
      b = mix(b, words[i + 1]!, FACTOR_B);
      c = mix(c, words[i + 2]!, FACTOR_C);
      d = mix(d, words[i + 3]!, FACTOR_D);
    }
    this.add(a);
    this.add(b);
    this.add(c);
    this.add(d);
    for (let i = whole; i < end; i++) this.add(words[i]!);
  }

  /**
   * Hashes a string's length and UTF-16 code units. This is a hot path, so the loop keeps its state
   * in local variables.
   */
  addText(text: string): void {
    this.add(text.length);
    this.addCharacters(text);
  }

  /** Hashes a part of a text whose whole length has already been added. */
  addCharacters(text: string): void {
    let { low, high } = this;
    for (let i = 0; i < text.length; i++) {
      const unit = text.charCodeAt(i);
      low = imul(low ^ unit, 0x2c1b3c6d);
      high = imul(high ^ unit, 0x297a2d39);
      low ^= low >>> 15;
      high ^= high >>> 13;
    }
    this.low = low;
    this.high = high;
  }
}

export type Allocate = (bytes: number) => Uint8Array;

function zeros(bytes: number): Uint8Array {
  return new Uint8Array(bytes);
}

/**
 * Writes little-endian values to a fixed-size buffer. Creating a DataView per message would be
 * slower.
 */
export class ByteWriter {
  private readonly content: Uint8Array;
  private position = 0;

  /** @param allocate returns a buffer of the given size, which need not be zeroed */
  constructor(size: number, allocate: Allocate = zeros) {
    this.content = allocate(size);
  }

  u8(value: number): void {
    this.content[this.position++] = value;
  }

  u16(value: number): void {
    const { content, position } = this;
    content[position] = value;
    content[position + 1] = value >>> 8;
    this.position = position + 2;
  }

  u32(value: number): void {
    const { content, position } = this;
    content[position] = value;
    content[position + 1] = value >>> 8;
    content[position + 2] = value >>> 16;
    content[position + 3] = value >>> 24;
    this.position = position + 4;
  }

  /** Writes one byte per character. All characters must be below U+0100. */
  narrow(text: string): void {
    encodeLatin1(text, this.content, this.position);
    this.position += text.length;
  }

  /** Writes a string as UTF-8. Throws a RangeError if it contains a lone surrogate. */
  utf8(text: string): void {
    const bytes = utf8Bytes(text);
    this.content.set(bytes, this.position);
    this.position += bytes.length;
  }

  /** Returns the buffer. Throws if the number of bytes written differs from the buffer's size. */
  bytes(): Uint8Array {
    const { content, position } = this;
    if (position === content.length) return content;
    throw new Error(`encoded ${position} bytes, but the computed size was ${content.length}`);
  }
}

/**
 * Reads little-endian values. Reading past the end returns zeros and marks the input as invalid.
 */
export class ByteReader {
  private position = 0;
  private end: number;
  private isInvalid = false;

  constructor(private readonly content: Uint8Array) {
    this.end = content.length;
  }

  /** Resets the reader to the bytes from `start` to `end`, and clears any earlier error. */
  goTo(start: number, end: number): void {
    this.position = start;
    this.end = end;
    this.isInvalid = false;
  }

  /** Whether the whole input has been read without errors. */
  intact(): boolean {
    return !this.isInvalid && this.position === this.end;
  }

  /** Marks the input as invalid, for example because a value is out of range. */
  refuse(): void {
    this.isInvalid = true;
  }

  /** Returns the number of unread bytes. Check a decoded length against it before reading. */
  remaining(): number {
    return this.end - this.position;
  }

  u8(): number {
    return this.has(1) ? this.content[this.position++]! : 0;
  }

  u16(): number {
    if (!this.has(2)) return 0;
    const { content, position } = this;
    this.position = position + 2;
    return content[position]! | (content[position + 1]! << 8);
  }

  u32(): number {
    if (!this.has(4)) return 0;
    const { content, position } = this;
    this.position = position + 4;
    const low = content[position]! | (content[position + 1]! << 8) | (content[position + 2]! << 16);
    return (low | (content[position + 3]! << 24)) >>> 0;
  }

  /** Skips the given 32-bit words if they come next, and returns whether they did. */
  skipIfNext(words: readonly number[]): boolean {
    const { position } = this;
    const isNext =
      this.remaining() >= 4 * words.length && words.every((word) => this.u32() === word);
    if (!isNext) this.position = position;
    return isNext;
  }

  /**
   * Reads a UTF-8 string, or returns undefined if it is malformed. The caller must first check that
   * enough bytes remain.
   */
  utf8(bytes: number): string | undefined {
    return bytes === 0 ? '' : utf8Text(this.next(bytes));
  }

  /** Reads a Latin-1 string. The caller must first check that enough bytes remain. */
  narrow(bytes: number): string {
    return bytes === 0 ? '' : decodeLatin1(this.next(bytes));
  }

  private next(bytes: number): Uint8Array {
    this.position += bytes;
    return this.content.subarray(this.position - bytes, this.position);
  }

  private has(bytes: number): boolean {
    if (this.position + bytes <= this.end) return true;
    this.isInvalid = true;
    return false;
  }
}

/**
 * The codec for one field of a message. `read` must return a value equal to the one passed to
 * `write`.
 */
export interface Field<T> {
  /** Returns the encoded size in bytes. */
  size(value: T): number;
  /** Adds the entire value to a digest. */
  digest(value: T, digest: Digest): void;
  /** Encodes the value. Throws a RangeError if it is out of range. */
  write(value: T, writer: ByteWriter): void;
  /** Decodes a value. Marks the reader as invalid if the value is out of range. */
  read(reader: ByteReader): T;
  /**
   * Converts the value to plain data for display and export, replacing node addresses with names
   * such as `n3`. If this method is omitted, the value is used unchanged.
   */
  plain?(value: T): unknown;
}

export function plainValue<T>(field: Field<T>, value: T): unknown {
  return field.plain === undefined ? value : field.plain(value);
}

/** A field for integers from 0 to `max`. It takes 1, 2 or 4 bytes, depending on `max`. */
export function unsigned(max: number): Field<number> {
  requireUnsigned(max, 0xffff_ffff);
  const bytes = max <= 0xff ? 1 : max <= 0xffff ? 2 : 4;
  return {
    size: () => bytes,
    digest: (value, digest) => {
      digest.add(value);
    },
    write: (value, writer) => {
      requireUnsigned(value, max);
      if (bytes === 1) writer.u8(value);
      else if (bytes === 2) writer.u16(value);
      else writer.u32(value);
    },
    read: (reader) => {
      const value = bytes === 1 ? reader.u8() : bytes === 2 ? reader.u16() : reader.u32();
      if (value > max) reader.refuse();
      return value;
    },
  };
}

/** An integer from 0 to 2^53 - 1, such as a count or a time, encoded in 8 bytes. */
export const counter: Field<number> = {
  size: () => 8,
  digest: (value, digest) => {
    digest.addLong(value);
  },
  write: (value, writer) => {
    requireUnsigned(value, MAX_SAFE_INTEGER);
    writer.u32(value % 0x1_0000_0000);
    writer.u32(floor(value / 0x1_0000_0000));
  },
  read: (reader) => {
    const low = reader.u32();
    const high = reader.u32();
    // Avoid floating-point arithmetic for small values, because V8 would box the result as a
    // double.
    const value = high === 0 ? low : low + high * 0x1_0000_0000;
    if (value > MAX_SAFE_INTEGER) reader.refuse();
    return value;
  },
};

/** An address in the course's format: a 4-byte id and a 2-byte port that is always 0. */
export const address: Field<number> = {
  size: () => 6,
  digest: (value, digest) => {
    digest.add(value);
  },
  write: (value, writer) => {
    requireUnsigned(value, 0x7fffffff);
    writer.u32(value);
    writer.u16(0);
  },
  read: (reader) => {
    const id = reader.u32();
    if (reader.u16() !== 0 || id > 0x7fffffff) reader.refuse();
    return id;
  },
  plain: nodeName,
};

/** A boolean, encoded in one byte. */
export const flag: Field<boolean> = {
  size: () => 1,
  digest: (value, digest) => {
    digest.add(value ? 1 : 0);
  },
  write: (value, writer) => {
    writer.u8(value ? 1 : 0);
  },
  read: (reader) => {
    const value = reader.u8();
    if (value > 1) reader.refuse();
    return value === 1;
  },
};

/** One of a fixed list of strings, encoded in one byte. */
export function oneOf<T extends string>(...words: readonly T[]): Field<T> {
  // For short lists, a loop is faster than calling Array.prototype.indexOf.
  const indexOf = (value: T) => {
    for (let i = 0; i < words.length; i++) if (words[i] === value) return i;
    return -1;
  };
  return {
    size: () => 1,
    digest: (value, digest) => {
      digest.add(indexOf(value));
    },
    write: (value, writer) => {
      const index = indexOf(value);
      if (index < 0) throw new RangeError(`${value} is not one of ${words.join(', ')}`);
      writer.u8(index);
    },
    read: (reader) => {
      const word = words[reader.u8()];
      if (word !== undefined) return word;
      reader.refuse();
      return words[0]!;
    },
  };
}

/**
 * A string of up to `maxBytes` bytes of UTF-8. Rejects lone surrogates, which UTF-8 cannot encode.
 */
export function text(maxBytes: number): Field<string> {
  requireUnsigned(maxBytes, 0xffff);
  return {
    size: (value) => 2 + utf8Length(value),
    digest: (value, digest) => {
      digest.addText(value);
    },
    write: (value, writer) => {
      const length = utf8Length(value);
      requireUnsigned(length, maxBytes);
      writer.u16(length);
      if (length === value.length) writer.narrow(value);
      else writer.utf8(value);
    },
    read: (reader) => {
      const length = boundedLength(reader.u16(), maxBytes, 1, reader);
      const value = reader.utf8(length);
      if (value === undefined) reader.refuse();
      return value ?? '';
    },
  };
}

/** A list of at most maxItems values of one type. */
export function listOf<T>(item: Field<T>, maxItems: number): Field<readonly T[]> {
  requireUnsigned(maxItems, 0xffff);
  return {
    size: (values) => {
      let size = 2;
      for (const value of values) size += item.size(value);
      return size;
    },
    digest: (values, digest) => {
      digest.add(values.length);
      for (const value of values) item.digest(value, digest);
    },
    write: (values, writer) => {
      requireUnsigned(values.length, maxItems);
      writer.u16(values.length);
      for (const value of values) item.write(value, writer);
    },
    read: (reader) => {
      const length = boundedLength(reader.u16(), maxItems, 1, reader);
      const values: T[] = [];
      for (let i = 0; i < length; i++) values.push(item.read(reader));
      return values;
    },
    plain: (values) => values.map((value) => plainValue(item, value)),
  };
}

/** A field for an object whose properties are encoded in the order in which they are declared. */
export function struct<T extends object>(fields: {
  readonly [K in keyof T]: Field<T[K]>;
}): Field<T> {
  const names = Object.keys(fields) as (keyof T)[];
  const plain = (value: T) =>
    Object.fromEntries(names.map((name) => [name, plainValue(fields[name], value[name])]));
  return withCodec({ plain }, fields);
}

/** Plain data in its JSON encoding, which real nodes use for handshakes. */
export function json<T>(): Field<T> {
  const field = text(0xffff);
  return {
    // String length equals byte length here, because simulated ids and addresses are ASCII.
    size: (value) => field.size('') + JSON.stringify(value).length,
    digest: (value, digest) => {
      field.digest(JSON.stringify(value), digest);
    },
    write: (value, writer) => {
      field.write(JSON.stringify(value), writer);
    },
    read: (reader) => JSON.parse(field.read(reader)) as T,
  };
}

/** A field that may be absent anywhere in a message, at the cost of one byte. */
export function maybe<T>(field: Field<T>): Field<T | undefined> {
  const present = optional(field);
  return {
    ...present,
    size: (value) => 1 + present.size(value),
    write: (value, writer) => {
      flag.write(value !== undefined, writer);
      present.write(value, writer);
    },
    read: (reader) => (flag.read(reader) ? field.read(reader) : undefined),
  };
}

/**
 * An optional field, which must come last in a message. If absent, it adds no bytes and does not
 * affect the digest.
 */
export function optional<T>(field: Field<T>): Field<T | undefined> {
  return {
    size: (value) => (value === undefined ? 0 : field.size(value)),
    digest: (value, digest) => {
      if (value !== undefined) field.digest(value, digest);
    },
    write: (value, writer) => {
      if (value !== undefined) field.write(value, writer);
    },
    read: (reader) => (reader.remaining() > 0 ? field.read(reader) : undefined),
    plain: (value) => (value === undefined ? undefined : plainValue(field, value)),
  };
}

/**
 * Returns a decoded length if it is within both `max` and the remaining input. Otherwise marks the
 * input as invalid and returns 0.
 */
function boundedLength(
  announced: number,
  max: number,
  itemBytes: number,
  reader: ByteReader,
): number {
  if (announced <= max && announced * itemBytes <= reader.remaining()) return announced;
  reader.refuse();
  return 0;
}

/** @throws RangeError unless `value` is an integer from 0 to `max` */
export function requireUnsigned(value: number, max: number): void {
  if (!isSafeInteger(value) || value < 0 || value > max) {
    throw new RangeError(`${value} is not an integer from 0 to ${max}`);
  }
}
