/** Runs scenarios with one seed, writes their logs and prints their summaries. */

import { join } from 'node:path';
import { CourseOutput } from '../../../course/course-output';
import { DBG_LOG_HEAD, dbgLogLine, isStatistic, type LogEntry } from '../../../course/dbg-log';
import { MessageCounts } from '../../../course/message-counts';
import {
  randomValueLines,
  ineffectiveStepLines,
  summaryLines,
  formatTitle,
} from '../../../analysis/summary/run-summary';
import type { Part } from '../../../scenario/formats/conf/read';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import type { Scenario } from '../../../scenario/model/scenario';
import type { Application } from '../../../application/application';
import type { SeededScenario } from '../../../scenario/model/seeding';
import { formatJson } from '../../terminal/json';
import { type RunEvaluation, pickCheckToExplain, withUntested } from '../../../run/run-evaluation';
import { exitCodeOf } from '../../../run/result-rules';
import { type AssessedRun, Assessment, type Evaluator } from '../../../run/assessment';
import { simulated } from '../../../run/sources/simulated';
import type { ProgressBar, Task } from '../../../run/task';
import { untestedAsWritten } from '../../../run/untested-as-written';
import type { OutputFiles } from '../../files/output-files';
import {
  formatOutputFlag,
  openRunDirectory,
  requireRunDirectory,
  type RunDirectory,
} from '../../files/run-directory';
import type { RunDocument } from './run-document';
import { findViewerLimit } from '../../../viewer/viewer-limits';
import type { SaveOptions, RunSaver } from './run-saver';
import {
  explainCommand,
  formatPartFlag,
  replayCommand,
  type ScenarioFile,
  viewCommand,
  formatPluginFlags,
} from '../../files/scenario-file';
import {
  loadColors,
  print,
  printLine,
  printProse,
  Progress,
  SLICE_EVENTS,
  wrapToTerminal,
} from '../../terminal/terminal';
import type { PluginPaths } from '../../../scenario/builder/plugins';
import { formatFaultFlag } from '../../flags/fault-flags';
import type { FaultMode } from '../../../search/plan/options';
import { consoleSink } from '../../../analysis/summary/console-output';
import { progressScaleOf } from '../../../run/progress-scale';

/** A story takes several replays, so a longer run leaves it to `explain`. */
const TOLD_EVENTS_MAX = 1_000_000;
/** The lines of figures and verdicts that fit on a screen with the longest story. */
const USUAL_LINES = 8;

export interface ReportFlags {
  readonly files: readonly string[];
  readonly seed: string | undefined;
  readonly part: Part | undefined;
  /** The directory of `--out` or `--save`. */
  readonly out: string | undefined;
  readonly noLogs?: boolean | undefined;
  readonly quiet: boolean;
  readonly json: boolean;
  /** Which generated faults to add; none by default. */
  readonly faults?: FaultMode;
  readonly paths: PluginPaths;
  readonly saveOptions?: SaveOptions;
}

/** The steps of a run. The caller provides them, so that course runs load only the code they use. */
export interface Runner {
  /** Modifies the scenario before it runs. */
  prepare?(seeded: SeededScenario): Promise<SeededScenario>;
  createSaver?(seeded: SeededScenario, files: OutputFiles): RunSaver;
  createEvaluator(scenario: Scenario, onEntry: ((entry: LogEntry) => void) | undefined): Evaluator;
  drive<T>(task: Task<T>, bar: ProgressBar): Promise<T>;
  /** Returns the exit code of the signal that has stopped an explanation, if one has. */
  signalCode?(): number | undefined;
  /** Called between two slices of events. */
  watch?(application: Application): void;
  /**
   * Returns the steps behind a plug-in's failed check or, without `check`, its exception.
   * @param linesTaken the lines that the report has beyond the usual ones
   */
  tell?(seeded: SeededScenario, check?: string, linesTaken?: number): Promise<readonly string[]>;
  /** Returns the lines that say why each of these tests of the course lost points. */
  describeMistakes?(seeded: SeededScenario, tests: readonly string[]): Promise<string[][]>;
}

/**
 * Runs the scenarios. Returns exit code 0 if each one earned full points or had the expected check
 * results.
 */
export async function runAndReport(
  scenarios: readonly ScenarioFile[],
  flags: ReportFlags,
  runner: Runner,
): Promise<number> {
  const { out, noLogs = false, saveOptions } = flags;
  const directories = outputDirectories(scenarios, out ?? '.').map((path, index) => {
    const named = scenarios[index]!;
    const scenario = named.scenarioFor(flags.seed ?? named.seed);
    if (noLogs || (out === undefined && scenario.rubric === undefined)) return undefined;
    const directory = { path, isSaved: saveOptions?.save !== undefined };
    requireRunDirectory(directory, scenario, flags.files);
    return directory;
  });
  const reports = [];
  for (const [index, named] of scenarios.entries()) {
    reports.push(await runOne(named, directories[index], flags, runner));
    if (runner.signalCode?.() !== undefined) break;
  }
  if (flags.json)
    printLine(
      formatJson(scenarios.length === 1 ? reports[0]!.json : reports.map(({ json }) => json)),
    );
  return runner.signalCode?.() ?? exitCodeOf(reports.map(({ result }) => result));
}

/**
 * Chooses each scenario's output directory. If there are several scenarios, each gets its own
 * subdirectory, named after the scenario.
 */
function outputDirectories(scenarios: readonly ScenarioFile[], out: string): string[] {
  if (scenarios.length === 1) return [out];
  const taken = new Set<string>();
  for (const file of scenarios) {
    // A file named `...conf` has the base name `..`, which would escape the output directory.
    const name = /^\.*$/.test(file.name) ? 'scenario' : file.name;
    let directory = name;
    for (let copy = 2; taken.has(directory); copy++) directory = `${name}-${copy}`;
    taken.add(directory);
  }
  return [...taken].map((directory) => join(out, directory));
}

type RunResults = AssessedRun & Pick<RunDocument, 'wallSeconds'>;

type Report = RunResults & Pick<RunDocument, 'file' | 'drawn' | 'replay' | 'explain'>;

interface RunOutput {
  readonly json: RunDocument;
  readonly result: RunEvaluation['result'];
}

async function runOne(
  named: ScenarioFile,
  directory: RunDirectory | undefined,
  flags: ReportFlags,
  runner: Runner,
): Promise<RunOutput> {
  const isShown = !flags.quiet && !flags.json;
  const { saveOptions, part, paths, seed = named.seed, faults = 'none' } = flags;
  const seeded = { scenario: named.scenarioFor(seed), seed };
  const { scenario } = (await runner.prepare?.(seeded)) ?? seeded;
  const whyNoPage = findViewerLimit(scenario);
  if (saveOptions?.page !== undefined && whyNoPage !== undefined) {
    throw new InputError(named.file, whyNoPage);
  }
  const files = openRunDirectory(directory, scenario, flags.files);
  let saver: RunSaver | undefined;
  try {
    saver = runner.createSaver?.({ scenario, seed }, files);
    if (isShown) printLine(escapeControlCharacters(`${formatTitle(scenario)}, seed ${seed}`));

    const recorded = await record(runner, scenario, seeded, files, saver, flags).catch(
      async (error: unknown) => {
        // An exception of a plug-in is the cause of the error that reports it.
        const isTold = isShown && error instanceof InputError && error.cause !== undefined;
        const story = isTold ? await runner.tell?.({ scenario, seed }) : undefined;
        if (story?.length) printLine(`\n${story.join('\n')}\n`);
        throw error;
      },
    );
    const { file } = named;
    const own = formatFaultFlag(faults) + formatPluginFlags(paths);
    const check = pickCheckToExplain(recorded.evaluation);
    const report = {
      file,
      drawn: named.drawnFor(seed),
      ...recorded,
      replay: replayCommand(file, seed, part) + own + formatOutputFlag(directory, scenario),
      explain: check && explainCommand(file, seed, check.name, formatPartFlag(part) + own),
    };
    files.commit();
    saver?.commit();
    // A generated run may lack a plug-in that the command needs to generate it again.
    const view = whyNoPage ? undefined : viewCommand(file, seeded.scenario, seed, part);
    // The user cannot correct a generated step that has had no effect.
    const isGenerated = (id: string) => hasStep(scenario, id) && !hasStep(seeded.scenario, id);
    const idleSteps = report.idleSteps.filter(({ id }) => !isGenerated(id));
    if (!flags.json)
      await printReport(
        { ...report, idleSteps },
        scenario,
        flags,
        runner,
        saver?.summaryLines() ?? [],
        view,
      );
    const { evaluation, ...fields } = report;
    const { grade, expected, result } = evaluation;
    const outcome = grade === undefined ? { expected } : { grade };
    return { json: { ...fields, ...outcome, logs: directory?.path }, result };
  } finally {
    files.discard();
    saver?.discard();
  }
}

/**
 * Runs a scenario, and writes its logs after each slice of events.
 * @param seeded the scenario without any generated faults
 */
async function record(
  runner: Runner,
  scenario: Scenario,
  seeded: SeededScenario,
  files: OutputFiles,
  saver: RunSaver | undefined,
  { quiet, json, faults = 'none' }: ReportFlags,
): Promise<RunResults> {
  const { seed } = seeded;
  const isShown = !quiet && !json;
  // The `performance` global would take a millisecond to load.
  const startedAt = process.uptime();
  const counts = scenario.rubric === undefined ? undefined : new MessageCounts(scenario);
  let written = DBG_LOG_HEAD;
  let statistics = '';
  let printed = '';
  const onEntry = (entry: LogEntry) => {
    if (isStatistic(entry)) statistics += dbgLogLine(entry);
    else written += dbgLogLine(entry);
  };
  const evaluator = runner.createEvaluator(scenario, files.isOpen('dbg.log') ? onEntry : undefined);
  const output = new CourseOutput(
    scenario,
    (line) =>
      (printed += `${wrapToTerminal(escapeControlCharacters(line))}
`),
  );
  const showsKeyValue = json || (isShown && scenario.rubric === undefined);
  const assessment = new Assessment(scenario, evaluator, showsKeyValue);
  const sinks = [...(counts === undefined ? [] : [counts]), output, ...(saver?.sinks ?? [])];
  if (isShown && scenario.apps)
    sinks.push(consoleSink(scenario, (line) => (printed += `${line}\n`)));

  const flush = () => {
    files.write('dbg.log', written);
    files.write('stats.log', statistics);
    saver?.flush();
    if (isShown) print(printed);
    written = statistics = printed = '';
  };
  const { total, unit } = progressScaleOf(scenario);
  const progress = new Progress(total, unit, isShown, 'this run');
  const afterSlice = (application: Application, isDone: boolean) => {
    if (!isDone) runner.watch?.(application);
    flush();
  };
  const source = simulated({ scenario, seed }, { sliceEvents: SLICE_EVENTS, afterSlice });
  try {
    const assessed = await runner.drive(assessment.play(source, sinks), progress);
    for (const text of counts?.text() ?? []) files.write('msgcount.log', text);
    await saver?.finish(assessed.run);
    const untested =
      faults === 'none'
        ? assessed.untested
        : await runner.drive(untestedAsWritten(assessed.untested, seeded), progress);
    const evaluation = withUntested(assessed.evaluation, untested);
    return { ...assessed, untested, evaluation, wallSeconds: process.uptime() - startedAt };
  } finally {
    // The last lines before an error are the ones that explain it.
    if (isShown && scenario.apps && printed !== '') print(printed);
  }
}

function figureLines(report: Report, written: readonly string[]): string[] {
  const { run, operations, wallSeconds, measures, evaluation } = report;
  const limits = (evaluation.expected ?? []).flatMap(({ verdict, result }) => {
    const hasLimits = verdict.check === 'appsPass' || verdict.isSampled === true;
    const isPass = verdict.verdict === 'pass' && result === 'pass';
    return hasLimits && isPass ? `${verdict.check}: passed: ${verdict.reason}` : [];
  });
  return [
    ...summaryLines(run, operations, wallSeconds, measures),
    ...randomValueLines(report.drawn),
    ...written,
    ...(measures.notes ?? []).map((note) => `note: ${note}`),
    ...limits.map(escapeControlCharacters),
  ];
}

/** Prefers a check that failed unexpectedly. */
function checkToTell({ run, evaluation: { expected = [] } }: Report): string | undefined {
  if (run.counts.events > TOLD_EVENTS_MAX) return undefined;
  const failed = expected.filter(({ verdict }) => verdict.verdict === 'fail');
  return (failed.find(({ result }) => result === 'fail') ?? failed[0])?.verdict.check;
}

const hasStep = ({ faults }: Scenario, id: string) => faults.some((step) => step.id === id);

async function printReport(
  report: Report,
  scenario: Scenario,
  flags: ReportFlags,
  runner: Runner,
  written: readonly string[],
  view: string | undefined,
): Promise<void> {
  const color = await loadColors();
  const { result, summary, unmet } = report.evaluation;
  const isUnmet = ({ id }: { id: string }) =>
    report.untested.some(
      ({ subject, reason }) => subject === id && unmet.some((each) => each.reason === reason),
    );
  const idle = ineffectiveStepLines(report.idleSteps.filter((step) => !isUnmet(step))).map(
    escapeControlCharacters,
  );
  const figures = flags.quiet ? [] : figureLines(report, written);
  const check = flags.quiet ? undefined : checkToTell(report);
  if (check !== undefined) {
    const linesTaken = Math.max(0, figures.length + idle.length + unmet.length - USUAL_LINES);
    const story = await runner.tell?.({ scenario, seed: report.run.seed }, check, linesTaken);
    if (story?.length) printLine(`\n${story.join('\n')}`);
  }
  if (!flags.quiet) printLine('');
  for (const line of [...figures, ...idle]) printLine(line);
  const failuresFirst = unmet.toSorted((a, b) => Number(a.isUndecided) - Number(b.isUndecided));
  // With --quiet, the points in the last line stand for the course's tests.
  if (scenario.rubric === undefined) for (const { line } of failuresFirst) printLine(line);
  else if (!flags.quiet && unmet.length > 0) {
    const tests = unmet.map(({ name }) => name);
    const causes = await runner.describeMistakes?.({ scenario, seed: report.run.seed }, tests);
    for (const [i, { line }] of unmet.entries()) {
      printLine(line);
      for (const cause of causes?.[i] ?? []) printProse(cause);
    }
  }
  const { saveOptions, faults = 'none' } = flags;
  if (result === 'fail' && view !== undefined && saveOptions?.page === undefined && !flags.quiet) {
    printLine(`View: ${view}${formatFaultFlag(faults)}`);
  }
  if (report.explain !== undefined && !flags.quiet) printLine(`Explain: ${report.explain}`);
  const words = `${escapeControlCharacters(scenario.name)} ${summary}.`;
  const verdict = result === 'pass' ? color.green(words) : color.red(words);
  printLine(`${verdict} Replay: ${report.replay}`);
}
