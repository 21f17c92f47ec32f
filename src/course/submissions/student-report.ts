/** Totals the grades of one student's logs. */

import { type Assignment, ASSIGNMENT_POINTS, ASSIGNMENTS } from '../grade/detect-scenario';
import type { GradedLog } from './log-grader';

/** A graded log, or the reason why it could not be graded. */
export type LogReport = GradedLog | { readonly log: string; readonly problem: string };

export interface StudentReport {
  readonly student: string;
  /** Points earned, summed over all scenarios for which the student has a log. */
  readonly points: number;
  readonly of: number;
  /**
   * Scenarios for which the student has more than one log. Only the lowest-scoring log is counted.
   */
  readonly severalLogsOf: readonly string[];
  /** The assignments that have at least one graded log. */
  readonly assignments: readonly AssignmentReport[];
  readonly logs: readonly LogReport[];
}

/** A student's total score for one assignment. A scenario without a log earns no points. */
interface AssignmentReport {
  readonly assignment: Assignment;
  readonly points: number;
  readonly of: number;
  /** Scenarios without a graded log. */
  readonly noLogOf: readonly string[];
}

/**
 * Totals one student's grades. If a scenario has several logs, the lowest score counts, so
 * submitting extra logs gains nothing.
 * @param isHandedIn whether to compute totals per assignment
 */
export function buildStudentReport(
  student: string,
  logs: readonly LogReport[],
  isHandedIn: boolean,
): StudentReport {
  const counting = new Map<string, GradedLog>();
  const severalLogsOf = new Set<string>();
  for (const log of logs) {
    if ('problem' in log) continue;
    const other = counting.get(log.scenario);
    if (other !== undefined) severalLogsOf.add(log.scenario);
    if (other === undefined || log.grade.points < other.grade.points) {
      counting.set(log.scenario, log);
    }
  }
  const grades = [...counting.values()].map(({ grade }) => grade);
  return {
    student,
    points: grades.reduce((sum, grade) => sum + grade.points, 0),
    of: grades.reduce((sum, grade) => sum + grade.of, 0),
    severalLogsOf: [...severalLogsOf],
    assignments: isHandedIn ? totalAssignments(counting) : [],
    logs,
  };
}

function totalAssignments(counting: ReadonlyMap<string, GradedLog>): AssignmentReport[] {
  return (Object.keys(ASSIGNMENTS) as Assignment[]).flatMap((assignment) => {
    const names: readonly string[] = ASSIGNMENTS[assignment];
    const noLogOf = names.filter((name) => !counting.has(name));
    if (noLogOf.length === names.length) return [];
    const points = names.reduce((sum, name) => sum + (counting.get(name)?.grade.points ?? 0), 0);
    return [{ assignment, points, of: ASSIGNMENT_POINTS, noLogOf }];
  });
}
