/** Reads a file of any size while holding one chunk in memory. */

import type { DiskTask } from './disk-task';
import { versionOf } from './file-header';

/**
 * The size of each read. It must exceed the largest WAL entry, because an entry is always decoded
 * from a single chunk.
 */
export const CHUNK_BYTES = 4 * 1024 * 1024;

const NO_BYTES = new Uint8Array(0);

export class ChunkedFile {
  /** The file's format version; undefined if it has no valid header. */
  readonly version: number | undefined;
  /** The file offset of `chunk`. */
  start = 0;

  private constructor(
    readonly name: string,
    readonly exists: boolean,
    readonly size: number,
    public chunk: Uint8Array,
  ) {
    this.version = versionOf(chunk);
  }

  /** Opens a file and reads its first chunk. A missing file is treated as empty. */
  static *open(name: string): DiskTask<ChunkedFile> {
    const { bytes, size = bytes?.length ?? 0 } = yield* readChunk(name, 0);
    return new ChunkedFile(name, bytes !== undefined, size, bytes ?? NO_BYTES);
  }

  /** Whether a byte range is already in memory, ignoring any part beyond the end of the file. */
  holds(offset: number, length: number): boolean {
    const end = Math.min(offset + length, this.size);
    return offset >= this.start && end <= this.start + this.chunk.length;
  }

  /** Returns a range of at most `CHUNK_BYTES`, reading another chunk if necessary. */
  *read(offset: number, length: number): DiskTask<Uint8Array> {
    if (!this.holds(offset, length)) {
      this.chunk = (yield* readChunk(this.name, offset)).bytes ?? NO_BYTES;
      this.start = offset;
      if (!this.holds(offset, length))
        throw new Error(`${this.name} shrank while it was being read`);
    }
    return this.chunk.subarray(offset - this.start, offset - this.start + length);
  }
}

function* readChunk(
  file: string,
  offset: number,
): DiskTask<{ bytes?: Uint8Array | undefined; size?: number | undefined }> {
  const result = yield { kind: 'readFile', file, range: { offset, length: CHUNK_BYTES } };
  if (!result.ok) throw new Error('a task must not be resumed after a failed read');
  return result;
}
