/**
 * A buffer of unread input. Chunks are concatenated only if a line or string spans a chunk
 * boundary.
 */

import { allocate } from './byte-string';

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const EMPTY = allocate(0);
/**
 * Approximate memory overhead of each buffered chunk. It dominates when bytes arrive one at a time.
 */
const CHUNK_OVERHEAD_BYTES = 256;

export class InputBuffer {
  /** Number of unread bytes. */
  length = 0;
  private chunk = EMPTY;
  private offset = 0;
  private queuedChunks: Uint8Array[] = [];

  /** Approximate memory held, including the consumed part of the current chunk. */
  get heldBytes(): number {
    return this.offset + this.length + this.queuedChunks.length * CHUNK_OVERHEAD_BYTES;
  }

  push(chunk: Uint8Array): void {
    this.queuedChunks.push(chunk);
    this.length += chunk.length;
  }

  /** Returns the next byte without consuming it. */
  peek(): number | undefined {
    return this.ensureAvailable(1) ? this.chunk[this.offset] : undefined;
  }

  /** Consumes `count` bytes, or returns undefined if fewer are available. */
  take(count: number): Uint8Array | undefined {
    if (!this.ensureAvailable(count)) return undefined;
    const bytes = this.chunk.subarray(this.offset, this.offset + count);
    this.advance(count);
    return bytes;
  }

  /** Discards up to `limit` bytes, and returns the number discarded. */
  skip(limit: number): number {
    let skipped = 0;
    while (skipped < limit && this.ensureAvailable(1)) {
      const count = Math.min(limit - skipped, this.chunk.length - this.offset);
      this.advance(count);
      skipped += count;
    }
    return skipped;
  }

  /**
   * Consumes a line and returns it without its terminator, or returns undefined if it is
   * incomplete.
   */
  takeLine(): Uint8Array | undefined {
    const end = this.lineEnd();
    if (end < 0) return undefined;
    const hasReturn = end > this.offset && this.chunk[end - 1] === CARRIAGE_RETURN;
    const line = this.chunk.subarray(this.offset, hasReturn ? end - 1 : end);
    this.advance(end + 1 - this.offset);
    return line;
  }

  private advance(count: number): void {
    this.offset += count;
    this.length -= count;
    if (this.offset < this.chunk.length) return;
    // Release the consumed chunk, so that an idle connection does not hold on to its memory.
    this.chunk = EMPTY;
    this.offset = 0;
  }

  /** Returns the index of the next line feed in the current chunk, or -1 if none has arrived. */
  private lineEnd(): number {
    if (!this.ensureAvailable(1)) return -1;
    const end = this.chunk.indexOf(LINE_FEED, this.offset);
    if (end >= 0 || this.queuedChunks.length === 0) return end;
    this.join();
    return this.chunk.indexOf(LINE_FEED, this.offset);
  }

  /**
   * Whether `count` bytes are available. If so, also makes them contiguous in the current chunk.
   */
  private ensureAvailable(count: number): boolean {
    if (count > this.length) return false;
    if (this.offset === this.chunk.length && this.queuedChunks.length > 0) {
      this.chunk = this.queuedChunks.shift() ?? EMPTY;
      this.offset = 0;
    }
    if (this.offset + count > this.chunk.length) this.join();
    return true;
  }

  private join(): void {
    const parts = [this.chunk.subarray(this.offset), ...this.queuedChunks];
    this.chunk = allocate(this.length);
    let end = 0;
    for (const part of parts) {
      this.chunk.set(part, end);
      end += part.length;
    }
    this.offset = 0;
    this.queuedChunks = [];
  }
}
