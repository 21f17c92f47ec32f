/** Reads the entries of a WAL or snapshot file, which may be truncated or corrupt. */

import type { ChunkedFile } from './chunked-file';
import type { DiskTask } from './disk-task';
import { HEADER_BYTES } from './file-header';
import { ENTRY_BYTES_MAX, EntryDecoder, type WalEntry } from './wal-format';

/**
 * Describes the bytes after the last readable entry. `nothing` means that there are none, `torn`
 * that a crash interrupted the last write, and `damaged` that corrupt bytes are followed by a valid
 * entry.
 */
export type WalTail = 'nothing' | 'torn' | 'damaged';

/**
 * Reads a file's entries in order. With checksums disabled, a corrupt entry is accepted if it can
 * still be decoded, and treated as a torn write if it cannot.
 */
export class WalReader {
  /** The offset after the last entry read; 0 if the header is invalid. */
  end: number;
  /** The sequence number of the last entry read. */
  last: number | undefined;
  private decoder: EntryDecoder | undefined;
  /**
   * How many more bytes may be checksummed while searching for a valid entry after corruption.
   * Without a limit, stored values that resemble entries could make the search quadratic.
   */
  private searchBudget: number;

  /**
   * @param isChecked whether to verify checksums
   * @param next the sequence number that the first entry must have; by default, any is accepted
   * @param limit the file offset at which to stop reading
   */
  constructor(
    private readonly file: ChunkedFile,
    private readonly isChecked: boolean,
    private next?: number,
    readonly limit = file.size,
  ) {
    this.end = file.version === undefined ? 0 : HEADER_BYTES;
    this.searchBudget = 16 * limit;
  }

  /** Returns the next entry, or undefined at the end of the file or at an invalid entry. */
  *read(): DiskTask<WalEntry | undefined> {
    const { file, end } = this;
    if (end === 0) return undefined;
    if (!file.holds(end, ENTRY_BYTES_MAX)) yield* file.read(end, ENTRY_BYTES_MAX);
    const size = this.sizeAt(end);
    if (size === undefined) return undefined;
    const entry = this.chunk.entryAt(end - file.start, size);
    if (entry === undefined) return undefined;
    if (this.next !== undefined && entry.number !== this.next) return undefined;
    this.end += size;
    this.next = entry.number + 1;
    this.last = entry.number;
    return entry;
  }

  /**
   * Determines whether the rest of the file is empty, a torn write or corrupt. Call it after `read`
   * has returned undefined.
   * @param highest the highest sequence number known so far, from any file
   */
  *classifyTail(highest: number): DiskTask<WalTail> {
    if (this.end === this.limit) return 'nothing';
    if (!this.isChecked) return 'torn';
    // Ignore candidate entries with an impossibly high sequence number: a file cannot hold more
    // entries than bytes. If no entry has been read yet, accept any sequence number.
    const numberMax = highest === 0 ? undefined : highest + 1 + this.limit;
    const found = yield* this.search(this.end, this.limit, numberMax);
    return found !== undefined || this.searchBudget <= 0 ? 'damaged' : 'torn';
  }

  /**
   * Skips corrupt bytes up to the next valid entry, and returns false if there is none. Call it
   * after `read` has returned undefined.
   */
  *skipDamage(): DiskTask<boolean> {
    const { end, limit } = this;
    // Before scanning byte by byte, try the offset that the damaged entry's length field points to.
    // A scan could mistake bytes inside that entry's value for a real entry.
    const after = end + (this.sizeAt(end) ?? 0);
    // Binary values often resemble a length field, and checksumming them all would exhaust the
    // budget. A file has fewer entries than bytes, which rules out most by their sequence number.
    const numberMax = this.last === undefined ? undefined : this.last + limit;
    const found =
      (yield* this.search(end, end + 1)) ??
      (yield* this.search(after, after + 1)) ??
      (yield* this.search(end, limit, numberMax));
    if (found === undefined) return false;
    this.end = found;
    this.next = undefined;
    return true;
  }

  /**
   * Searches a byte range for a valid entry with a higher sequence number than the last one read,
   * and returns its offset.
   */
  private *search(
    from: number,
    to: number,
    numberMax = Number.MAX_SAFE_INTEGER,
  ): DiskTask<number | undefined> {
    const { file, next = 1 } = this;
    for (let offset = Math.max(from, 1); offset < to && this.searchBudget > 0; offset++) {
      if (!file.holds(offset, ENTRY_BYTES_MAX)) yield* file.read(offset, ENTRY_BYTES_MAX);
      const size = this.sizeAt(offset);
      if (size === undefined) continue;
      const number = this.chunk.numberAt(offset - file.start);
      if (number < next || number > numberMax) continue;
      if (this.chunk.entryAt(offset - file.start, size) !== undefined) return offset;
      this.searchBudget -= size;
    }
    return undefined;
  }

  private sizeAt(offset: number): number | undefined {
    const size = this.chunk.sizeAt(offset - this.file.start);
    return size !== undefined && offset + size <= this.limit ? size : undefined;
  }

  private get chunk(): EntryDecoder {
    const { chunk } = this.file;
    if (this.decoder?.bytes !== chunk) this.decoder = new EntryDecoder(chunk, this.isChecked);
    return this.decoder;
  }
}
