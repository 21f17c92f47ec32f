/** Collects the log lines that the store rubric examines, within a memory budget. */

import type { LogEntry } from '../dbg-log';
import type { CourseTest } from '../../scenario/sections/workload';
import { GradingBudget } from './grading-budget';
import { formatLogLine, type LineSample } from './line-sample';

/** A log line that reports the success or failure of an operation. */
export interface OutcomeLine {
  readonly entry: LogEntry;
  /** The text in lowercase. The course's graders ignore case except in keys and values. */
  readonly lowercase: string;
}

/** A line that logs the start of an operation. */
export interface OperationLine {
  readonly entry: LogEntry;
  readonly key: string;
  readonly value: string;
}

export class StoreLines {
  readonly operations: OperationLine[] = [];
  readonly successes: OutcomeLine[] = [];
  readonly fails: OutcomeLine[] = [];
  private readonly operation: string;
  private readonly budget = new GradingBudget(512);

  constructor(test: CourseTest) {
    this.operation = test.toLowerCase();
  }

  add(entry: LogEntry): void {
    const { operation } = this;
    const lowercase = entry.text.toLowerCase();
    if (lowercase.includes(`${operation} operation`)) {
      // The text has the form `OP OPERATION KEY: k VALUE: v`; extract the key and the value.
      const [, , , key = '', , value = ''] = entry.text.split(' ', 6);
      if (this.budget.tryReserve(entry)) this.operations.push({ entry, key, value });
    } else if (lowercase.includes(`${operation} success`)) {
      if (this.budget.tryReserve(entry)) this.successes.push({ entry, lowercase });
    } else if (lowercase.includes(`${operation} fail`)) {
      if (this.budget.tryReserve(entry)) this.fails.push({ entry, lowercase });
    }
  }

  /** Number of lines discarded because the memory budget was exhausted. */
  get discarded(): number {
    return this.budget.discarded;
  }

  /**
   * Returns the operations whose log line contains `time` as a substring. The course's graders
   * match times in the same way.
   */
  operationsWith(time: number | undefined): OperationLine[] {
    if (time === undefined) return [];
    return this.operations.filter(({ entry }) => formatLogLine(entry).includes(String(time)));
  }
}

/** The lines that contain `word`. An undefined or empty word matches nothing. */
export function linesContaining(
  word: string | undefined,
  lines: readonly OutcomeLine[],
): OutcomeLine[] {
  if (word === undefined || word === '') return [];
  return lines.filter(({ entry }) => entry.text.includes(word));
}

export function addEntries(sample: LineSample, lines: readonly OutcomeLine[]): void {
  for (const { entry } of lines) sample.addEntry(entry);
}
