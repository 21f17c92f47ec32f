/** Samples log lines for display: keeps the first few and counts the rest. */

import { dbgLogLine, type LogEntry } from '../dbg-log';
import { escapeControlCharacters } from '../../common/input-error';

const SHOWN_MAX = 3;
const LENGTH_MAX = 200;

/** A line of a log, shortened and without control characters. */
export interface ShownLine {
  readonly text: string;
  /** The 1-based line number in the file, if known. */
  readonly line?: number;
}

/** A set of log lines, given as a count and the first three lines. */
export interface LogLines {
  readonly count: number;
  readonly first: readonly ShownLine[];
}

export class LineSample implements LogLines {
  count = 0;
  readonly first: ShownLine[] = [];

  add(text: string, line?: number): void {
    this.count++;
    if (this.first.length >= SHOWN_MAX) return;
    this.first.push({ text: sanitizeLine(text), ...(line === undefined ? {} : { line }) });
  }

  addEntry(entry: LogEntry): void {
    this.add(formatLogLine(entry), entry.line);
  }

  /** Merges another sample into this one. */
  addAll({ count, first }: LogLines): void {
    for (const { text, line } of first) this.add(text, line);
    this.count += count - first.length;
  }
}

/** Formats an entry as a log line, without the leading line break. */
export function formatLogLine(entry: LogEntry): string {
  return dbgLogLine(entry).slice(1);
}

/** Truncates text from a log and escapes control characters, so that it is safe to print. */
export function sanitizeLine(text: string): string {
  return escapeControlCharacters(
    text.length > LENGTH_MAX ? `${text.slice(0, LENGTH_MAX)}...` : text,
  );
}
