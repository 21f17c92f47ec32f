/** Prints the results of a search. */

import { join } from 'node:path';
import { exitCodeOf } from '../../../experiment/run-evaluator';
import { escapeControlCharacters } from '../../../common/input-error';
import type { Scenario } from '../../../scenario/model/scenario';
import type { FailureGroup } from '../../../search/results';
import { formatShare, verdictOf } from '../../../search/verdict';
import { NONDETERMINISM } from '../../../search/failure-signature';
import {
  countOf,
  hasOtherGenerator,
  type MergedSearch,
  type Search,
  type SeedRange,
} from '../../../search/saved-search';
import { formatFaultFlag } from '../../flags/fault-flags';
import { withGeneratedFaults } from '../../workers/with-generated-faults';
import { skippedChecks } from '../../../search/generate/checks';
import { coverageLines, injectedKinds } from '../../../search/coverage-report';
import { formatJson } from '../../terminal/json';
import { NO_LOGS } from '../../files/run-directory';
import {
  formatCommand,
  formatFlag,
  replayCommand,
  viewCommand,
  formatPluginFlags,
} from '../../files/scenario-file';
import { shrinkAndWrite, findFailure } from '../shrink/shrink';
import { ShrinkDirectory } from '../shrink/shrink-directory';
import { formatAllRuns } from '../run/sweep';
import { loadColors, printLine, printProse } from '../../terminal/terminal';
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
  readonly replay?: string;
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
  const { runs, unknown, failures, undecided, goals, coverage } = found;
  const skipped =
    search.faults === 'none' ? [] : skippedChecks(report.scenarioFor(String(search.seeds.first)));
  const ifMissed = runs === countOf(search.seeds) ? 'short' : 'good';
  const { result, passed, goalLines, problems, faults } = verdictOf(found, ifMissed);
  const code = exitCodeOf([result, missing.length > 0 ? 'unknown' : 'good']);
  if (isJson) {
    const withCommands = [];
    for (const failure of failures) {
      withCommands.push({ ...failure, ...(await buildCommands(failure, report)) });
    }
    const injected = injectedKinds(coverage);
    const open = undecided.map((group) => ({ ...group, ...replayOnly(group, search) }));
    const groups = { failures: withCommands, undecided: open };
    printLine(
      formatJson({ runs, passed, unknown, ...groups, goals, missing, skipped, injected, coverage }),
    );
    return code;
  }
  for (const failure of failures.slice(0, PRINTED_MAX))
    printGroup(failure.check, failure, await buildCommands(failure, report), runs);
  for (const group of undecided.slice(0, PRINTED_MAX))
    printGroup(`${group.check} undecided`, group, replayOnly(group, search), runs);
  const more = [failures, undecided].reduce((sum, all) => sum + all.slice(PRINTED_MAX).length, 0);
  if (more > 0) printLine(`... and ${more} more; use --json for the full list`);
  if (hasOtherGenerator(search))
    printProse('These seeds came from a different fault generator, so they cannot be replayed.');
  if (skipped.length > 0) printProse(`Not checked under generated faults: ${skipped.join(', ')}`);
  for (const line of coverageLines(coverage)) printProse(escapeControlCharacters(line));
  for (const line of goalLines) printLine(escapeControlCharacters(line));
  for (const range of missing) printLine(`Not run: ${formatSeedRange(range)}`);
  const color = await loadColors();
  const paint = code !== 0 ? color.red : color.green;
  const allMet = runs === 0 ? 'No run completed.' : `${formatAllRuns(runs)} met the expectations.`;
  const verdict = [...(problems.length > 0 ? problems : [allMet]), ...faults];
  printLine(`${paint(verdict.join(' '))} ${next}`);
  return code;
}

function formatRerunHint({ search }: PrintableSearch): string {
  return `Rerun: ${formatSearchCommand(search, search.seeds)}`;
}

/** Formats the command that repeats a search over a range of seeds. */
export function formatSearchCommand(
  { file, faults, ...paths }: Search,
  { first, last }: SeedRange,
): string {
  const range = formatFlag('seeds', `${first}..${last}`);
  return `${formatCommand('search', file)} ${range}${formatFaultFlag(faults)}${formatPluginFlags(paths)}`;
}

/** Formats a range such as `10 seeds, 1 to 10`. */
export function formatSeedRange(range: SeedRange): string {
  const count = countOf(range);
  return `${count} seed${count === 1 ? '' : 's'}, ${range.first} to ${range.last}`;
}

function printGroup(title: string, group: FailureGroup, commands: Commands, all: number): void {
  const { reason, example = reason, runs, seed } = group;
  const where = `in ${formatShare(runs, all)} (first seed: ${seed})`;
  printLine(escapeControlCharacters(`${title}, ${where}: ${example}`));
  const { replay, explain, view, shrink } = commands;
  const labeled = { Replay: replay, Explain: explain, View: view, Shrink: shrink };
  for (const [label, command] of Object.entries(labeled))
    if (command !== undefined) printLine(`  ${label}: ${command}`);
}

/** Formats the flags that make a command run the same code and faults as the search. */
function formatRunFlags(search: Search): string {
  return formatFaultFlag(search.faults) + formatPluginFlags(search);
}

function replayOnly({ seed }: FailureGroup, search: Search): Commands {
  if (hasOtherGenerator(search)) return {};
  return {
    replay: replayCommand(search.file, String(seed), undefined) + formatRunFlags(search) + NO_LOGS,
  };
}

async function buildCommands(failure: FailureGroup, report: PrintableSearch): Promise<Commands> {
  const { search, scenarioFor } = report;
  if (hasOtherGenerator(search) || failure.check === NONDETERMINISM)
    return replayOnly(failure, search);
  const { file, faults } = search;
  const seed = String(failure.seed);
  const scenario = scenarioFor(seed);
  const commandFor = (name: string) =>
    `${formatCommand(name, file)} ${formatFlag('seed', seed)}${formatRunFlags(search)}`;
  const subject = formatExplainFlag(failure, scenario, search);
  const isHang = failure.crash?.isHang === true;
  // The viewer would hang too. With generated faults, `view` ends the run before the handler.
  const view =
    isHang && faults === 'none' ? undefined : viewCommand(file, scenario, seed, undefined);
  return {
    ...replayOnly(failure, search),
    explain: subject && `${commandFor('explain')} ${subject}`,
    view: view && view + formatFaultFlag(faults),
    shrink: isHang ? undefined : ((await shrinkFailure(failure, report)) ?? commandFor('shrink')),
  };
}

/** Returns the flag that selects what `explain` should explain, or undefined if it cannot help. */
function formatExplainFlag(
  { check, crash }: FailureGroup,
  scenario: Scenario,
  search: Search,
): string | undefined {
  if (crash !== undefined) return crash.event === 0 ? undefined : `--event ${crash.event}`;
  // A check that passed unexpectedly has no cause to explain.
  const mustPass = search.faults !== 'none' || scenario.expect.some((each) => each.check === check);
  return mustPass ? formatFlag('check', check) : undefined;
}

/**
 * Minimizes a failing scenario and returns the command that runs the minimized version. Returns
 * undefined if the user did not request shrinking or has interrupted it.
 */
async function shrinkFailure(
  { check, reason, seed: number }: FailureGroup,
  { search, scenarioFor, found, shrunk }: PrintableSearch,
): Promise<string | undefined> {
  if (shrunk === undefined || shrunk.signal.aborted) return undefined;
  const written = { scenario: scenarioFor(String(number)), seed: String(number) };
  const seeded = await withGeneratedFaults(written, search.faults);
  // Rerun the seed if it runs plug-ins. The search added the current event to the
  // failure message, but the shrinker needs the original message to recognize the same failure.
  const failure =
    pluginSourcesOf(seeded.scenario).length === 0 ? { check, reason } : await findFailure(seeded);
  if (failure === undefined) return undefined;
  const place = found.failures.findIndex(({ seed }) => seed === number) + 1;
  const directory = new ShrinkDirectory(join(shrunk.directory, `${place}-${check}`), []);
  return (await shrinkAndWrite(seeded, failure, directory, shrunk.signal)).again;
}
