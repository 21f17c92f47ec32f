/** Reads a UTF-8 file of any size piece by piece, and tracks the line number. */

import { isUtf8 } from 'node:buffer';
import { FormatError, LINE_BYTES_MAX } from './dump-format';

/** Fills a buffer from a file offset. Returns the number of bytes read, which is 0 at the end. */
export type ReadAt = (into: Buffer, position: number) => number;

const CHUNK_BYTES = 65_536;
const LINE_FEED = 0x0a;
const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];
const WHITESPACE = ' \t\r\n';

export class TextScanner {
  /** The line of the last character that `peek` returned, starting at 1. */
  line = 1;
  /** Grows to hold the longest piece of text, which `takeUntil` limits. */
  private buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  /** The unread bytes are those of `buffer` from `start` up to `end`. */
  private start = 0;
  private end = 0;
  /** The file offset that corresponds to `end`. */
  private position = 0;

  constructor(private readonly read: ReadAt) {
    if (BYTE_ORDER_MARK.every((byte, i) => this.byteAt(i) === byte))
      this.start += BYTE_ORDER_MARK.length;
  }

  /** Skips whitespace and returns the next byte as a character, or undefined at the end. */
  peek(): string | undefined {
    for (let lines = 0, byte; (byte = this.byteAt(0)) !== undefined; this.start++) {
      const character = String.fromCharCode(byte);
      if (!WHITESPACE.includes(character)) {
        this.line += lines;
        return character;
      }
      if (byte === LINE_FEED) lines++;
    }
    return undefined;
  }

  isAtLineEnd(): boolean {
    return (this.byteAt(0) ?? LINE_FEED) === LINE_FEED;
  }

  /** Consumes the next character after any whitespace if it is the expected one. */
  accept(expected: string): boolean {
    const isFound = this.peek() === expected;
    if (isFound) this.start++;
    return isFound;
  }

  /**
   * Consumes text up to, but excluding, the end of the line or the first byte that `isEnd` accepts.
   * @throws FormatError if the text is too long or is not UTF-8
   */
  takeUntil(isEnd: (byte: number) => boolean = () => false): string {
    let length = 0;
    for (let byte; (byte = this.byteAt(length)) !== undefined; length++) {
      if (byte === LINE_FEED || isEnd(byte)) break;
      if (length === LINE_BYTES_MAX)
        throw new FormatError(`an entry is longer than ${LINE_BYTES_MAX} bytes`);
    }
    const bytes = this.buffer.subarray(this.start, (this.start += length));
    if (isUtf8(bytes)) return bytes.toString();
    throw new FormatError(
      'the text is not valid UTF-8; the file is damaged or has another encoding',
    );
  }

  /** Returns the unread byte at an offset, or undefined if the file ends before it. */
  private byteAt(offset: number): number | undefined {
    while (this.start + offset >= this.end) if (!this.fill()) return undefined;
    return this.buffer[this.start + offset];
  }

  private fill(): boolean {
    const unread = this.buffer.subarray(this.start, this.end);
    if (unread.length === this.buffer.length) this.buffer = Buffer.allocUnsafe(2 * unread.length);
    this.end = unread.copy(this.buffer);
    this.start = 0;
    const count = this.read(this.buffer.subarray(this.end), this.position);
    this.end += count;
    this.position += count;
    return count > 0;
  }
}
