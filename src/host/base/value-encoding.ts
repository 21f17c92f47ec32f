/**
 * The wire encoding of stored values, which are binary data or text. A string with all characters
 * below U+0100 is encoded as Latin-1, so binary data round-trips at one byte per character. Other
 * strings are encoded as UTF-8.
 */

import { type ByteReader, type Field, requireUnsigned } from './fields';
import { utf8Length } from './utf8';

/**
 * A reserved value of the 2-byte length field. It signals that a 1-byte encoding type and a 4-byte
 * length follow.
 */
const LONG = 0xffff;
const LONG_HEADER_BYTES = 7;
const NARROW = 0;
const WIDE = 1;
/**
 * Matches any character outside Latin-1. The test is fast, because V8 does not scan strings that it
 * stores with one byte per character.
 */
const WIDE_CHARACTER = /[\u0100-\uffff]/;

/** The encoded size of a value in bytes, excluding the header. */
export function byteLength(value: string): number {
  return WIDE_CHARACTER.test(value) ? utf8Length(value) : value.length;
}

/**
 * A field for values of up to `maxBytes` bytes. Rejects lone surrogates, which UTF-8 cannot encode.
 */
export function byteText(maxBytes: number): Field<string> {
  return {
    size: (value) => {
      const length = byteLength(value);
      return (isLong(value, length) ? LONG_HEADER_BYTES : 2) + length;
    },
    digest: (value, digest) => {
      digest.addText(value);
    },
    write: (value, writer) => {
      const length = byteLength(value);
      requireUnsigned(length, maxBytes);
      const isWide = length > value.length;
      if (isLong(value, length)) {
        writer.u16(LONG);
        writer.u8(isWide ? WIDE : NARROW);
        writer.u32(length);
      } else writer.u16(length);
      if (isWide) writer.utf8(value);
      else writer.narrow(value);
    },
    read: (reader) => {
      const value = readValue(reader, maxBytes);
      if (value === undefined) reader.refuse();
      return value ?? '';
    },
  };
}

/**
 * Decodes a stored value. Returns undefined if the input is malformed or differs from what the
 * encoder would produce for that value.
 */
function readValue(reader: ByteReader, maxBytes: number): string | undefined {
  const short = reader.u16();
  const form = short === LONG ? reader.u8() : NARROW;
  const length = short === LONG ? reader.u32() : short;
  if (length > Math.min(maxBytes, reader.remaining())) return undefined;
  const value = form === NARROW ? reader.narrow(length) : reader.utf8(length);
  if (value === undefined || form > WIDE || byteLength(value) !== length) return undefined;
  const isWide = length > value.length;
  return isWide === (form === WIDE) && isLong(value, length) === (short === LONG)
    ? value
    : undefined;
}

function isLong(value: string, length: number): boolean {
  return length >= LONG || length > value.length;
}
