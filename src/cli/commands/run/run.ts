/** `run`: runs scenarios, writes the course's logs and prints a summary. */

import { join } from 'node:path';
import type { Argv } from 'yargs';
import { OperationCounter } from '../../../analysis/measures/operation-counts';
import { MAX_LOG } from '../../../history/event-log';
import { MeasureCollector } from '../../../analysis/measures/measures';
import { EVENT_LEVELS, type EventLevel } from '../../../history/history';
import { CourseOutput } from '../../../course/course-output';
import { DBG_LOG_HEAD, dbgLogLine, isStatistic } from '../../../course/dbg-log';
import { MessageCounts } from '../../../course/message-counts';
import {
  randomValueLines,
  ineffectiveStepLines,
  summaryLines,
  formatTitle,
} from '../../../analysis/summary/run-summary';
import type { Part } from '../../../scenario/formats/conf/read';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { parseIntegerFlag } from '../../flags/integer-flag';
import type { Scenario } from '../../../scenario/model/scenario';
import { advance } from '../../workers/advance';
import { startRun } from '../../workers/start-run';
import { command, requireScenarioFiles, withScenarioFlags } from '../command';
import { RunProgress, SLICE_EVENTS } from '../../workers/drive-run';
import { formatJson } from '../../terminal/json';
import {
  exitCodeOf,
  RunEvaluator,
  type RunEvaluation,
  pickCheckToExplain,
} from '../../../experiment/run-evaluator';
import type { OutputFiles } from '../../files/output-files';
import { formatOutputFlag, openRunDirectory, type RunDirectory } from '../../files/run-directory';
import type { RunDocument } from './run-document';
import { findViewerLimit } from '../../../page/viewer-limits';
import { type SaveOptions, RunSaver } from './run-saver';
import {
  explainCommand,
  readScenarios,
  replayCommand,
  type ScenarioFile,
  viewCommand,
  formatPluginFlags,
} from '../../files/scenario-file';
import { DEFAULT_SEED } from '../../../io/default-seed';
import { parseSeed, parseSeeds } from '../../flags/seeds';
import {
  yieldToEventLoop,
  loadColors,
  wrapToTerminal,
  print,
  printLine,
} from '../../terminal/terminal';
import { pluginPathsIn, withPluginFlags } from '../../flags/plugin-flags';
import { type PluginPaths, type Plugins } from '../../../scenario/builder/plugins';
import { formatFaultFlag, parseFaultMode, withFaultFlags } from '../../flags/fault-flags';
import { withGeneratedFaults } from '../../workers/with-generated-faults';
import type { FaultMode } from '../../../search/saved-search';

export const run = command({
  name: 'run',
  words: '[files..]',
  describe: 'Run scenarios and write their logs',
  flags: runFlags,
  run: async (flags) =>
    runCommand({
      files: requireScenarioFiles(flags, 'run'),
      seed: flags.seed === undefined ? DEFAULT_SEED : parseSeed(flags.seed),
      seeds: flags.seeds === undefined ? undefined : parseSeeds(flags.seeds),
      part: flags.part,
      out: flags.noLogs === true ? undefined : (flags.save ?? flags.out ?? '.'),
      quiet: flags.quiet,
      json: flags.json,
      faults: parseFaultMode(flags, requireScenarioFiles(flags, 'run')),
      paths: pluginPathsIn(flags),
      plugins: await (await import('../../files/plugin-modules.js')).loadPlugins(flags),
      saveOptions: parseSaveOptions(flags),
    }),
});

/** Save options for a run that writes nothing but its logs. */
export const SAVE_NOTHING: SaveOptions = {
  events: undefined,
  save: undefined,
  page: undefined,
  level: 'outcomes',
  maxLog: MAX_LOG,
};

function runFlags(flags: Argv) {
  return withFaultFlags(withPluginFlags(withScenarioFlags(flags)))
    .option('seed', {
      type: 'string',
      requiresArg: true,
      conflicts: 'seeds',
      describe: `Random seed (any string); the same seed reproduces the same run (default: ${DEFAULT_SEED})`,
    } as const)
    .option('seeds', {
      type: 'string',
      requiresArg: true,
      conflicts: ['faults', 'beyond'],
      describe: 'Run every seed in a range, such as 1..200, and print totals; no logs are written',
    } as const)
    .option('out', {
      type: 'string',
      requiresArg: true,
      conflicts: 'seeds',
      describe: 'Directory for the log files (default: the current directory)',
    } as const)
    .option('save', {
      type: 'string',
      requiresArg: true,
      conflicts: ['seeds', 'out'],
      describe:
        'Save the run in this directory, for use with replay, explain, diff, shrink and view',
    } as const)
    .option('no-logs', {
      type: 'boolean',
      conflicts: ['out', 'save'],
      describe: 'Do not write log files',
    } as const)
    .option('events', {
      type: 'string',
      requiresArg: true,
      conflicts: 'seeds',
      describe: 'Write the events to this file, one JSON object per line',
    } as const)
    .option('level', {
      choices: LEVELS,
      requiresArg: true,
      describe: 'Level of detail for --events and --save (default: outcomes)',
    } as const)
    .option('max-log', {
      type: 'string',
      requiresArg: true,
      alias: 'max-events',
      describe: `Maximum number of events written by --events or --save (default: ${MAX_LOG})`,
    } as const)
    .option('page', {
      type: 'string',
      requiresArg: true,
      alias: 'html',
      describe: 'Write an interactive viewer of the run to this HTML file',
    } as const)
    .option('quiet', { type: 'boolean', default: false, describe: 'Print only the verdict' })
    .example('$0 testcases/create.conf', 'Run a scenario')
    .example('$0 run testcases/read.conf --seed 7', 'Run a scenario with a specific random seed')
    .example('$0 testcases/*.conf --seeds 1..200', 'Run several scenarios with 200 seeds each')
    .example('$0 testcases/read.conf --save saved', 'Save the run, to explain or replay it later');
}

interface SaveFlags {
  readonly events?: string | undefined;
  readonly save?: string | undefined;
  readonly page?: string | undefined;
  readonly level?: EventLevel | undefined;
  readonly maxLog?: string | undefined;
}

function parseSaveOptions({ events, save, page, level, maxLog }: SaveFlags): SaveOptions {
  if (events === undefined && save === undefined && (level ?? maxLog) !== undefined) {
    throw new InputError(
      '--level and --max-log',
      'this flag can be used only with --events FILE or --save DIR',
    );
  }
  const limit =
    maxLog === undefined ? MAX_LOG : parseIntegerFlag('--max-log', maxLog, 0, 999_999_999);
  return { events, save, page, level: level ?? 'outcomes', maxLog: limit };
}

export interface RunFlags {
  readonly files: readonly string[];
  readonly seed: string;
  readonly seeds: readonly string[] | undefined;
  readonly part: Part | undefined;
  /** The directory for the logs and the saved run; undefined with `--no-logs`. */
  readonly out: string | undefined;
  readonly quiet: boolean;
  readonly json: boolean;
  /** Which generated faults to add; none by default. */
  readonly faults?: FaultMode;
  readonly paths: PluginPaths;
  readonly plugins: Plugins;
  readonly saveOptions: SaveOptions;
}

const LEVELS = Object.keys(EVENT_LEVELS) as EventLevel[];

/**
 * Runs the scenarios. Returns exit code 0 if each one earned full points or had the expected check
 * results.
 */
export async function runCommand(flags: RunFlags): Promise<number> {
  const scenarios = readScenarios(flags.files, flags.part, flags.plugins);
  if (flags.saveOptions.page !== undefined && (flags.seeds !== undefined || scenarios.length > 1)) {
    throw new InputError(
      '--page',
      'this flag can be used only with a single run; pass one scenario and omit --seeds',
    );
  }
  if (flags.seeds !== undefined) {
    const { sweep } = await import('./sweep.js');
    return sweep(scenarios, flags.seeds, flags);
  }
  if (flags.saveOptions.events !== undefined && scenarios.length > 1) {
    throw new InputError(
      '--events',
      'this flag can be used only with one scenario; to record the events of several scenarios, use --save',
    );
  }
  const { out, saveOptions } = flags;
  const directories = out === undefined ? [] : outputDirectories(scenarios, out);
  const reports = [];
  for (const [index, named] of scenarios.entries()) {
    const path = directories[index];
    const directory =
      path === undefined ? undefined : { path, isSaved: saveOptions.save !== undefined };
    reports.push(await runOne(named, directory, flags));
  }
  if (flags.json)
    printLine(
      formatJson(scenarios.length === 1 ? reports[0]!.json : reports.map(({ json }) => json)),
    );
  return exitCodeOf(reports.map(({ result }) => result));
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

interface RunResults extends Pick<
  RunDocument,
  'run' | 'operations' | 'measures' | 'idleSteps' | 'wallSeconds'
> {
  readonly evaluation: RunEvaluation;
}

type Report = RunResults & Pick<RunDocument, 'file' | 'drawn' | 'replay' | 'explain'>;

interface RunOutput {
  readonly json: RunDocument;
  readonly result: RunEvaluation['result'];
}

async function runOne(
  named: ScenarioFile,
  directory: RunDirectory | undefined,
  flags: RunFlags,
): Promise<RunOutput> {
  const isShown = !flags.quiet && !flags.json;
  const { saveOptions, part, paths, seed, faults = 'none' } = flags;
  const { scenario } = await withGeneratedFaults(
    { scenario: named.scenarioFor(seed), seed },
    faults,
  );
  const whyNoPage = findViewerLimit(scenario);
  if (saveOptions.page !== undefined && whyNoPage !== undefined) {
    throw new InputError(named.file, whyNoPage);
  }
  const files = openRunDirectory(directory, scenario, flags.files);
  let saver: RunSaver | undefined;
  try {
    saver = new RunSaver({ scenario, seed }, saveOptions, files, flags.files);
    if (isShown) printLine(escapeControlCharacters(`${formatTitle(scenario)}, seed ${seed}`));
    const recorded = await record(scenario, seed, files, saver, isShown);
    const { file } = named;
    const own = formatFaultFlag(faults) + formatPluginFlags(paths);
    // `explain` has no `--part` flag.
    const check = part === undefined ? pickCheckToExplain(recorded.evaluation) : undefined;
    const report = {
      file,
      drawn: named.drawnFor(seed),
      ...recorded,
      replay: replayCommand(file, seed, part) + own + formatOutputFlag(directory),
      explain: check && explainCommand(file, seed, check.name, own),
    };
    files.commit();
    saver.commit();
    if (!flags.json) await printReport(report, scenario, flags, saver.summaryLines());
    const { evaluation, ...told } = report;
    const { grade, expected, result } = evaluation;
    const came = grade === undefined ? { expected } : { grade };
    return { json: { ...told, ...came, logs: directory?.path }, result };
  } finally {
    files.discard();
    saver?.discard();
  }
}

/** Runs a scenario in batches of events, writing its logs after each batch. */
async function record(
  scenario: Scenario,
  seed: string,
  files: OutputFiles,
  saver: RunSaver,
  isShown: boolean,
): Promise<RunResults> {
  const startedAt = performance.now();
  const operations = new OperationCounter();
  const measuring = new MeasureCollector(scenario);
  const counts = scenario.rubric === undefined ? undefined : new MessageCounts(scenario);
  let written = DBG_LOG_HEAD;
  let statistics = '';
  let printed = '';
  const evaluator = new RunEvaluator(scenario, (entry) => {
    if (isStatistic(entry)) statistics += dbgLogLine(entry);
    else written += dbgLogLine(entry);
  });
  const output = new CourseOutput(
    scenario,
    (line) =>
      (printed += `${wrapToTerminal(escapeControlCharacters(line))}
`),
  );
  const counted = counts === undefined ? [] : [counts];
  const folds = [operations, ...measuring.sinks, ...counted];
  const sinks = [...evaluator.sinks, ...folds, output, ...saver.sinks];
  const application = await startRun(scenario, seed, sinks);
  const progress = new RunProgress(scenario, isShown);
  try {
    for (let isDone = false; !isDone;) {
      isDone = await advance(application, SLICE_EVENTS);
      files.write('dbg.log', written);
      files.write('stats.log', statistics);
      saver.flush();
      if (isShown) print(printed);
      written = statistics = printed = '';
      await progress.update(application.now);
      if (!isDone) await yieldToEventLoop();
    }
  } finally {
    progress.stop();
  }
  for (const text of counts?.text() ?? []) files.write('msgcount.log', text);
  const run = application.run();
  await saver.finish(run);
  return {
    run,
    operations: operations.finish(),
    measures: measuring.finish(application.sentByKind()),
    idleSteps: application.idleSteps(),
    evaluation: evaluator.finish(run),
    wallSeconds: (performance.now() - startedAt) / 1000,
  };
}

async function printReport(
  report: Report,
  scenario: Scenario,
  flags: RunFlags,
  written: readonly string[],
): Promise<void> {
  const color = await loadColors();
  const { result, summary, unmet } = report.evaluation;
  if (!flags.quiet) {
    printLine('');
    const { run, operations, wallSeconds, measures } = report;
    const figures = summaryLines(run, operations, wallSeconds, measures);
    for (const line of [...figures, ...randomValueLines(report.drawn), ...written]) printLine(line);
  }
  for (const line of ineffectiveStepLines(report.idleSteps))
    printLine(escapeControlCharacters(line));
  // With --quiet, list only undecided checks, because the final result line already reports
  // failures.
  const told = flags.quiet ? unmet.filter(({ isUndecided }) => isUndecided) : unmet;
  for (const { line } of told) printLine(line);
  const { saveOptions, part, seed, faults = 'none' } = flags;
  const view = viewCommand(report.file, scenario, seed, part);
  if (result === 'short' && view !== undefined && saveOptions.page === undefined && !flags.quiet) {
    printLine(`View: ${view}${formatFaultFlag(faults)}`);
  }
  if (report.explain !== undefined && !flags.quiet) printLine(`Explain: ${report.explain}`);
  const words = `${escapeControlCharacters(scenario.name)} ${summary}.`;
  const verdict = result === 'good' ? color.green(words) : color.red(words);
  printLine(`${verdict} Replay: ${report.replay}`);
}
