/** Prints the results of a search. */

import { join } from 'node:path';
import {
  exitCodeOf,
  type RunEvaluation,
  describeFailedRuns,
} from '../../../experiment/run-evaluator';
import { escapeControlCharacters } from '../../../common/input-error';
import type { Scenario } from '../../../scenario/model/scenario';
import type { FailureGroup, Goal } from '../../../search/results';
import {
  countOf,
  type MergedSearch,
  type Search,
  type SeedRange,
} from '../../../search/saved-search';
import type { SeededScenario } from '../../workers/drive-run';
import { formatJson } from '../../terminal/json';
import { NO_LOGS } from '../../files/run-directory';
import {
  formatCommand,
  explainCommand,
  formatFlag,
  replayCommand,
  viewCommand,
  formatPluginFlags,
} from '../../files/scenario-file';
import { shrinkAndWrite, findFailure } from '../shrink/shrink';
import { ShrinkDirectory } from '../shrink/shrink-directory';
import { formatAllRuns } from '../run/sweep';
import { loadColors, printLine } from '../../terminal/terminal';
import { pluginSourcesOf } from '../../../scenario/builder/plugins';

/** Maximum number of distinct failures to print; the rest are only counted. */
const PRINTED_MAX = 20;

export interface PrintableSearch extends MergedSearch {
  readonly scenarioFor: (seed: string) => Scenario;
  /**
   * The output directory for minimized failing scenarios, and a signal that cancels the
   * minimization.
   */
  readonly shrunk?: { readonly directory: string; readonly signal: AbortSignal } | undefined;
}

/** Shell commands for investigating the first seed that triggered a failure. */
interface Commands {
  readonly replay: string;
  readonly explain?: string | undefined;
  readonly view?: string | undefined;
  /**
   * The command that minimizes the failing scenario, or that runs the minimized scenario if one
   * exists.
   */
  readonly shrink?: string | undefined;
}

/**
 * Prints the report and returns the exit code.
 * @param next the suggested next step, printed after the verdict
 */
export async function printSearch(
  report: PrintableSearch,
  isJson: boolean,
  next = formatRerunHint(report),
): Promise<number> {
  const { search, found, missing } = report;
  const { runs, unknown, failures, goals } = found;
  const short = failures.reduce((sum, failure) => sum + failure.runs, 0);
  // A `sometimes` condition must occur in at least one run. Report it as missed only after all
  // seeds have run.
  const isWhole = runs === countOf(search.seeds);
  const isMissed = isWhole && goals.some((goal) => goal.runs === 0);
  const results: RunEvaluation['result'][] = [];
  if (short > 0 || isMissed) results.push('short');
  if (unknown > 0 || missing.length > 0) results.push('unknown');
  const code = exitCodeOf(results);
  if (isJson) {
    const told = [];
    for (const failure of failures) {
      told.push({ ...failure, ...(await buildCommands(failure, report)) });
    }
    const passed = runs - short - unknown;
    printLine(formatJson({ runs, passed, unknown, failures: told, goals, missing }));
    return code;
  }
  for (const failure of failures.slice(0, PRINTED_MAX)) {
    for (const line of formatFailure(failure, await buildCommands(failure, report), runs))
      printLine(line);
  }
  const more = failures.length - PRINTED_MAX;
  if (more > 0) printLine(`... and ${more} more; use --json for the full list`);
  for (const goal of goals) printLine(escapeControlCharacters(goalLine(goal, runs)));
  for (const range of missing) printLine(`Not run: ${formatSeedRange(range)}`);
  const verdict = [
    ...(short + unknown > 0 ? [describeFailedRuns(short, unknown, runs)] : []),
    ...(failures.length > 1 ? [`There are ${failures.length} distinct failures.`] : []),
    ...(isMissed
      ? ['A "sometimes" check failed because the expected event did not occur in any run.']
      : []),
  ];
  const color = await loadColors();
  const paint = verdict.length + missing.length > 0 ? color.red : color.green;
  const isGood = `${formatAllRuns(runs)} met the expectations.`;
  if (verdict.length === 0) verdict.push(runs === 0 ? 'No run completed.' : isGood);
  printLine(`${paint(verdict.join(' '))} ${next}`);
  return code;
}

/** Formats a line such as `removed on n3 happened in 12 of 1000 runs (1.2%)`. */
function goalLine({ goal, runs }: Goal, all: number): string {
  return runs === 0 ? `${goal} never happened` : `${goal} happened in ${formatShare(runs, all)}`;
}

/** Formats a share such as `12 of 1000 runs (1.2%)`. */
function formatShare(runs: number, all: number): string {
  return `${runs} of ${all} runs (${Number(((100 * runs) / all).toPrecision(2))}%)`;
}

function formatRerunHint({ search }: PrintableSearch): string {
  return `Rerun: ${formatSearchCommand(search, search.seeds)}`;
}

/** Formats the command that repeats a search over a range of seeds. */
export function formatSearchCommand(
  { file, faults, ...paths }: Search,
  { first, last }: SeedRange,
): string {
  const drawn = { none: '', survivable: ' --faults', beyond: ' --beyond' }[faults];
  const range = formatFlag('seeds', `${first}..${last}`);
  return `${formatCommand('search', file)} ${range}${drawn}${formatPluginFlags(paths)}`;
}

/** Formats a range such as `10 seeds, 1 to 10`. */
export function formatSeedRange(range: SeedRange): string {
  const count = countOf(range);
  return `${count} seed${count === 1 ? '' : 's'}, ${range.first} to ${range.last}`;
}

function formatFailure(failure: FailureGroup, commands: Commands, all: number): string[] {
  const { check, reason, runs, seed } = failure;
  const where = `in ${formatShare(runs, all)} (first seed: ${seed})`;
  const { replay, explain, view, shrink } = commands;
  return [
    escapeControlCharacters(`${check}, ${where}: ${reason}`),
    `  Replay: ${replay}`,
    ...(explain === undefined ? [] : [`  Explain: ${explain}`]),
    ...(view === undefined ? [] : [`  View: ${view}`]),
    ...(shrink === undefined ? [] : [`  Shrink: ${shrink}`]),
  ];
}

async function buildCommands(failure: FailureGroup, report: PrintableSearch): Promise<Commands> {
  const { check, seed: number } = failure;
  const { search, scenarioFor } = report;
  const { file, faults } = search;
  const seed = String(number);
  const scenario = scenarioFor(seed);
  const shrunk = await shrinkFailure(failure, { scenario, seed }, report);
  const hasGeneratedFaults = faults !== 'none';
  const replay = hasGeneratedFaults
    ? formatSearchCommand(search, { first: number, last: number })
    : replayCommand(file, seed, undefined) + formatPluginFlags(search) + NO_LOGS;
  const toShrink = hasGeneratedFaults
    ? `${replay} ${formatFlag('out', `seed-${seed}`)}`
    : `${formatCommand('shrink', file)} ${formatFlag('seed', seed)}${formatPluginFlags(search)}`;
  const shrink = shrunk ?? toShrink;
  if (hasGeneratedFaults) return { replay, shrink };
  // Suggest `explain` only for a check that should have passed. It cannot explain a crash, or a
  // check that passed unexpectedly.
  const isExplained = scenario.expect.some((expectation) => expectation.check === check);
  return {
    replay,
    explain: isExplained ? explainCommand(file, seed, check, formatPluginFlags(search)) : undefined,
    view: viewCommand(file, scenario, seed, undefined),
    shrink,
  };
}

/**
 * Minimizes a failing scenario and returns the command that runs the minimized version. Returns
 * undefined if the user did not request shrinking or has interrupted it.
 */
async function shrinkFailure(
  { check, reason, seed: number }: FailureGroup,
  seeded: SeededScenario,
  { found, shrunk }: PrintableSearch,
): Promise<string | undefined> {
  if (shrunk === undefined || shrunk.signal.aborted) return undefined;
  // Rerun the seed if it runs plug-ins. The search added the current event to the
  // failure message, but the shrinker needs the original message to recognize the same failure.
  const failure =
    pluginSourcesOf(seeded.scenario).length === 0 ? { check, reason } : await findFailure(seeded);
  if (failure === undefined) return undefined;
  const place = found.failures.findIndex(({ seed }) => seed === number) + 1;
  const directory = new ShrinkDirectory(join(shrunk.directory, `${place}-${check}`), []);
  return (await shrinkAndWrite(seeded, failure, directory, shrunk.signal)).again;
}
