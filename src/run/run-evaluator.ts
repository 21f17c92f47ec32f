/** Evaluates a run against the course rubric, or against its scenario's expectations. */

import type { RunRecord } from '../history/run';
import { type EvaluatedCheck, Expectations } from '../analysis/checks/expectations';
import { type ExpectationResult, isExplainable, type Verdict } from '../history/verdict';
import { DbgLog, type LogEntry } from '../course/dbg-log';
import { escapeControlCharacters } from '../common/input-error';
import { type Scenario, isCourseScenario } from '../scenario/model/scenario';
import type { EventSink } from '../host/base/events';
import { CourseEvaluator } from './course-evaluator';
import { type RunEvaluation, undecidedCoverage, type UnmetExpectation } from './run-evaluation';
import { worstResult } from './result-rules';

export * from './run-evaluation';

/** The code of a check that passed although it is listed under `expectFailure`. */
export const UNEXPECTED_PASS = 'unexpectedPass';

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

  /** Evaluates the scenario's expectations as if the run ended just before tick `now`. */
  expectedSoFar(run: RunRecord, now: number): ExpectationResult[] {
    return this.expectations.finish(run, now);
  }

  /**
   * Grades the run, or evaluates its expectations.
   * @param run the finished run
   * @param now the first tick that was not run; the scenario's duration by default
   */
  finish(run: RunRecord, now?: number): RunEvaluation {
    const checks = this.expectations.evaluate(run, now);
    if (this.course !== undefined) {
      const expected = checks.map(([result]) => result);
      return { ...this.course.finish(), ...(expected.length > 0 && { expected }) };
    }
    // The reproducer of a plug-in's exception has no check, and passes if it does not throw.
    const unfired = checks.length === 0 ? this.expectations.unfiredLines(run) : [];
    return unfired.length === 0 ? evaluateExpectations(checks) : undecidedCoverage([], unfired);
  }
}

const VERDICT_LABELS: Readonly<Record<Verdict['verdict'], string>> = {
  pass: 'passed',
  fail: 'failed',
  unknown: 'undecided',
};

export function describeResult({
  verdict: { check, verdict, reason },
  isToFail,
}: Pick<ExpectationResult, 'verdict' | 'isToFail'>): string {
  const note = isToFail ? ' (expected to fail)' : '';
  return escapeControlCharacters(`${check}: ${VERDICT_LABELS[verdict]}${note}: ${reason}`);
}

function evaluateExpectations(checks: readonly EvaluatedCheck[]): RunEvaluation {
  const expected = checks.map(([result]) => result);
  const unmet = checks.flatMap(
    ([{ verdict, isToFail, result }, found], index): UnmetExpectation[] => {
      if (result === 'pass') return [];
      const { check: name, reason } = verdict;
      const line = describeResult({ verdict, isToFail });
      const isUndecided = result === 'unknown';
      const verb = isUndecided ? 'is undecided' : isToFail ? 'passed unexpectedly' : 'failed';
      const problems = verdict.verdict === 'pass' ? [{ code: UNEXPECTED_PASS }] : found;
      const text = { name, verb, reason, line };
      return [{ ...text, problems, isUndecided, isExplainable: isExplainable(verdict), index }];
    },
  );
  const failed = unmet.filter(({ isUndecided }) => !isUndecided).length;
  const open = unmet.length - failed;
  return {
    expected,
    result: worstResult(expected.map(({ result }) => result)),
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

/** Reports how many runs failed and how many are undecided. At least one count must be positive. */
export function describeFailedRuns(short: number, unknown: number, runs: number): string {
  const undecidedRuns = `${unknown} of ${runs} runs ${unknown === 1 ? 'is' : 'are'} undecided.`;
  if (short === 0) return undecidedRuns;
  const failedRuns = `${short} of ${runs} runs failed.`;
  return unknown === 0 ? failedRuns : `${failedRuns} ${undecidedRuns}`;
}
