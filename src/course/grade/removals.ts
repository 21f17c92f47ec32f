/** Collects the distinct `removed` lines of a log and the nodes that they name. */

import type { LogEntry } from '../dbg-log';
import { GradingBudget } from './grading-budget';
import { formatLogLine } from './line-sample';

const ADDRESS = /-?[0-9]{1,3}(?:\.-?[0-9]{1,3}){3}:-?[0-9]+/g;

/** A parsed removal line. */
export interface RemovalLine {
  readonly observer: string;
  /** The address of the removed node; empty if the line names none. */
  readonly name: string;
  readonly text: string;
  readonly line: number | undefined;
}

export class Removals {
  private readonly budget = new GradingBudget(64);
  /** Maps each distinct line to its line number. */
  private readonly lines = new Map<string, number | undefined>();
  private readonly naming = new Map<string, number>();

  add(entry: LogEntry): void {
    const line = formatLogLine(entry);
    if (this.lines.has(line) || !this.budget.tryReserve(entry)) return;
    this.lines.set(line, entry.line);
    for (const name of new Set([entry.address, ...(entry.text.match(ADDRESS) ?? [])])) {
      this.naming.set(name, this.countNaming(name) + 1);
    }
  }

  /** Number of lines discarded because the memory budget was exhausted. */
  get discarded(): number {
    return this.budget.discarded;
  }

  get count(): number {
    return this.lines.size;
  }

  /**
   * Counts the removal lines that mention a node, either as the removed node or as the logging
   * node.
   */
  countNaming(name: string): number {
    return this.naming.get(name) ?? 0;
  }

  *all(): Generator<RemovalLine> {
    for (const [text, line] of this.lines) {
      const end = text.indexOf(' ', 1);
      const [name = ''] = text.slice(end).match(ADDRESS) ?? [];
      yield { observer: text.slice(1, end), name, text, line };
    }
  }
}
