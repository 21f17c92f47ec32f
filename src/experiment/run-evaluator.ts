/** Evaluates a run against the course rubric, or against its scenario's expectations. */

import type { RunRecord } from '../history/run';
import { Expectations } from '../analysis/checks/expectations';
import { type ExpectationResult, isExplainable, type Verdict } from '../history/verdict';
import { type Grade, Grader } from '../course/grade/grade';
import { DbgLog, type LogEntry } from '../course/dbg-log';
import { escapeControlCharacters } from '../common/input-error';
import type { CourseScenario, Scenario } from '../scenario/model/scenario';
import type { EventSink } from '../node/base/events';

/** A course test that lost points, or a check that did not have the expected result. */
export interface UnmetExpectation {
  readonly name: string;
  /** The words printed after the name of the check or test, such as `failed` or `lost points`. */
  readonly verb: string;
  readonly reason: string;
  /** The full message to print when only one seed was run. */
  readonly line: string;
  /** True if the check is undecided: the run was too short, or there was nothing to check. */
  readonly isUndecided: boolean;
  /** Whether the `explain` command can give more detail. */
  readonly isExplainable: boolean;
  /** Index of the check or test in the scenario. */
  readonly index: number;
}

export interface RunEvaluation {
  /** The grade, if the scenario is a course scenario. */
  readonly grade?: Grade;
  /**
   * The results of the scenario's expectations; absent if the scenario is graded by the course
   * rubric.
   */
  readonly expected?: readonly ExpectationResult[];
  /**
   * The overall result: `short` if anything failed or lost points, otherwise `unknown` if any check
   * is undecided, and otherwise `good`.
   */
  readonly result: 'good' | 'short' | 'unknown';
  /** A phrase such as `earned all 3 points` or `met all 3 expectations`. */
  readonly summary: string;
  readonly unmet: readonly UnmetExpectation[];
}

/** Grades a course scenario. A bundle that uses only this evaluator omits the checks. */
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

export class RunEvaluator {
  /** The event listeners to attach to the run. */
  readonly sinks: readonly EventSink[];
  private readonly course: CourseEvaluator | undefined;
  private readonly expectations: Expectations;

  /**
   * @param onEntry receives each dbg.log entry; entries are generated only for this callback or for
   * grading
   */
  constructor(scenario: Scenario, onEntry?: (entry: LogEntry) => void) {
    this.course = isCourseScenario(scenario) ? new CourseEvaluator(scenario, onEntry) : undefined;
    const log = this.course?.sinks ?? (onEntry ? [new DbgLog(scenario, onEntry)] : []);
    this.expectations = new Expectations(scenario);
    this.sinks = [...log, ...this.expectations.sinks];
  }

  /** True if no check has failed by tick `now` and none needs a longer run to be decided. */
  isSettled(run: RunRecord, now: number): boolean {
    return this.course === undefined && this.expectations.areSettled(run, now);
  }

  /**
   * Grades the run, or evaluates its expectations.
   * @param run the finished run
   * @param now the first tick that was not run; the scenario's duration by default
   */
  finish(run: RunRecord, now?: number): RunEvaluation {
    return this.course === undefined
      ? evaluateExpectations(this.expectations.finish(run, now))
      : this.course.finish();
  }
}

function isCourseScenario(scenario: Scenario): scenario is CourseScenario {
  return scenario.rubric !== undefined;
}

function evaluateGrade(grade: Grade): RunEvaluation {
  const { points, of, rows } = grade;
  const isFull = points === of;
  const unmet = rows.flatMap((row, index): UnmetExpectation[] => {
    if (row.points === row.of) return [];
    const { test: name, expected, found } = row;
    const reason = `${row.points} of ${row.of} points: ${expected}; found ${found}`;
    const verb = 'lost points';
    const line = `${name}: ${reason}`;
    return [{ name, verb, reason, line, isUndecided: false, isExplainable: true, index }];
  });
  return {
    grade,
    result: isFull ? 'good' : 'short',
    summary: isFull ? `earned all ${of} points` : `earned ${points} of ${of} points`,
    unmet,
  };
}

const VERDICT_LABELS: Readonly<Record<Verdict['verdict'], string>> = {
  pass: 'passed',
  fail: 'failed',
  unknown: 'undecided',
};

function evaluateExpectations(expected: readonly ExpectationResult[]): RunEvaluation {
  const unmet = expected.flatMap(({ verdict, isToFail, result }, index): UnmetExpectation[] => {
    if (result === 'pass') return [];
    const { check: name, reason } = verdict;
    const suggestion = isToFail ? ' (expected to fail)' : '';
    const line = escapeControlCharacters(
      `${name}: ${VERDICT_LABELS[verdict.verdict]}${suggestion}: ${reason}`,
    );
    const isUndecided = result === 'unknown';
    const verb = isUndecided ? 'is undecided' : isToFail ? 'passed unexpectedly' : 'failed';
    return [
      { name, verb, reason, line, isUndecided, isExplainable: isExplainable(verdict), index },
    ];
  });
  const failed = unmet.filter(({ isUndecided }) => !isUndecided).length;
  const open = unmet.length - failed;
  return {
    expected,
    result: failed > 0 ? 'short' : open > 0 ? 'unknown' : 'good',
    summary: describeCounts(expected.length, failed, open) + describeExpectedFailures(expected),
    unmet,
  };
}

/** Returns a suffix such as `; replicated failed as expected`, or an empty string. */
function describeExpectedFailures(expected: readonly ExpectationResult[]): string {
  const failed = expected.filter(({ isToFail, result }) => isToFail && result === 'pass');
  const names = new Set(failed.map(({ verdict }) => verdict.check));
  return names.size === 0 ? '' : `; ${[...names].join(', ')} failed as expected`;
}

/**
 * Picks the check to explain: the first explainable failure, or else the first explainable
 * undecided check.
 */
export function pickCheckToExplain({ unmet }: RunEvaluation): UnmetExpectation | undefined {
  const explained = unmet.filter(({ isExplainable: isExplained }) => isExplained);
  return explained.find(({ isUndecided }) => !isUndecided) ?? explained[0];
}

/** Returns a phrase such as `failed 1 of 3 expectations, and 1 is undecided`. */
function describeCounts(all: number, failed: number, open: number): string {
  if (all === 0) return 'completed with no expectations to check';
  const share = (count: number) =>
    all === 1 ? 'its expectation' : `${count} of ${all} expectations`;
  const undecided = `${open} ${open === 1 ? 'is' : 'are'} undecided`;
  if (failed > 0) return `failed ${share(failed)}${open > 0 ? `, and ${undecided}` : ''}`;
  if (open > 0) return `left ${share(open)} undecided`;
  if (all === 2) return 'met both expectations';
  return `met ${all === 1 ? 'its expectation' : `all ${all} expectations`}`;
}

/** Returns 1 if any run failed, otherwise 3 if any run is undecided, otherwise 0. */
export function exitCodeOf(results: readonly RunEvaluation['result'][]): number {
  if (results.includes('short')) return 1;
  return results.includes('unknown') ? 3 : 0;
}

/** Reports how many runs failed and how many are undecided. At least one count must be positive. */
export function describeFailedRuns(short: number, unknown: number, runs: number): string {
  const undecidedRuns = `${unknown} of ${runs} runs ${unknown === 1 ? 'is' : 'are'} undecided.`;
  if (short === 0) return undecidedRuns;
  const failedRuns = `${short} of ${runs} runs failed.`;
  return unknown === 0 ? failedRuns : `${failedRuns} ${undecidedRuns}`;
}
