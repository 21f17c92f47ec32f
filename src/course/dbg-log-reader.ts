/**
 * A streaming parser for a dbg.log written by any program. Like the course's graders, it splits
 * lines at single spaces: field 2 is the address, field 3 is `[t]`, and the text starts at field 4.
 * A malformed line that has these fields still becomes an entry, but is also counted as malformed.
 */

import { encodingOf } from '../common/decode-text';
import { utf8Length } from '../host/base/utf8';
import type { LogEntry } from './dbg-log';

/**
 * Maximum line length in bytes; longer lines are skipped. Normal dbg.log lines are a few hundred
 * bytes at most.
 */
export const LINE_BYTES_MAX = 4096;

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
  private decoder: InstanceType<typeof TextDecoder> | undefined;
  /** The start of a line that spans several chunks. */
  private partial = '';
  /** The first line decides, because a value in any other line may contain a CR. */
  private lineEnd: string | undefined;

  /** @param onEntry receives each entry */
  constructor(private readonly onEntry: (entry: LogEntry) => void) {}

  /** Consumes the next chunk of the file. The first must hold all of any byte-order mark. */
  add(bytes: Uint8Array): void {
    this.decoder ??= new TextDecoder(encodingOf(bytes));
    const text = this.partial + this.decoder.decode(bytes, { stream: true });
    this.lineEnd ??= /\n|\r(?=[^\r\n])/.exec(text)?.[0];
    const lines = text.split(this.lineEnd ?? '\n');
    // A longer line will be skipped, so the rest of it does not matter.
    this.partial = lines.pop()!.slice(0, LINE_BYTES_MAX + 1);
    for (const line of lines) this.endLine(line);
  }

  /** Flushes the last line if it has no line terminator. */
  finish(): void {
    const last = this.partial + (this.decoder?.decode() ?? '');
    if (last !== '') this.endLine(last);
  }

  private endLine(line: string): void {
    this.lines++;
    if (utf8Length(line) > LINE_BYTES_MAX) this.tooLong = this.countLine(this.tooLong);
    else this.read(line.endsWith('\r') ? line.slice(0, -1) : line);
  }

  private read(content: string): void {
    if (content === '') return;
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
