/**
 * Values: bytes, or text. Text whose characters are all below U+0100 takes a byte for each: whoever has bytes gives
 * them as such text, and gets them back. Other text takes its UTF-8.
 */

import { type ByteReader, type Field, requireWhole } from './fields';
import { utf8Length } from './utf8';

/** In the place of a length: how the text is written follows, in a byte, and the length, in four. */
const LONG = 0xffff;
const LONG_HEADER_BYTES = 7;
const NARROW = 0;
const WIDE = 1;
/** V8 tests a one-byte string against this without reading it. */
const WIDE_CHARACTER = /[\u0100-\uffff]/;

/** How many bytes a text takes, without those that say how many. */
export function byteLength(value: string): number {
  return WIDE_CHARACTER.test(value) ? utf8Length(value) : value.length;
}

/** At most maxBytes bytes; lone surrogates have none and are refused. */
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
      requireWhole(length, maxBytes);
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

/** Undefined for anything but the one form that a text has. */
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
