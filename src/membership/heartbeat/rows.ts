/**
 * The member table rows of a message, in memory. Gossip in a large cluster is limited by memory
 * traffic, so rows are packed into one word each if they all fit. Both forms have the same size,
 * digest and encoding.
 *
 * Several messages may share an array, so words must not be modified once written.
 */

/** Consecutive [address, incarnation, heartbeat] rows, stored in `words` from `start` to `end`. */
export interface WideRows {
  readonly words: Int32Array;
  readonly start: number;
  readonly end: number;
}
export const ROW_WORDS = 3;

/** Rows that `packRow` returned, stored in `packed` from `start` to `end`. */
export interface PackedRows {
  readonly packed: Int32Array;
  readonly start: number;
  readonly end: number;
}

export type Rows = WideRows | PackedRows;

/**
 * Returns a row as one non-negative word. Returns -1 unless the incarnation is 0, and the address
 * and heartbeat have at most 15 bits. The hot loops of `MemberTable` and `Digest` repeat this layout.
 */
export function packRow(address: number, incarnation: number, heartbeat: number): number {
  const fits = ((address >>> 15) | incarnation | (heartbeat >>> 15)) === 0;
  return fits ? (address << 16) | heartbeat : -1;
}

export function packedAddress(word: number): number {
  return word >> 16;
}

export function packedHeartbeat(word: number): number {
  return word & 0xffff;
}

export function countRows(rows: Rows): number {
  return (rows.end - rows.start) / ('packed' in rows ? 1 : ROW_WORDS);
}

/** Returns the same rows with three words each. */
export function widen(rows: Rows): WideRows {
  if (!('packed' in rows)) return rows;
  const words = new Int32Array(countRows(rows) * ROW_WORDS);
  for (let i = rows.start, at = 0; i < rows.end; i++, at += ROW_WORDS) {
    words[at] = packedAddress(rows.packed[i]!);
    words[at + 2] = packedHeartbeat(rows.packed[i]!);
  }
  return { words, start: 0, end: words.length };
}

/**
 * The size, in 32-bit words, of a buffer for outgoing member table rows. Many messages share one
 * buffer, because allocating small typed arrays is expensive.
 */
const PAGE_WORDS = 4096;

/** Writes member table rows for outgoing messages into shared buffers. */
export class RowWriter {
  private words = new Int32Array(0);
  private start = 0;
  private end = 0;

  /** Starts a message and reserves space for up to `rows` wide rows. */
  begin(rows: number): void {
    this.reserve(rows * ROW_WORDS);
  }

  add(address: number, incarnation: number, heartbeat: number): void {
    const { words, end } = this;
    words[end] = address;
    words[end + 1] = incarnation;
    words[end + 2] = heartbeat;
    this.end = end + ROW_WORDS;
  }

  /** Returns the member table rows that were added since the last call to `begin`. */
  finish(): WideRows {
    return { words: this.words, start: this.start, end: this.end };
  }

  /** Writes a whole message of packed rows. */
  writePacked(first: number, others: Int32Array): PackedRows {
    this.reserve(1 + others.length);
    const { words, start } = this;
    words[start] = first;
    words.set(others, start + 1);
    this.end = start + 1 + others.length;
    return { packed: words, start, end: this.end };
  }

  private reserve(words: number): void {
    if (this.end + words > this.words.length) {
      this.words = new Int32Array(Math.max(PAGE_WORDS, words));
      this.end = 0;
    }
    this.start = this.end;
  }
}
