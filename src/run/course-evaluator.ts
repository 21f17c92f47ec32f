/** Grades a course scenario. It imports no checks, which keeps them out of the course bundle. */

import { DbgLog, type LogEntry } from '../course/dbg-log';
import { type Grade, Grader } from '../course/grade/grade';
import type { EventSink } from '../host/base/events';
import type { CourseScenario } from '../scenario/model/scenario';
import type { RunEvaluation, UnmetExpectation } from './run-evaluation';

export class CourseEvaluator {
  readonly sinks: readonly EventSink[];
  private readonly grader: Grader;

  /** @param onEntry receives each dbg.log entry */
  constructor(scenario: CourseScenario, onEntry?: (entry: LogEntry) => void) {
    this.grader = new Grader(scenario);
    const dbgLog = new DbgLog(scenario, (entry) => {
      this.grader.add(entry);
      onEntry?.(entry);
    });
    this.sinks = [dbgLog];
  }

  finish(): RunEvaluation {
    return evaluateGrade(this.grader.grade());
  }
}

export function evaluateGrade(grade: Grade): RunEvaluation {
  const { points, of, rows } = grade;
  const isFull = points === of;
  const unmet = rows.flatMap((row, index): UnmetExpectation[] => {
    if (row.points === row.of) return [];
    const { test: name, expected, found } = row;
    const reason = `${row.points} of ${row.of} points: ${expected}; found ${found}`;
    const verb = 'lost points';
    const line = `${name}: ${reason}`;
    const problems = [{ code: 'lostPoints' }];
    return [{ name, verb, reason, problems, line, isUndecided: false, isExplainable: true, index }];
  });
  return {
    grade,
    result: isFull ? 'pass' : 'fail',
    summary: isFull ? `earned all ${of} points` : `earned ${points} of ${of} points`,
    unmet,
  };
}
