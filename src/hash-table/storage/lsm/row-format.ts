/**
 * The layout of the table. The first character of a row's key selects its kind. Numbers in keys are
 * big-endian, so that rows sort by them.
 *
 * - `k` TOKEN KEY: a client key's record, or only its header if the record is large
 * - `y` NAME: a system record that is loaded at startup
 * - `z` NAME: a system record that belongs to a collection, such as a hint
 * - `v` ROW: the whole record of a row that holds only a header, so that scans skip large values
 * - `e` TIME KEY: a value, by expiry time
 * - `t` TIME KEY: a tombstone, by the timestamp of its version
 * - `s` NUMBER: changes to the Merkle sums
 * - `m`: the summary of the table
 */

import { ByteReader, ByteWriter, counter, type Field, struct } from '../../../host/base/fields';
import { recordField } from '../../data/record';
import type { StoredRecord } from '../../../host/stored-record';

export const ROW = {
  client: 'k',
  system: 'y',
  collection: 'z',
  value: 'v',
  expiry: 'e',
  tombstone: 't',
  sums: 's',
  summary: 'm',
} as const;

/** The number of characters that a token takes in a row key. It allows for the end of a range. */
export const TOKEN_WIDTH = 5;
export const TIME_WIDTH = 7;
/** The largest record that is stored in its own row instead of a separate value row. */
const INLINE_BYTES_MAX = 1_024;

/** Returns the lowest row key that follows all keys with this prefix. */
export function endOf(prefix: string): string {
  // Escaped keys never contain this character, and numbers never start with it.
  return `${prefix}\xff`;
}

/** Returns the lowest row key that follows `row`. */
export function after(row: string): string {
  return `${row}\0`;
}

/** Encodes a number so that encoded numbers of the same width sort in numeric order. */
export function encodeNumber(number: number, width: number): string {
  const codes = new Array<number>(width);
  for (let i = width - 1, rest = number; i >= 0; i--, rest = Math.floor(rest / 256))
    codes[i] = rest % 256;
  return String.fromCharCode(...codes);
}

/** Returns the number and the client key in the key of a `k`, `e` or `t` row. */
export function splitRow(row: string, width: number): { number: number; key: string } {
  let number = 0;
  for (let i = 1; i <= width; i++) number = number * 256 + row.charCodeAt(i);
  return { number, key: unescapeKey(row.slice(1 + width)) };
}

/** Replaces each character outside ASCII with three characters from U+0080 to U+00BF. */
export function escapeKey(key: string): string {
  return key.replace(/[\u0080-\uffff]/g, (character) => {
    const code = character.charCodeAt(0);
    return String.fromCharCode(0x80 | (code >> 12), 0x80 | ((code >> 6) & 63), 0x80 | (code & 63));
  });
}

export function unescapeKey(escaped: string): string {
  return escaped.replace(/[\x80-\xbf]{3}/g, (three) => {
    const bits = (i: number) => three.charCodeAt(i) & 63;
    return String.fromCharCode((bits(0) << 12) | (bits(1) << 6) | bits(2));
  });
}

/** The content of a record's row. */
export interface RecordHeader {
  /** The encoded size of the whole record. */
  readonly bytes: number;
  /** The record, without its value if it has a value row. */
  readonly record: StoredRecord;
}

export const headerField = struct<RecordHeader>({ bytes: counter, record: recordField });

export function hasValueRow({ bytes }: RecordHeader): boolean {
  return bytes > INLINE_BYTES_MAX;
}

export function headerOf(record: StoredRecord): RecordHeader {
  const bytes = recordField.size(record);
  if (bytes <= INLINE_BYTES_MAX) return { bytes, record };
  const { version, deleted, expiresAt } = record;
  return { bytes, record: { version, deleted, value: '', expiresAt } };
}

export function encodeRow<T>(field: Field<T>, value: T): Uint8Array {
  const writer = new ByteWriter(field.size(value));
  field.write(value, writer);
  return writer.bytes();
}

/** Returns undefined if the row is malformed. */
export function decodeRow<T>(field: Field<T>, bytes: Uint8Array): T | undefined {
  const reader = new ByteReader(bytes);
  const value = field.read(reader);
  return reader.intact() ? value : undefined;
}
