/**
 * The WAL format: a file header followed by entries, each consisting of a length, a checksum and a
 * payload. Sequence numbers are consecutive, so missing entries can be detected.
 */

import { ByteReader, ByteWriter, counter, oneOf, unsigned } from '../../host/base/fields';
import {
  KEY_BYTES_MAX,
  SYSTEM_KEY_EXTRA_BYTES,
  storageKeyField,
  recordField,
  VALUE_BYTES_MAX,
} from '../data/record';
import type { StoredRecord } from '../../host/stored-record';
import { crc32 } from '../../host/base/crc32';

/** A put or a removal of one key. */
export interface WalEntry {
  /** The sequence number. Starts at 1 and increases by 1 with each entry. */
  readonly number: number;
  readonly key: string;
  /** The key's new record; undefined for a removal. */
  readonly record: StoredRecord | undefined;
}

const length = unsigned(0xffff_ffff);
const checksum = unsigned(0xffff_ffff);
const change = oneOf('put', 'remove');
/** The size of the length and checksum fields that precede each entry's payload. */
const FRAME_BYTES = 8;
/** The smallest payload: a sequence number, a change type and an empty key. */
const CONTENT_BYTES_MIN = 11;
/**
 * The maximum size of a WAL entry: the largest key and value, plus 128 bytes for all other fields.
 */
export const ENTRY_BYTES_MAX = KEY_BYTES_MAX + SYSTEM_KEY_EXTRA_BYTES + VALUE_BYTES_MAX + 128;

/**
 * Encodes WAL entries into one buffer.
 * @param isChecked whether to compute checksums; if false, they are written as zeros
 */
export function encodeEntries(entries: readonly WalEntry[], isChecked: boolean): Uint8Array {
  const sizes = entries.map(contentSize);
  const writer = new ByteWriter(sizes.reduce((sum, size) => sum + FRAME_BYTES + size, 0));
  for (const [i, entry] of entries.entries()) {
    length.write(sizes[i]!, writer);
    checksum.write(0, writer);
    writeContent(entry, writer);
  }
  const bytes = writer.bytes();
  if (isChecked) addChecksums(bytes, sizes);
  return bytes;
}

/** The encoded size of a WAL entry in bytes, including its length and checksum fields. */
export function entrySize(entry: Omit<WalEntry, 'number'>): number {
  return FRAME_BYTES + contentSize(entry);
}

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    all.set(part, offset);
    offset += part.length;
  }
  return all;
}

function contentSize({ key, record }: Omit<WalEntry, 'number'>): number {
  return counter.size(0) + 1 + storageKeyField.size(key) + (record ? recordField.size(record) : 0);
}

function writeContent({ number, key, record }: WalEntry, writer: ByteWriter): void {
  counter.write(number, writer);
  change.write(record ? 'put' : 'remove', writer);
  storageKeyField.write(key, writer);
  if (record) recordField.write(record, writer);
}

/**
 * Fills in the checksum of each encoded entry.
 * @param sizes the payload size of each entry
 */
function addChecksums(bytes: Uint8Array, sizes: readonly number[]): void {
  let start = FRAME_BYTES;
  for (const size of sizes) {
    const sum = crc32(bytes, start, start + size);
    // Write the checksum byte by byte. Creating a DataView would make V8 move a small array off the
    // heap, which costs more than computing the CRC.
    for (let i = 0; i < 4; i++) bytes[start - 4 + i] = sum >>> (8 * i);
    start += size + FRAME_BYTES;
  }
}

/** Decodes WAL entries at any offset of a buffer, which may contain corrupt data. */
export class EntryDecoder {
  private readonly reader: ByteReader;

  /** @param isChecked whether to verify checksums */
  constructor(
    readonly bytes: Uint8Array,
    private readonly isChecked: boolean,
  ) {
    this.reader = new ByteReader(bytes);
  }

  /**
   * Returns the total size of the entry at `offset` according to its length field, or undefined if
   * that length is impossible.
   */
  sizeAt(offset: number): number | undefined {
    this.reader.goTo(offset, this.bytes.length);
    const size = FRAME_BYTES + length.read(this.reader);
    return size >= FRAME_BYTES + CONTENT_BYTES_MIN && size <= ENTRY_BYTES_MAX ? size : undefined;
  }

  /** Returns the sequence number of the entry at `offset`, without verifying its checksum. */
  numberAt(offset: number): number {
    this.reader.goTo(offset + FRAME_BYTES, this.bytes.length);
    return counter.read(this.reader);
  }

  /**
   * Decodes the entry at `offset`, or returns undefined if it is invalid. All `size` bytes must be
   * in the buffer.
   */
  entryAt(offset: number, size: number): WalEntry | undefined {
    const { bytes, reader } = this;
    reader.goTo(offset + 4, offset + size);
    const sum = checksum.read(reader);
    if (this.isChecked && sum !== crc32(bytes, offset + FRAME_BYTES, offset + size))
      return undefined;
    const number = counter.read(reader);
    const kind = change.read(reader);
    const key = storageKeyField.read(reader);
    const record = kind === 'put' ? recordField.read(reader) : undefined;
    return reader.intact() ? { number, key, record } : undefined;
  }
}
