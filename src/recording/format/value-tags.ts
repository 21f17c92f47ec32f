/**
 * The encoding of plain data in a recording. Each value starts with a tag byte. The encoder and the
 * decoder keep identical tables of object shapes, recent strings and recent numbers, so that a
 * repeated value takes one or two bytes. A stream can therefore be decoded only from its start.
 */

export const UNDEFINED = 0;
export const NULL = 1;
export const FALSE = 2;
export const TRUE = 3;
/** Followed by a 16-bit integer. */
export const UINT16 = 4;
/** Followed by a 64-bit float, which is also stored in the number table. */
export const FLOAT = 5;
/** Followed by a 16-bit slot of the string table, a length, and one byte per character. */
export const NARROW_STRING = 6;
/** Like `NARROW_STRING`, with two bytes per UTF-16 code unit. */
export const WIDE_STRING = 7;
/** Followed by a length and the elements. */
export const ARRAY = 8;
/** A `Uint8Array`: followed by a length and the bytes. */
export const BYTES = 9;
/** Stands for a `Uint8Array`: followed by its length and its CRC-32. */
export const BYTES_CHECKSUM = 10;
/** An `Int32Array`: followed by a length and the elements. */
export const WORDS = 11;
/** Followed by the array of an object's keys, which becomes the next shape, and by its values. */
export const NEW_SHAPE = 12;
/** The low bits of this tag and the next byte are a slot of the string table. */
export const KNOWN_STRING = 0x10;
/** The low bits of this tag and the next byte are a shape's index. The object's values follow. */
export const KNOWN_SHAPE = 0x20;
/** The low bits of this tag are a slot of the number table. */
export const KNOWN_NUMBER = 0x40;
/** The low bits of this tag are an integer from 0 to 127. */
export const SMALL_INTEGER = 0x80;

export const STRING_SLOTS = 0x1000;
export const SHAPES_MAX = 0x2000;
export const NUMBER_SLOTS = 0x40;

/** A local reference to `Math.imul`, because looking up a global is slow in Jest's sandbox. */
const { imul } = Math;

export function numberSlot(value: number): number {
  return imul(value | 0, 0x9e3779b1) >>> 26;
}

/** What a decoder returns for bytes that were encoded as a checksum. */
export class BytesChecksum {
  constructor(
    readonly length: number,
    readonly crc: number,
  ) {}
}

interface WordRange {
  readonly words: Int32Array;
  readonly start: number;
  readonly end: number;
}

/**
 * Gossip messages refer to a range of a large shared array. Returns such a range with only its own
 * words, and any other object unchanged.
 */
export function trimWordRange(value: object): object {
  const { words, start, end } = value as Partial<WordRange>;
  if (!ArrayBuffer.isView(words) || start === undefined || end === undefined) return value;
  return { ...value, words: words.subarray(start, end), start: 0, end: end - start };
}
