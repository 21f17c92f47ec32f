/** What a run is judged by: the course's points, or what its scenario expects of it. */

import type { RunRecord } from '../history/run';
import { Expectations } from '../analysis/checks/expectations';
import type { Expected } from '../history/verdict';
import { isExplained } from '../history/verdict';
import { type Grade, Grader } from '../course/grade/grade';
import { DbgLog, type LogEntry } from '../course/dbg-log';
import { onOneLine } from '../scenario/input-error';
import type { CourseScenario, Scenario } from '../scenario/scenario';
import type { EventSink } from '../node/events';

/** A test, or a check, that did not come out as it was to. */
export interface Shortfall {
  readonly name: string;
  /** `failed`, `lost points`: after its name. */
  readonly did: string;
  /** What was found instead. */
  readonly reason: string;
  /** All of it, as a run is told of it. */
  readonly line: string;
  /** True where that is not known: the run was too short, or there was nothing to judge. */
  readonly isOpen: boolean;
  /** Whether `explain` has something to say of it. */
  readonly isExplained: boolean;
  /** Its place among all that were asked for. */
  readonly place: number;
}

/** What a run came to. */
export interface Judgement {
  /** Of a scenario of the course. */
  readonly grade?: Grade;
  /** Of any other. */
  readonly expected?: readonly Expected[];
  /** `unknown` where something could not be told, and nothing is wrong. */
  readonly result: 'good' | 'short' | 'unknown';
  /** `earned all 3 points`, `met all 2 expectations`. */
  readonly inWords: string;
  readonly shortfalls: readonly Shortfall[];
}

export class Judge {
  /** What has to watch the run. */
  readonly sinks: readonly EventSink[];
  private readonly grader: Grader | undefined;
  private readonly expectations: Expectations;

  /** @param onEntry is given each entry of the run's dbg.log, which is not made where nobody needs it */
  constructor(scenario: Scenario, onEntry?: (entry: LogEntry) => void) {
    const grader = isOfCourse(scenario) ? new Grader(scenario) : undefined;
    const dbgLog = new DbgLog(scenario, (entry) => {
      grader?.add(entry);
      onEntry?.(entry);
    });
    const isRead = grader !== undefined || onEntry !== undefined;
    this.grader = grader;
    this.expectations = new Expectations(scenario);
    this.sinks = [...(isRead ? [dbgLog] : []), ...this.expectations.sinks];
  }

  /** Whether all that is expected holds at a tick, and would go on to. */
  isAtRest(run: RunRecord, now: number): boolean {
    return this.grader === undefined && this.expectations.areAtRest(run, now);
  }

  /**
   * @param run the finished run
   * @param now the first tick that was not run; that after the scenario's last unless given
   */
  finish(run: RunRecord, now?: number): Judgement {
    return this.grader === undefined
      ? expectedInWords(this.expectations.finish(run, now))
      : gradeInWords(this.grader.grade());
  }
}

function isOfCourse(scenario: Scenario): scenario is CourseScenario {
  return scenario.rubric !== undefined;
}

function gradeInWords(grade: Grade): Judgement {
  const { points, of, rows } = grade;
  const isFull = points === of;
  const shortfalls = rows.flatMap((row, place): Shortfall[] => {
    if (row.points === row.of) return [];
    const { test: name, expected, found } = row;
    const reason = `${row.points} of ${row.of} points: ${expected}; found ${found}`;
    const did = 'lost points';
    const line = `${name}: ${reason}`;
    return [{ name, did, reason, line, isOpen: false, isExplained: false, place }];
  });
  return {
    grade,
    result: isFull ? 'good' : 'short',
    inWords: isFull ? `earned all ${of} points` : `earned ${points} of ${of} points`,
    shortfalls,
  };
}

function expectedInWords(expected: readonly Expected[]): Judgement {
  const shortfalls = expected.flatMap(({ verdict, isToFail, result }, place): Shortfall[] => {
    if (result === 'pass') return [];
    const { check: name, reason } = verdict;
    const meant = isToFail ? ' (expected to fail)' : '';
    const line = onOneLine(`${name}: ${verdict.verdict}${meant}: ${reason}`);
    const isOpen = result === 'unknown';
    const did = isOpen ? 'is undecided' : isToFail ? 'held, though expected to fail,' : 'failed';
    return [{ name, did, reason, line, isOpen, isExplained: isExplained(verdict), place }];
  });
  const failed = shortfalls.filter(({ isOpen }) => !isOpen).length;
  const open = shortfalls.length - failed;
  return {
    expected,
    result: failed > 0 ? 'short' : open > 0 ? 'unknown' : 'good',
    inWords: countsInWords(expected.length, failed, open) + describeExpectedFailures(expected),
    shortfalls,
  };
}

/** Returns a suffix such as `; replicated failed as expected`, or an empty string. */
function describeExpectedFailures(expected: readonly Expected[]): string {
  const failed = expected.filter(({ isToFail, result }) => isToFail && result === 'pass');
  const names = new Set(failed.map(({ verdict }) => verdict.check));
  return names.size === 0 ? '' : `; ${[...names].join(', ')} failed as expected`;
}

/** The first check that failed or, where none did, that is open; undefined where `explain` knows nothing. */
export function toExplain({ shortfalls }: Judgement): Shortfall | undefined {
  const explained = shortfalls.filter(({ isExplained }) => isExplained);
  return explained.find(({ isOpen }) => !isOpen) ?? explained[0];
}

/** `failed 1 of 3 expectations, and 1 is undecided`. */
function countsInWords(all: number, failed: number, open: number): string {
  if (all === 0) return 'completed; it expects nothing';
  const share = (count: number) =>
    all === 1 ? 'its expectation' : `${count} of ${all} expectations`;
  const undecided = `${open} ${open === 1 ? 'is' : 'are'} undecided`;
  if (failed > 0) return `failed ${share(failed)}${open > 0 ? `, and ${undecided}` : ''}`;
  if (open > 0) return `left ${share(open)} undecided`;
  return `met ${all === 1 ? 'its expectation' : `all ${all} expectations`}`;
}

/** 0 where all is good, 1 where something fell short, 3 where nothing did but not all could be told. */
export function exitCodeOf(results: readonly Judgement['result'][]): number {
  if (results.includes('short')) return 1;
  return results.includes('unknown') ? 3 : 0;
}

/** How many runs fell short, and of how many that could not be told; not both are 0. */
export function shortInWords(short: number, unknown: number, runs: number): string {
  const untold = `${unknown} of ${runs} runs ${unknown === 1 ? 'is' : 'are'} undecided.`;
  if (short === 0) return untold;
  const fell = `${short} of ${runs} runs fell short.`;
  return unknown === 0 ? fell : `${fell} ${untold}`;
}
