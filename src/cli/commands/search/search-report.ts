/** Prints the results of a search. */

import { join } from 'node:path';
import { escapeControlCharacters } from '../../../common/input-error';
import type { Scenario } from '../../../scenario/model/scenario';
import { boundsLines } from '../../../search/bounds';
import { unusedCatches } from '../../../search/code-coverage';
import type { FailureGroup } from '../../../search/outcomes';
import { formatShare, summarizeSearch } from '../../../search/summary';
import { exitCodeOf, type Extent } from '../../../run/result-rules';
import { NONDETERMINISM } from '../../../search/failure-identity';
import {
  countOf,
  hasOtherGenerator,
  type MergedSearch,
  type Search,
  type SeedRange,
} from '../../../search/saved-search';
import { formatFaultFlag } from '../../flags/fault-flags';
import { withGeneratedFaults } from '../../runs/with-generated-faults';
import { skippedChecks } from '../../../search/generate/checks';
import { programLines } from '../../../search/program-coverage';
import { coverageLines, injectedKinds } from '../../../search/coverage-report';
import { describeNeeded } from '../../../search/needed-faults';
import { distinctStatesOf, exploredLines } from '../../../search/order/explored';
import { formatJson } from '../../terminal/json';
import { NO_LOGS } from '../../files/run-directory';
import {
  formatCommand,
  formatFlag,
  replayCommand,
  viewCommand,
  formatPluginFlags,
} from '../../files/scenario-file';
import type { Reproducer } from '../../../io/reproducer';
import { formatAllRuns } from '../run/sweep';
import { loadColors, print, printLine, printProse } from '../../terminal/terminal';
import { pluralize } from '../../../common/pluralize';
import { muted, wait } from '../../../run/task';
import { driveCommand } from '../../runs/drive-command';
import type { FailedRun } from './search-runs';

/** Maximum number of distinct failures to print; the rest are only counted. */
const PRINTED_MAX = 20;
/** The same for a report with a plug-in's story, which must fit on one screen. */
const PRINTED_WITH_STORY_MAX = 4;
/** The usual height of a failure and its replay command. */
const GROUP_LINES = 3;
/** `explain` would keep the cause of every event of a runaway run in memory. */
const EXPLAINED_MAX = 10_000_000;

export interface PrintableSearch extends MergedSearch {
  readonly scenarioFor: (seed: string) => Scenario;
  /** The first seed without a result, if `--max-time` ended the search. */
  readonly unfinishedSeed?: number | undefined;
  /** The seeds that remain to be run, if the search stopped early. */
  readonly seedsLeft: number;
  /** The first failed run that would be slow to find again from its seed. */
  readonly firstFailed?: { readonly seed: number; readonly scenario: FailedRun } | undefined;
  /** Undefined with `--no-shrink`. With a directory, every failure is shrunk, not only the first. */
  readonly shrinking:
    { readonly directory?: string | undefined; readonly signal: AbortSignal } | undefined;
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
  const { runs, failures, broken, decided, goals, caveats, coverage } = found;
  const scenario = report.scenarioFor(String(search.seeds.first));
  const skipped = search.faults === 'none' ? [] : skippedChecks(scenario);
  const summary = summarizeSearch(found, extentOf(report));
  const { result, passed, unknown, undecided, excused, excuses } = summary;
  const { goalLines, knownLines, notes, warnings, problems, faults } = summary;
  const code = exitCodeOf([result]);
  if (isJson) {
    const withCommands = [];
    for (const failure of failures) {
      const reproducer = await reproduce(failure, report);
      withCommands.push({ ...failure, ...buildCommands(failure, report, reproducer), reproducer });
    }
    const injected = injectedKinds(coverage);
    const open = undecided.map((group) => ({ ...group, ...replayOnly(group, search) }));
    const groups = { failures: withCommands, undecided: open, excuses, broken };
    const explored = coverage.explored && {
      ...coverage.explored,
      states: distinctStatesOf(coverage.explored),
    };
    const tested = { decided, goals, missing, skipped, caveats, warnings, injected };
    const { seedsLeft, unfinishedSeed } = report;
    const limits = { bounds: found.bounds, seedsLeft, unfinishedSeed };
    const all = { runs, passed, unknown, excused, ...groups, ...tested, ...limits };
    const catches = found.catches && { unusedCatches: unusedCatches(found) };
    printLine(formatJson({ ...all, ...catches, coverage: { ...coverage, explored } }));
    return code;
  }
  let answer: Reproducer | undefined;
  let room = PRINTED_MAX;
  for (const [index, failure] of failures.entries()) {
    if (index >= room) break;
    // Shrinking takes a while, so the failure is printed first.
    printGroup(failure.check, failure, runs);
    printCommands(replayOnly(failure, search));
    const reproducer = await reproduce(failure, report);
    const { replay: _, ...commands } = buildCommands(failure, report, reproducer);
    const isBrief = answer?.faults !== undefined;
    if ((reproducer === undefined && !isBrief) || report.shrinking?.directory !== undefined)
      printCommands(commands, reproducer?.file !== undefined);
    answer ??= reproducer;
    if (answer?.faults !== undefined && report.shrinking?.directory === undefined)
      room = PRINTED_WITH_STORY_MAX;
  }
  const undecidedRoom = room === PRINTED_MAX ? room : Math.max(0, room - failures.length);
  for (const group of undecided.slice(0, undecidedRoom)) {
    printGroup(`${group.check} undecided`, group, runs);
    printCommands(replayOnly(group, search));
  }
  const more = failures.slice(room).length + undecided.slice(undecidedRoom).length;
  if (more > 0) printLine(`... and ${more} more; use --json for the full list`);
  if (hasOtherGenerator(search))
    printProse('These seeds came from a different fault generator, so they cannot be replayed.');
  const bounds = boundsLines(found.bounds, scenario.tickMicros);
  // After a failure of user code, what the search did not test is noise.
  const needed = answer?.faults && describeNeeded(answer);
  for (const line of needed
    ? exploredLines(coverage.explored)
    : [...notes, ...coverageLines(coverage), ...programLines(found, search.seeds.first), ...bounds])
    printProse(escapeControlCharacters(line));
  for (const line of needed ? [] : goalLines) printLine(escapeControlCharacters(line));
  for (const line of knownLines) printProse(escapeControlCharacters(line));
  for (const range of missing) printLine(`Not run: ${formatSeedRange(range)}`);
  if (answer !== undefined) {
    const { reproducerLines } = await import('../../../io/reproducer.js');
    print(`\n${reproducerLines(answer).join('\n')}\n`);
  }
  const color = await loadColors();
  for (const warning of warnings) printProse(`Warning: ${escapeControlCharacters(warning)}`);
  const paint = code !== 0 ? color.red : broken.length + warnings.length > 0 ? String : color.green;
  const breaks = broken.map((group) => `${group.check} broke in ${group.runs}`).join(' and ');
  const met = breaks === '' ? 'met the expectations' : `passed the required checks, but ${breaks}`;
  const allMet = runs === 0 ? 'No run completed.' : `${formatAllRuns(runs)} ${met}.`;
  const someMet = `${passed} of ${runs} runs ${met}. ${excused} ${excused === 1 ? 'was' : 'were'} excused.`;
  const verdict = [
    ...(problems.length > 0 ? problems : [excused > 0 ? someMet : allMet]),
    ...(needed ? [needed] : faults),
  ];
  printLine(`${paint(verdict.join(' '))} ${next}`);
  return code;
}

function extentOf({ search, found, missing, unfinishedSeed }: PrintableSearch): Extent {
  if (found.runs === countOf(search.seeds)) return 'all';
  return missing.length > 0 ? 'missingShards' : unfinishedSeed !== undefined ? 'outOfTime' : 'part';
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
  return `${pluralize(count, 'seed')}, ${range.first} to ${range.last}`;
}

function printGroup(title: string, group: FailureGroup, all: number): void {
  const { reason, example = reason, runs, seed, crash } = group;
  // The line of an exception says more than the event that the simulator was handling.
  const text =
    crash?.isHang === false ? example.replace(/(?<=:\d+\)), in event \d+: .*/, '') : example;
  const where = `in ${formatShare(runs, all)} (first seed: ${seed})`;
  printLine(escapeControlCharacters(`${title}, ${where}: ${text}`));
}

function printCommands({ replay, explain, view, shrink }: Commands, isShrunk = false): void {
  const last = isShrunk ? 'Replay shrunk' : 'Shrink';
  const labeled = { Replay: replay, Explain: explain, View: view, [last]: shrink };
  for (const [label, command] of Object.entries(labeled))
    if (command !== undefined) printLine(`  ${label}: ${command}`);
}

/** Formats the flags that make a command run the same code and faults as the search. */
function formatRunFlags(search: Search): string {
  return formatFaultFlag(search.faults) + formatPluginFlags(search);
}

/** Returns the parameters that repeat the first run of a group. */
function searchOf({ isAsWritten }: FailureGroup, search: Search): Search {
  return isAsWritten === true ? { ...search, faults: 'none' } : search;
}

function replayOnly(group: FailureGroup, whole: Search): Commands {
  const search = searchOf(group, whole);
  if (hasOtherGenerator(search)) return {};
  return {
    replay:
      replayCommand(search.file, String(group.seed), undefined) + formatRunFlags(search) + NO_LOGS,
  };
}

function buildCommands(
  failure: FailureGroup,
  report: PrintableSearch,
  reproducer: Reproducer | undefined,
): Commands {
  const search = searchOf(failure, report.search);
  if (hasOtherGenerator(search) || failure.check === NONDETERMINISM)
    return replayOnly(failure, search);
  const { file, faults } = search;
  const seed = String(failure.seed);
  const scenario = report.scenarioFor(seed);
  const commandFor = (name: string) =>
    `${formatCommand(name, file)} ${formatFlag('seed', seed)}${formatRunFlags(search)}`;
  const subject = formatExplainFlag(failure, scenario, search);
  const isHang = failure.crash?.isHang === true;
  const saved = report.shrinking?.directory === undefined ? undefined : reproducer?.file;
  const shrink = saved === undefined ? commandFor('shrink') : formatCommand('run', saved) + NO_LOGS;
  // The viewer would hang too. With generated faults, `view` ends the run before the handler.
  const view =
    isHang && faults === 'none' ? undefined : viewCommand(file, scenario, seed, undefined);
  return {
    ...replayOnly(failure, search),
    explain: subject && `${commandFor('explain')} ${subject}`,
    view: view && view + formatFaultFlag(faults),
    shrink: isHang ? undefined : shrink,
  };
}

/** Returns the flag that selects what `explain` should explain, or undefined if it cannot help. */
function formatExplainFlag(
  { check, crash }: FailureGroup,
  scenario: Scenario,
  search: Search,
): string | undefined {
  if (crash !== undefined)
    return crash.event === 0 || (crash.isHang && crash.event > EXPLAINED_MAX)
      ? undefined
      : `--event ${crash.event}`;
  // A check that passed unexpectedly has no cause to explain.
  const mustPass = search.faults !== 'none' || scenario.expect.some((each) => each.check === check);
  return mustPass ? formatFlag('check', check) : undefined;
}

/** Shrinks a failure, if that is wanted and possible. */
async function reproduce(
  failure: FailureGroup,
  { search, scenarioFor, found, shrinking, firstFailed }: PrintableSearch,
): Promise<Reproducer | undefined> {
  if (shrinking === undefined || hasOtherGenerator(search)) return undefined;
  const { directory, signal } = shrinking;
  const number = found.failures.indexOf(failure) + 1;
  if (signal.aborted || (directory === undefined && number > 1)) return undefined;
  if (failure.check === NONDETERMINISM || failure.crash?.isHang === true) return undefined;
  const seed = String(failure.seed);
  const written = scenarioFor(seed);
  const { cluster, apps } = written;
  const { faults } = searchOf(failure, search);
  const seeded =
    firstFailed?.seed === failure.seed
      ? { scenario: { ...firstFailed.scenario, cluster, ...(apps && { apps }) }, seed }
      : await withGeneratedFaults({ scenario: written, seed }, faults);
  const { shrinkFailure } = await import('./reproduce-failure.js');
  const out = directory === undefined ? undefined : join(directory, `${number}-${failure.check}`);
  const groups = found.failures.length + found.undecided.length;
  const others = Math.min(groups - 1, PRINTED_WITH_STORY_MAX) * GROUP_LINES;
  return driveCommand(
    muted(wait(() => shrinkFailure(written, seeded, failure, signal, out, others))),
  );
}
