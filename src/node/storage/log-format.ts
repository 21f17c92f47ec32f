/**
 * A log as bytes: a header, then entries one after another, each its length, its checksum and its content.
 * Numbers rise by one from entry to entry, so that none is missing unnoticed.
 */

import { ByteReader, ByteWriter, counter, oneOf, unsigned } from '../fields';
import { nameField, recordField, type StoredRecord } from '../store/record';
import { crc32 } from './crc32';
import { HEADER_BYTES, versionOf } from './file-header';

/** One change of what is stored. */
export interface LogEntry {
  /** 1 for the first that a storage ever made, one more for each. */
  readonly number: number;
  readonly key: string;
  /** What is stored under the key from then on; undefined for a key that was removed. */
  readonly record: StoredRecord | undefined;
}

/**
 * What follows the entries of a log: `nothing`; a `torn` end, the beginning of what was being written when
 * the power went; or, because an entry that is whole follows, damage.
 */
export type Rest = 'nothing' | 'torn' | 'damaged';

const length = unsigned(0xffff_ffff);
const checksum = unsigned(0xffff_ffff);
const change = oneOf('put', 'remove');
/** Before the content: its length and its checksum. */
const FRAME_BYTES = 8;
/** Of the smallest entry: number, kind and an empty key. */
const CONTENT_BYTES_MIN = 11;

/**
 * The bytes of entries.
 * @param isChecked whether they have checksums; without they have zeros
 */
export function entriesBytes(entries: readonly LogEntry[], isChecked: boolean): Uint8Array {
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

/** How many bytes an entry takes. */
export function entrySize(entry: LogEntry): number {
  return FRAME_BYTES + contentSize(entry);
}

/** Bytes one after another. */
export function joined(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    all.set(part, offset);
    offset += part.length;
  }
  return all;
}

function contentSize({ number, key, record }: LogEntry): number {
  return counter.size(number) + 1 + nameField.size(key) + (record ? recordField.size(record) : 0);
}

function writeContent({ number, key, record }: LogEntry, writer: ByteWriter): void {
  counter.write(number, writer);
  change.write(record ? 'put' : 'remove', writer);
  nameField.write(key, writer);
  if (record) recordField.write(record, writer);
}

/** @param sizes of the entries' contents */
function addChecksums(bytes: Uint8Array, sizes: readonly number[]): void {
  let start = FRAME_BYTES;
  for (const size of sizes) {
    const sum = crc32(bytes, start, start + size);
    // Byte by byte: for a DataView the engine moves a small array off its heap, which takes longer than the sum.
    for (let i = 0; i < 4; i++) bytes[start - 4 + i] = sum >>> (8 * i);
    start += size + FRAME_BYTES;
  }
}

/**
 * Reads a log entry by entry, whatever its bytes are. Without checksums damage is taken for content wherever
 * it can be read as such, and whatever cannot for the torn end.
 */
export class LogReader {
  /** Where the entries that were read end. */
  end = 0;
  /** The number of the entry that was read last; undefined where none was. */
  last: number | undefined;
  private readonly frame: ByteReader;
  private readonly content: ByteReader;

  /**
   * @param isChecked whether checksums are looked at
   * @param next the number of the next entry; any unless given
   */
  constructor(
    private readonly bytes: Uint8Array,
    private readonly isChecked: boolean,
    private next?: number,
  ) {
    this.frame = new ByteReader(bytes);
    this.content = new ByteReader(bytes);
    if (versionOf(bytes) !== undefined) this.end = HEADER_BYTES;
  }

  /** The next entry; undefined where no more follow. */
  read(): LogEntry | undefined {
    if (this.end === 0) return undefined;
    const size = this.sizeAt(this.end);
    const entry = size === undefined ? undefined : this.entryAt(this.end, size);
    if (entry === undefined) return undefined;
    if (this.next !== undefined && entry.number !== this.next) return undefined;
    this.end += FRAME_BYTES + size!;
    this.next = entry.number + 1;
    this.last = entry.number;
    return entry;
  }

  /** What there is after the last entry that was read. */
  rest(): Rest {
    if (this.end === this.bytes.length) return 'nothing';
    return this.isChecked && this.entryFollows() ? 'damaged' : 'torn';
  }

  /** True where an entry of a later number than was read last begins anywhere. */
  private entryFollows(): boolean {
    const { bytes, end, next = 1 } = this;
    // What looks like entries in a value may have their checksums computed over and over: not without end.
    let left = 16 * bytes.length;
    for (let offset = end; offset < bytes.length && left > 0; offset++) {
      const size = this.sizeAt(offset);
      if (size === undefined) continue;
      this.content.goTo(offset + FRAME_BYTES, bytes.length);
      const number = counter.read(this.content);
      // Each entry between would have taken some bytes.
      if (number < next || number > next + bytes.length) continue;
      if (this.entryAt(offset, size) !== undefined) return true;
      left -= size;
    }
    return left <= 0;
  }

  /** How many bytes of content an entry has that begins at an offset; undefined where none can. */
  private sizeAt(offset: number): number | undefined {
    this.frame.goTo(offset, this.bytes.length);
    const size = length.read(this.frame);
    checksum.read(this.frame);
    return size >= CONTENT_BYTES_MIN && size <= this.frame.remaining() ? size : undefined;
  }

  private entryAt(offset: number, size: number): LogEntry | undefined {
    const { bytes, frame, content } = this;
    frame.goTo(offset + 4, bytes.length);
    const sum = checksum.read(frame);
    const start = offset + FRAME_BYTES;
    if (this.isChecked && sum !== crc32(bytes, start, start + size)) return undefined;
    content.goTo(start, start + size);
    const number = counter.read(content);
    const kind = change.read(content);
    const key = nameField.read(content);
    const record = kind === 'put' ? recordField.read(content) : undefined;
    return content.intact() ? { number, key, record } : undefined;
  }
}
