/** Runs a student's program repeatedly and grades each run. */

import { mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Grade, Grader } from '../grade/grade';
import type { CourseName } from '../grade/detect-scenario';
import { InputError } from '../../common/input-error';
import { yieldToEventLoop } from '../../os/event-loop';
import type { StudentProgram, ProgramRun } from './student-program';
import { gradeLog } from './log-grader';
import type { ProcessLimits } from '../../os/process-group';
import type { NamedScenario } from '../../scenario/formats/conf/read';

/** Grading stops after a scenario times out this many times in a row. */
const TIMEOUTS_MAX = 3;

type Runnable = Pick<StudentProgram, 'run'>;

export interface GradedRun {
  /** The run's number, starting at 1. */
  readonly run: number;
  /** Points earned; zero if the program failed, regardless of its log. */
  readonly points: number;
  readonly grade: Grade;
  readonly failure: string | undefined;
  /** The last line of stderr if the program exited abnormally, otherwise empty. */
  readonly said: string;
}

/** Collects the graded runs of a student's program for one scenario. */
export class ScenarioRuns {
  readonly runs: GradedRun[] = [];
  /** The first run with the lowest score; undefined if no run lost points. */
  worst: GradedRun | undefined;
  private consecutiveTimeouts = 0;

  /**
   * Creates an empty list of runs for one scenario.
   * @param name the base name of the scenario's file in `testcases`
   * @param logs directory in which the worst run's log is saved, in a subdirectory called `name`
   */
  constructor(
    readonly name: CourseName,
    readonly conf: NamedScenario,
    private readonly logs: string,
  ) {}

  get isHanging(): boolean {
    return this.consecutiveTimeouts >= TIMEOUTS_MAX;
  }

  async add(program: Runnable, limits: ProcessLimits): Promise<void> {
    const ended = await program.run(this.name, limits);
    this.consecutiveTimeouts = ended.isTimedOut ? this.consecutiveTimeouts + 1 : 0;
    const { grade, problem } = await this.gradeRun(ended);
    const failure = ended.failure ?? problem;
    const points = failure === undefined ? grade.points : 0;
    const run = { run: this.runs.length + 1, points, grade, failure, said: ended.lastError };
    this.runs.push(run);
    if (points >= (this.worst?.points ?? grade.of)) return;
    this.worst = run;
    const directory = join(this.logs, this.name);
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });
    if (ended.log !== undefined) renameSync(ended.log, join(directory, 'dbg.log'));
  }

  private async gradeRun({ log }: ProgramRun): Promise<{ grade: Grade; problem?: string }> {
    const nothing = new Grader(this.conf.scenario).grade();
    if (log === undefined) return { grade: nothing };
    try {
      return await gradeLog(log, this.conf, yieldToEventLoop);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      return { grade: nothing, problem: 'wrote an unreadable dbg.log' };
    }
  }
}

/**
 * Runs every scenario once per round, for `count` rounds. Stops early if a scenario times out
 * repeatedly.
 */
export async function runRoundRobin(
  program: Runnable,
  scenarios: readonly ScenarioRuns[],
  count: number,
  limits: ProcessLimits,
  onRun: (done: number) => Promise<void>,
): Promise<void> {
  let done = 0;
  for (let turn = 0; turn < count && !scenarios.some(({ isHanging }) => isHanging); turn++) {
    for (const scenario of scenarios) {
      await scenario.add(program, limits);
      await onRun(++done);
    }
  }
}
