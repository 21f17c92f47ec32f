/** Summarizes and prints the grades from repeated runs of a student's program. */

import { existsSync, mkdtempSync, renameSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { COURSE_NODES, COURSE_RUBRICS } from '../../../course/grade/detect-scenario';
import type { RubricRow } from '../../../course/grade/rubric-row';
import type { Part } from '../../../scenario/formats/conf/read';
import { escapeControlCharacters } from '../../../common/input-error';
import { PLACEHOLDER_LEGEND, formatLostPoints } from './lost-points';
import type { GradedRun, ScenarioRuns } from '../../../course/submissions/program-runs';
import { formatCommand, formatFlag } from '../../files/scenario-file';
import { formatAllRuns } from '../run/sweep';
import { type Cell, type Column, formatTable } from '../../terminal/table';
import { loadColors, printLine } from '../../terminal/terminal';
import { medianOf } from '../../../analysis/measures/confidence-intervals';
import { formatFixedPercent } from '../../../common/percent';

interface TestReport extends PointSpread {
  readonly test: string;
}

/** Details of a scenario's lowest-scoring run. It is reported only if that run lost points. */
interface WorstReport {
  readonly run: number;
  readonly points: number;
  readonly failure: string | undefined;
  readonly said: string;
  /** The tests that lost points in this run. */
  readonly lost: readonly RubricRow[];
  /** Path of the saved log, if the run wrote one. */
  readonly log: string | undefined;
  readonly again: string | undefined;
}

interface ScenarioReport extends PointSpread {
  readonly scenario: string;
  readonly tests: readonly TestReport[];
  readonly failures: readonly { readonly failure: string; readonly runs: number }[];
  readonly worst: WorstReport | undefined;
}

export interface ProgramReport {
  readonly scenarios: readonly ScenarioReport[];
  /** Statistics of the total score per round, where a round runs every scenario once. */
  readonly total: PointSpread;
}

/**
 * Summarizes the grades of all runs of a student's program.
 * @param logs temporary directory that holds the log of each scenario's lowest-scoring run. This
 * function moves the directory so that it is not deleted on exit.
 */
export function buildProgramReport(
  scenarios: readonly ScenarioRuns[],
  logs: string,
): ProgramReport {
  const kept = existsSync(logs) ? preserveLogs(logs) : '';
  const first = scenarios[0]!.runs;
  const sums = first.map((_, i) => scenarios.reduce((sum, { runs }) => sum + runs[i]!.points, 0));
  const of = scenarios.reduce((sum, { runs }) => sum + runs[0]!.grade.of, 0);
  return {
    scenarios: scenarios.map((scenario) => buildScenarioReport(scenario, kept)),
    total: computeSpread(sums, of),
  };
}

function preserveLogs(logs: string): string {
  const kept = mkdtempSync(join(tmpdir(), 'ringsim-worst-'));
  renameSync(logs, kept);
  return kept;
}

function buildScenarioReport(scenario: ScenarioRuns, kept: string): ScenarioReport {
  const { name, runs, worst } = scenario;
  const { rows, of } = runs[0]!.grade;
  const failures = new Map<string, number>();
  for (const { failure } of runs) {
    if (failure !== undefined) failures.set(failure, (failures.get(failure) ?? 0) + 1);
  }
  const points = runs.map((run) => run.points);
  return {
    scenario: name,
    ...computeSpread(points, of),
    tests: rows.map(({ test, of: all }, i) => {
      const earned = runs.map(({ grade, failure }) =>
        failure === undefined ? grade.rows[i]!.points : 0,
      );
      return { test, ...computeSpread(earned, all) };
    }),
    failures: [...failures].map(([failure, count]) => ({ failure, runs: count })),
    worst: worst === undefined ? undefined : buildWorstReport(worst, scenario, kept),
  };
}

function buildWorstReport(
  { run, points, grade, failure, said }: GradedRun,
  scenario: ScenarioRuns,
  kept: string,
): WorstReport {
  const lost = grade.rows.filter((row) => row.points < row.of);
  const log = join(kept, scenario.name, 'dbg.log');
  const isKept = existsSync(log);
  return {
    run,
    points,
    failure,
    said,
    lost,
    log: isKept ? log : undefined,
    again: isKept
      ? `${formatCommand('grade')} ${formatFlag('log', log)}${scenarioFlag(scenario)}`
      : undefined,
  };
}

/**
 * Returns the `--scenario` and `--part` flags needed to regrade a log. They are needed only if the
 * student's scenario file differs from the one that the course provides.
 */
function scenarioFlag({ name, conf: { file, scenario } }: ScenarioRuns): string {
  const { rubric, cluster } = scenario;
  const isCourses = isDeepStrictEqual(rubric, COURSE_RUBRICS[name]);
  if (isCourses && cluster.nodes === COURSE_NODES) return '';
  return ` ${formatFlag('scenario', file)} --part ${rubric.part}`;
}

const COLUMNS: readonly Column[] = [
  { head: 'scenario', align: 'left' },
  { head: 'test', align: 'left' },
  { head: 'min', align: 'right' },
  { head: 'median', align: 'right' },
  { head: 'max', align: 'right' },
  { head: 'of', align: 'right' },
  { head: 'pass rate', align: 'right' },
];

/**
 * Prints the grades of a student's program.
 * @param part the assignment that the scenarios belong to
 */
export async function printProgramReport(
  { scenarios, total }: ProgramReport,
  part: Part,
  again: string,
): Promise<void> {
  const rows = scenarios.flatMap(({ scenario, tests }) =>
    tests.map(({ test, ...spread }) => [scenario, test, ...buildCells(spread)]),
  );
  printLine(formatTable(COLUMNS, [...rows, [part, 'total', ...buildCells(total)]]));
  for (const { scenario, runs, of, failures, worst } of scenarios) {
    if (worst === undefined) continue;
    printLine('');
    for (const { failure, runs: count } of failures) {
      printLine(`${scenario}: ${count} of ${runs} runs ${failure}`);
    }
    printWorst(scenario, of, worst);
  }
  printLine('');
  const lost = scenarios.flatMap(({ worst }) => worst?.lost ?? []);
  if (lost.some(({ missing }) => missing.count > 0)) printLine(PLACEHOLDER_LEGEND);
  const { runs, passed, of } = total;
  const color = await loadColors();
  const verdict =
    passed === runs
      ? color.green(`${formatAllRuns(runs)} earned all ${of} points.`)
      : color.red(`${runs - passed} of ${runs} runs did not earn all ${of} points.`);
  printLine(`${verdict} Rerun: ${again}`);
}

function buildCells({ of, min, median, max, passed, runs }: PointSpread): Cell[] {
  return [min, median, max, of, formatFixedPercent(passed / runs)];
}

function printWorst(scenario: string, of: number, worst: WorstReport): void {
  const { run, points, failure, said, lost, again } = worst;
  const why = failure === undefined ? '' : ` because it ${failure}`;
  printLine(`${scenario}: the worst run (run ${run}) earned ${points} of ${of} points${why}`);
  if (said !== '') printLine(escapeControlCharacters(`Last line of stderr: ${said}`));
  for (const row of lost) {
    printLine(`${row.test}: ${row.of - row.points} points lost`);
    for (const line of formatLostPoints(row)) printLine(line);
  }
  if (again !== undefined)
    printLine(`The log of this run was saved. To grade it again, run: ${again}`);
}

export interface PointSpread {
  readonly of: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
  /** Number of runs that earned full points. */
  readonly passed: number;
  readonly runs: number;
}

/**
 * Computes summary statistics of the points earned.
 * @param points the points of each run; must not be empty
 */
function computeSpread(points: readonly number[], of: number): PointSpread {
  const rising = [...points].sort((a, b) => a - b);
  return {
    of,
    min: rising[0]!,
    median: medianOf(rising),
    max: rising.at(-1)!,
    passed: points.filter((earned) => earned === of).length,
    runs: points.length,
  };
}
