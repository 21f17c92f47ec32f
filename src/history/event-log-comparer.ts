/** Compares a run in progress with the event log of an earlier run. */

import { InputError, escapeControlCharacters } from '../common/input-error';
import type { EventSink, EventView, EventName } from '../host/base/events';
import { EventLogWriter, type EventsHeader, readEventLine } from './event-log';

/** The first line at which the event logs of two runs differ. */
export interface DifferentLine {
  /** The line in the earlier log; undefined if the earlier run had already ended. */
  readonly before: string | undefined;
  /** The line from this run; undefined if this run has already ended. */
  readonly now: string | undefined;
}

/** How the event log of the earlier run ended. */
export type EventLogEnd =
  /** The log is complete: it ends with a footer line. */
  | 'complete'
  /** The log is truncated: it has no footer. */
  | 'cut off'
  /** The log has an invalid line. `damage` gives its location and the error. */
  | { readonly damage: string };

export class EventLogComparer implements EventSink {
  readonly kinds: readonly EventName[];
  /** The first difference, once one is found. */
  difference: DifferentLine | undefined;
  /** How the earlier log ended; undefined while it has more lines. */
  end: EventLogEnd | undefined;
  private readonly lines: EventLogWriter;
  private isHeader = true;

  /**
   * @param next returns the next line after the header with its location, or undefined at the end
   * of the file; may throw an InputError
   */
  constructor(
    header: EventsHeader,
    private readonly next: () => { readonly place: string; readonly line: string } | undefined,
  ) {
    this.lines = new EventLogWriter(header, Infinity, (line) => {
      if (this.isHeader) this.isHeader = false;
      else this.compare(line);
    });
    this.kinds = this.lines.kinds;
  }

  on(event: EventView): void {
    if (!this.isDone) this.lines.on(event);
  }

  /** True once a difference is found or the earlier log has ended. */
  get isDone(): boolean {
    return this.difference !== undefined || this.end !== undefined;
  }

  /** Call when the run ends. Any event left in the earlier log counts as a difference. */
  finish(): void {
    if (this.isDone) return;
    const before = this.nextEvent();
    if (before !== undefined) this.difference = { before, now: undefined };
  }

  private compare(now: string): void {
    const before = this.nextEvent();
    // Report no difference if the lines match, or if the earlier log has no more lines.
    if (before === undefined || before === now) return;
    this.difference = { before: escapeControlCharacters(before), now };
  }

  /**
   * Returns the next event line of the earlier log, or undefined at its end. An invalid line is
   * treated as the end of the log, because an exception thrown here would be reported as a node
   * crash.
   */
  private nextEvent(): string | undefined {
    try {
      const found = this.next();
      if (found !== undefined && readEventLine(found.place, found.line) !== undefined) {
        return found.line;
      }
      this.end = found === undefined ? 'cut off' : 'complete';
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      this.end = { damage: error.message };
    }
    return undefined;
  }
}
