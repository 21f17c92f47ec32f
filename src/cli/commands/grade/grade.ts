/**
 * `grade`: runs scenarios with many seeds and scores each run against the course's grading rubric.
 */

import { existsSync, statSync } from 'node:fs';
import type { Argv } from 'yargs';
import type { LogLines } from '../../../course/grade/line-sample';
import { withStudentEnvironment } from '../../../course/submissions/student-environment';
import type { Part } from '../../../scenario/formats/conf/read';
import type { Scenario } from '../../../scenario/model/scenario';
import { InputError } from '../../../common/input-error';
import {
  command,
  requireScenarioFiles,
  withScenarioFlags,
  collectPositionals,
} from '../../flags/command';
import { readCourseFile } from '../../../inputs/load-scenario';
import { gradeLogCommand } from './grade-log';
import { gradeProgramCommand } from './grade-program';
import { formatJson } from '../../terminal/json';
import { formatLostPoints } from './lost-points';
import {
  formatSeedRangeCommand,
  readCourseScenarios,
  formatPluginFlags,
} from '../../files/scenario-file';
import { parseSeeds } from '../../flags/seeds';
import { type CheckedRun, runAndCheckAll } from '../../runs/checked-runs';
import { analyzeRun, driveCommand } from '../../runs/drive-command';
import { describeMistakes } from '../../../explain/course/describe-mistakes';
import { formatAllRuns, REPORTED_MAX } from '../run/sweep';
import { type Column, formatTable } from '../../terminal/table';
import { loadColors, printLine, printProse } from '../../terminal/terminal';
import { pluginPathsIn, withPluginFlags } from '../../flags/plugin-flags';
import { loadPlugins } from '../../files/plugin-modules';
import type { PluginPaths, Plugins } from '../../../scenario/builder/plugins';
import { switchFlag, textFlag } from '../../flags/flag-types';
import { pluralize } from '../../../common/pluralize';
import { muted } from '../../../run/task';
import { interceptNextSignal, stopIntercepting } from '../../../os/exit-hooks';
import { reportInterruption } from '../../runs/interruption';
import { formatFixedPercent } from '../../../common/percent';

export const grade = command({
  name: 'grade',
  words: '[files..]',
  describe: 'Grade scenarios, logs or a program using the course rubric',
  flags: gradeFlags,
  modes: {
    names: { scenarios: 'scenario files', log: '--log', program: '--program' },
    select: ({ program, log }) =>
      program !== undefined ? 'program' : log === undefined ? 'scenarios' : 'log',
    accepting: {
      files: 'all',
      part: 'all',
      json: 'all',
      seeds: ['scenarios'],
      protocol: ['scenarios'],
      store: ['scenarios'],
      log: ['log'],
      scenario: ['log'],
      csv: ['log'],
      program: ['program'],
      runs: ['program'],
    },
  },
  run: (flags) => {
    const { log, program, runs, scenario, part, json, csv } = flags;
    const [word] = collectPositionals(flags.files, flags._, 'grade');
    if (program !== undefined) {
      rejectArgument(word, '--program, which runs the scenarios in its own testcases directory');
      return gradeProgramCommand({ program, runs, part, json });
    }
    if (log !== undefined) {
      rejectArgument(word, "--log: use --scenario to name the log's scenario");
      if (part !== undefined && scenario === undefined)
        throw new InputError('--part', 'to use this flag with --log, also pass --scenario');
      if (json && csv) throw new InputError('--csv', 'this flag cannot be combined with --json');
      const format = json ? 'json' : csv ? 'csv' : 'text';
      return gradeLogCommand({ log, scenario, part, format });
    }
    const options = {
      files: requireScenarioFiles(flags, 'grade'),
      seeds: parseSeeds(flags.seeds ?? DEFAULT_SEEDS),
      part,
      json,
      paths: pluginPathsIn(flags),
    };
    return withStudentEnvironment(() => gradeCommand(options));
  },
});

function gradeFlags(flags: Argv) {
  return withPluginFlags(withScenarioFlags(flags))
    .options({
      seeds: textFlag(
        `Seeds to grade: a count such as 50, or a range such as 1..50 (default: ${DEFAULT_SEEDS})`,
      ),
      log: textFlag(
        'Grade an existing dbg.log, or a directory with one subdirectory of logs per student',
      ),
      scenario: textFlag(
        'Scenario file that produced the logs given to --log (default: detected from each log)',
      ),
      program: textFlag(
        'Build, run and grade the course submission whose Makefile is in this directory',
      ),
      runs: textFlag('Number of runs per scenario when grading with --program (default: 20)'),
      csv: switchFlag('Print the grades from --log as CSV'),
    })
    .example('$0 grade testcases/*.conf', 'Grade all course scenarios with 100 seeds each')
    .example('$0 grade testcases/read.conf --seeds 5..9', 'Grade one scenario with seeds 5 to 9')
    .example('$0 grade testcases/*failure.conf --protocol mine.ts', 'Grade your own protocol')
    .example('$0 grade --log dbg.log', 'Grade an existing log file')
    .example('$0 grade --log class --csv', 'Grade the logs of a whole class and print CSV')
    .example(
      '$0 grade --program mp1',
      'Build and grade the course submission in the mp1 directory',
    );
}

const DEFAULT_SEEDS = '100';

function rejectArgument(word: string | undefined, mode: string): void {
  if (word !== undefined)
    throw new InputError(word, `this argument cannot be combined with ${mode}`);
}

export interface GradeFlags {
  readonly files: readonly string[];
  readonly seeds: readonly string[];
  readonly part: Part | undefined;
  readonly json: boolean;
  readonly paths: PluginPaths;
}

/** The points that one graded test of a scenario earned, summed over all seeds. */
interface TestTotals {
  readonly file: string;
  readonly scenario: string;
  readonly test: string;
  points: number;
  of: number;
  /** Number of runs that earned full points. */
  passed: number;
  runs: number;
}

/** A test that lost points in one run. */
interface LostPoints {
  readonly file: string;
  readonly scenario: string;
  readonly test: string;
  readonly seed: string;
  readonly lost: number;
  readonly purpose: string;
  readonly expected: string;
  readonly found: string;
  readonly missing: LogLines;
  readonly instead: LogLines;
  readonly replay: string;
  /** The command that explains the lost points. */
  readonly explain: string | undefined;
  /** The message of the exception that ended the run, which then earns no points. */
  readonly crash: string | undefined;
}

/**
 * Runs `grade`. Returns exit code 0 if every run earned full points, otherwise 1.
 * @throws UserCodeError after all the grades, if a plug-in threw an exception
 */
async function gradeCommand(flags: GradeFlags): Promise<number> {
  const plugins = await loadPlugins(flags.paths);
  const scenarios = readWithPlugins(flags, plugins).map(({ file, scenario }) => ({
    file,
    scenarioFor: () => scenario,
  }));
  const { seeds } = flags;
  const count = pluralize(scenarios.length, 'scenario');
  if (!flags.json) printLine(`Grading ${count}, seeds ${seeds[0]} to ${seeds.at(-1)}`);
  const totals = new Map<string, TestTotals>();
  const lost: LostPoints[] = [];
  let runs = 0;
  let passed = 0;
  let crash: Error | undefined;
  const signal = interceptNextSignal();
  for await (const run of runAndCheckAll(scenarios, seeds, flags.part, signal, {
    survivesCrashes: true,
  })) {
    runs++;
    if (run.evaluation.result === 'pass' && run.crash === undefined) passed++;
    crash ??=
      run.crash &&
      Object.assign(run.crash, { message: `${run.crash.message}\nReplay: ${run.replay}` });
    addRun(run, totals, lost);
  }
  stopIntercepting();
  const signalCode = reportInterruption(signal, runs, scenarios.length * seeds.length);
  if (runs === 0) return signalCode!;
  const tests = [...totals.values()];
  if (flags.json) printLine(formatJson({ runs, passed, tests, lost: lost.slice(0, REPORTED_MAX) }));
  else {
    const again =
      formatSeedRangeCommand('grade', flags.files, seeds, flags.part) +
      formatPluginFlags(flags.paths);
    printTable(tests);
    // An explanation needs further runs.
    for (const { file, scenarioFor } of signal.aborted ? [] : scenarios) {
      const own = tests.filter((each) => each.file === file);
      await printFirstFailures(scenarioFor(), own, lost);
    }
    await printScore(tests, lost, runs, passed, again);
  }
  if (crash !== undefined) throw crash;
  return signalCode ?? (passed === runs ? 0 : 1);
}

/** Given a protocol and a store, the membership scenarios run only the protocol. */
function readWithPlugins({ files, part }: GradeFlags, plugins: Plugins) {
  if (plugins.protocol === undefined || plugins.store === undefined)
    return files.flatMap((file) => readGraded(file, part, plugins));
  const plain = files.flatMap((file) => readGraded(file, part, { ...plugins, store: undefined }));
  const hasStore = ({ scenario }: (typeof plain)[number]) => scenario.cluster.store !== undefined;
  // If no scenario would run the store, reading one with it reports that.
  const isUnused = !plain.some(hasStore);
  return plain.map((each) =>
    isUnused || hasStore(each) ? { ...each, ...readCourseFile(each.file, part, plugins) } : each,
  );
}

/** Reads a scenario, and names the right flag if the argument is a log or a directory instead. */
function readGraded(file: string, part: Part | undefined, plugins: Plugins) {
  try {
    return readCourseScenarios([file], part, plugins);
  } catch (error) {
    const isDirectory = existsSync(file) && statSync(file).isDirectory();
    if (!isDirectory && !file.endsWith('.log')) throw error;
    const fix = isDirectory
      ? 'pass .conf files, --log for logs, or --program for a submission'
      : 'to grade a log, pass it to --log';
    throw new InputError(file, `not a scenario; ${fix}`);
  }
}

function addRun(run: CheckedRun, totals: Map<string, TestTotals>, lost: LostPoints[]): void {
  const { file, name: scenario, seed, replay } = run;
  const skipped = run.crash?.isTimeout ? '; its other seeds were skipped' : '';
  const crash = run.crash && run.crash.message.split('\n')[0]! + skipped;
  for (const { test, points: earned, of, ...reasons } of run.evaluation.grade?.rows ?? []) {
    const points = crash === undefined ? earned : 0;
    const key = `${file} ${test}`;
    const total = totals.getOrInsertComputed(key, () => ({
      file,
      scenario,
      test,
      points: 0,
      of: 0,
      passed: 0,
      runs: 0,
    }));
    total.points += points;
    total.of += of;
    total.runs++;
    if (points === of) total.passed++;
    // The first failure of every test is kept, for the text report.
    else if (lost.length < REPORTED_MAX || total.runs - total.passed === 1) {
      const explain =
        crash === undefined
          ? run.explain(run.evaluation.unmet.find(({ name }) => name === test)!)
          : undefined;
      lost.push({
        file,
        scenario,
        test,
        seed,
        lost: of - points,
        ...reasons,
        replay,
        explain,
        crash,
      });
    }
  }
}

const COLUMNS: readonly Column[] = [
  { head: 'scenario', align: 'left' },
  { head: 'test', align: 'left' },
  { head: 'mean points', align: 'right' },
  { head: 'of', align: 'right' },
  { head: 'pass rate', align: 'right' },
];

function printTable(tests: readonly TestTotals[]): void {
  const rows = tests.map(({ scenario, test, points, of, passed: full, runs: all }) => [
    scenario,
    test,
    roundDown(points / all),
    of / all,
    formatFixedPercent(full / all),
  ]);
  printLine(formatTable(COLUMNS, rows));
}

/** Prints the first failure of each test of one scenario. */
async function printFirstFailures(
  scenario: Scenario,
  tests: readonly TestTotals[],
  lost: readonly LostPoints[],
): Promise<void> {
  const firsts = tests.flatMap(({ file, test, runs, passed }) => {
    const first = lost.find((each) => each.file === file && each.test === test);
    return first ? { ...first, rate: `${runs - passed} of ${pluralize(runs, 'run')}` } : [];
  });
  for (const seed of new Set(firsts.map((first) => first.seed))) {
    const ofSeed = firsts.filter((first) => first.seed === seed);
    const { crash, replay } = ofSeed[0]!;
    if (crash !== undefined) {
      printLine(`\n${scenario.name}: seed ${seed} could not finish, and scored 0`);
      printProse(`  cause    ${crash}`);
      printLine(`  replay   ${replay}`);
      continue;
    }
    const names = ofSeed.map(({ test }) => test);
    const causes = await driveCommand(
      muted(analyzeRun({ scenario, seed }, describeMistakes(scenario, names))),
    );
    for (const [i, first] of ofSeed.entries()) {
      printLine('');
      printProse(
        `${scenario.name}, ${first.test}: failed in ${first.rate}; seed ${seed} lost ${pluralize(first.lost, 'point')}`,
      );
      // A cause says more than samples of log lines, which a plug-in does not write itself.
      const cause = causes[i] ?? [];
      for (const line of formatLostPoints(first, cause.length === 0)) printLine(line);
      for (const line of cause) printProse(line);
      printLine(`  replay   ${replay}`);
      if (first.explain !== undefined) printLine(`  explain  ${first.explain}`);
    }
  }
}

async function printScore(
  tests: readonly TestTotals[],
  lost: readonly LostPoints[],
  runs: number,
  passed: number,
  again: string,
): Promise<void> {
  const mean = (field: 'points' | 'of') =>
    roundDown(tests.reduce((sum, test) => sum + test[field] / test.runs, 0));
  printLine(`\nMean score: ${mean('points')} of ${mean('of')} points`);
  const color = await loadColors();
  if (passed === runs) {
    printLine(`${color.green(`${formatAllRuns(runs)} earned full points.`)} Rerun: ${again}`);
  } else {
    const verdict = color.red(`${runs - passed} of ${runs} runs lost points.`);
    printLine(`${verdict} Replay the first: ${lost[0]?.replay ?? ''}`);
  }
}

/** Rounds down, so that a rare loss never shows as full points. */
function roundDown(points: number): number {
  return Math.floor(points * 100 + 1e-9) / 100;
}
