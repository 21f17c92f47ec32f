/**
 * A streaming parser for a dbg.log written by any program. Like the course's graders, it splits
 * lines at single spaces: field 2 is the address, field 3 is `[t]`, and the text starts at field 4.
 * A malformed line that has these fields still becomes an entry, but is also counted as malformed.
 */

import { Utf8Converter } from '../common/text-encoding';
import type { LogEntry } from './dbg-log';

/**
 * Maximum line length in bytes; longer lines are skipped. Normal dbg.log lines are a few hundred
 * bytes at most.
 */
export const LINE_BYTES_MAX = 4096;

const NEWLINE = 10;
const RETURN = 13;
const TICK = /^\[[0-9]{1,9}\]$/;
/**
 * Matches a log line without a node address. The course's original programs write their first entry
 * this way.
 */
const NO_ADDRESS = /^ \[[0-9]{1,9}\] /;

/** The number of log lines with a given problem, and the line number of the first one. */
export interface LineCount {
  readonly count: number;
  readonly first: number | undefined;
}

export class DbgLogReader {
  /** Lines that do not match ` ADDRESS [t] TEXT`, except for empty lines and the header. */
  malformed: LineCount = { count: 0, first: undefined };
  /** Lines skipped for exceeding LINE_BYTES_MAX. */
  tooLong: LineCount = { count: 0, first: undefined };
  entries = 0;
  private lines = 0;
  private readonly converter = new Utf8Converter();
  private readonly decoder = new TextDecoder();
  /** Buffers a line that spans several input chunks, up to LINE_BYTES_MAX bytes. */
  private readonly partial = new Uint8Array(LINE_BYTES_MAX);
  private partialLength = 0;

  /** @param onEntry receives each entry */
  constructor(private readonly onEntry: (entry: LogEntry) => void) {}

  /** Consumes the next chunk of the file. The caller may reuse the buffer afterward. */
  add(bytes: Uint8Array): void {
    this.addUtf8(this.converter.add(bytes));
  }

  /** Flushes the last line if it has no line terminator. */
  finish(): void {
    this.addUtf8(this.converter.finish());
    if (this.partialLength > 0) this.endLine(new Uint8Array());
  }

  private addUtf8(bytes: Uint8Array): void {
    let start = 0;
    for (let end = bytes.indexOf(NEWLINE); end >= 0; end = bytes.indexOf(NEWLINE, start)) {
      this.endLine(bytes.subarray(start, end));
      start = end + 1;
    }
    this.appendPartial(bytes.subarray(start));
  }

  private appendPartial(bytes: Uint8Array): void {
    // A line that overflows the buffer will be skipped, so only its length matters.
    const isFitting = this.partialLength + bytes.length <= LINE_BYTES_MAX;
    if (isFitting) this.partial.set(bytes, this.partialLength);
    this.partialLength += bytes.length;
  }

  private endLine(rest: Uint8Array): void {
    this.lines++;
    let line = rest;
    if (this.partialLength > 0) {
      this.appendPartial(rest);
      line = this.partial.subarray(0, this.partialLength);
    }
    const length = Math.max(line.length, this.partialLength);
    this.partialLength = 0;
    if (length > LINE_BYTES_MAX) this.tooLong = this.countLine(this.tooLong);
    else if (line[length - 1] === RETURN) this.read(line.subarray(0, -1));
    else this.read(line);
  }

  private read(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    const content = this.decoder.decode(bytes);
    const isUnaddressed = this.entries === 0 && NO_ADDRESS.test(content);
    const line = isUnaddressed ? ` ${content}` : content;
    const first = line.indexOf(' ');
    const second = line.indexOf(' ', first + 1);
    const third = second < 0 ? -1 : line.indexOf(' ', second + 1);
    if (third < 0) {
      // Do not count the first line as malformed. It is the header (normally `131`), which the
      // course's graders ignore.
      if (this.lines > 1) this.malformed = this.countLine(this.malformed);
      return;
    }
    const address = line.slice(first + 1, second);
    const tick = line.slice(second + 1, third);
    const time = TICK.test(tick) ? Number(tick.slice(1, -1)) : NaN;
    const isWellFormed = first === 0 && (address !== '' || isUnaddressed) && time >= 0;
    if (!isWellFormed) this.malformed = this.countLine(this.malformed);
    this.entries++;
    this.onEntry({ address, time, text: line.slice(third + 1), line: this.lines });
  }

  private countLine({ count, first }: LineCount): LineCount {
    return { count: count + 1, first: first ?? this.lines };
  }
}
