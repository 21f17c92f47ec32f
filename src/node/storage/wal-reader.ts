/** Reads the entries of a WAL or a snapshot, and tolerates arbitrary bytes. */

import type { ChunkedFile } from './chunked-file';
import type { DiskTask } from './disk-task';
import { HEADER_BYTES } from './file-header';
import { ENTRY_BYTES_MAX, EntryDecoder, type WalEntry } from './wal-format';

/**
 * What follows the readable entries: `nothing`, a `torn` write that a crash interrupted, or a
 * `damaged` range, which has a valid entry after it.
 */
export type WalTail = 'nothing' | 'torn' | 'damaged';

/**
 * Reads a file's entries in order. If checksums are disabled, corruption goes undetected when the
 * entry still decodes, and is otherwise treated as a torn write.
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
   * @param next the number that the first entry must have; any by default
   * @param limit the offset at which entries end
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

  /** The next entry; undefined at the end, or at the first invalid one. */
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
    // Bound the sequence number to search for: the file cannot hold more entries than bytes. There
    // is no bound if no number is known, because the snapshot may be missing too.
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
    // Try the damaged entry's own length first: its value may contain bytes that look like entries.
    const after = end + (this.sizeAt(end) ?? 0);
    const found =
      (yield* this.search(end, end + 1)) ??
      (yield* this.search(after, after + 1)) ??
      (yield* this.search(end, limit));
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
