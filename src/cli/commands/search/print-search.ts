/** Formats the report of a search, as text or as JSON. */

import { escapeControlCharacters } from '../../../common/input-error';
import type { Scenario } from '../../../scenario/model/scenario';
import { boundsLines } from '../../../search/coverage/bounds';
import { checkedLines, uncheckedDataLines } from '../../../search/report/checked';
import { unusedCatches } from '../../../search/coverage/code-coverage';
import type { FailureGroup } from '../../../search/results/outcomes';
import { formatShare } from '../../../search/report/summary';
import {
  countOf,
  hasOtherGenerator,
  type MergedSearch,
  type SeedRange,
} from '../../../search/results/saved-search';
import { skippedChecks } from '../../../search/generate/checks';
import { programLines } from '../../../search/report/program-coverage';
import { coverageLines, injectedKinds } from '../../../search/results/coverage-report';
import { untriedFaultLines } from '../../../search/report/untried-faults';
import { distinctStatesOf } from '../../../search/coverage/explored';
import { formatJson } from '../../terminal/json';
import type { Reproducer } from '../../../outputs/reproducer';
import { formatAllRuns } from '../run/sweep';
import { loadColors, print, printLine, printProse, warn } from '../../terminal/terminal';
import { pluralize } from '../../../common/pluralize';
import { describeNeeded, reproducerLines } from '../../../outputs/reproducer-text';
import type { SearchReport } from '../../../search/report/search-report';
import { buildCommands, type Commands, replayOnly, type Searched } from './search-commands';

/** Maximum number of distinct failures to print; the rest are only counted. */
export const PRINTED_MAX = 20;
/** The same for a report with a plug-in's story, which must fit on one screen. */
export const PRINTED_WITH_STORY_MAX = 4;

type Report = SearchReport<Reproducer>;

/** What the output says about a search, besides its report. */
export interface SearchContext extends Searched, Pick<MergedSearch, 'missing'> {
  /** The first seed without a result, if `--max-time` ended the search. */
  readonly unfinishedSeed?: number | undefined;
  /** The seeds that remain to be run, if the search stopped early. */
  readonly seedsLeft: number;
}

export function printSearchJson(
  context: SearchContext,
  { found, summary, reproducers }: Report,
): void {
  const { search, missing, seedsLeft, unfinishedSeed } = context;
  const { runs, broken, decided, goals, caveats, coverage } = found;
  const { passed, unknown, excused, excuses, warnings } = summary;
  const failures = found.failures.map((failure) => {
    const reproducer = reproducers.get(failure);
    return { ...failure, ...buildCommands(failure, context, reproducer), reproducer };
  });
  const undecided = summary.undecided.map((group) => ({ ...group, ...replayOnly(group, context) }));
  const groups = { failures, undecided, excuses, broken };
  const skipped = search.faults === 'none' ? [] : skippedChecks(firstScenarioOf(context));
  const injected = found.tested?.faults ?? injectedKinds(coverage);
  const explored = coverage.explored && {
    ...coverage.explored,
    states: distinctStatesOf(coverage.explored),
  };
  const tested = {
    decided,
    goals,
    missing,
    skipped,
    caveats,
    warnings,
    injected,
    checked: found.tested?.checks,
  };
  const limits = { bounds: found.bounds, seedsLeft, unfinishedSeed };
  const all = { runs, passed, unknown, excused, ...groups, ...tested, ...limits };
  const catches = found.catches && { unusedCatches: unusedCatches(found) };
  printLine(formatJson({ ...all, ...catches, coverage: { ...coverage, explored } }));
}

/** Names a failure on stderr while the search goes on. The report, on stdout, will describe it. */
export function announceFailure(failure: FailureGroup, searched: Searched): void {
  const { seed, check } = failure;
  warn(escapeControlCharacters(`Seed ${seed} failed: ${check}`));
  const { replay } = replayOnly(failure, searched);
  if (replay !== undefined) warn(`  Replay: ${replay}`);
}

/** Prints a report as text. Shrinking takes a while, so a failure can be printed before it is shrunk. */
export class SearchPrinter {
  /** The number of failures that have been printed with their replay command. */
  private begun = 0;
  /** The number of those that have their other commands too, which depend on the reproducer. */
  private finished = 0;

  constructor(private readonly context: SearchContext) {}

  /** Prints all that is known while the failure at `index` is being shrunk. */
  printUpTo(report: Report, index: number): void {
    this.printFailures(report, index);
    this.beginFailure(report, index);
  }

  /** @param next the suggested next step, printed after the verdict */
  async printRest(report: Report, next: string): Promise<void> {
    const { search, missing, directory } = this.context;
    const scenario = firstScenarioOf(this.context);
    const { found, summary } = report;
    const { runs, failures, coverage } = found;
    const { undecided, goalLines, knownLines, notes } = summary;
    const [answer] = report.reproducers.values();
    const room = answer?.faults && directory === undefined ? PRINTED_WITH_STORY_MAX : PRINTED_MAX;
    this.printFailures(report, Math.min(room, failures.length));
    const undecidedRoom = room === PRINTED_MAX ? room : Math.max(0, room - failures.length);
    for (const group of undecided.slice(0, undecidedRoom)) {
      printGroup(`${group.check} undecided`, group, runs);
      printCommands(replayOnly(group, this.context));
    }
    const more = failures.slice(room).length + undecided.slice(undecidedRoom).length;
    if (more > 0) printLine(`... and ${more} more; use --json for the full list`);
    if (hasOtherGenerator(search))
      printProse('These seeds came from a different fault generator, so they cannot be replayed.');
    // After a failure, what the search did not test is noise.
    const hasFailed = failures.length > 0;
    for (const line of hasFailed
      ? []
      : [
          ...notes,
          ...coverageLines(coverage),
          ...(runs > 0 ? untriedFaultLines(found, scenario, search.faults) : []),
          ...programLines(found, search.seeds.first),
          ...boundsLines(found.bounds, scenario.tickMicros),
        ])
      printProse(escapeControlCharacters(line));
    for (const line of hasFailed ? [] : goalLines) printLine(escapeControlCharacters(line));
    for (const line of knownLines) printProse(escapeControlCharacters(line));
    for (const range of missing) printLine(`Not run: ${formatSeedRange(range)}`);
    const hasPassed = summary.result === 'pass' && runs > 0;
    if (hasPassed) for (const line of checkedLines(found)) printProse(line);
    await printVerdict(report, answer?.faults && describeNeeded(answer), next);
    if (hasPassed)
      for (const line of uncheckedDataLines(found, scenario, search.faults)) printProse(line);
  }

  private beginFailure({ found }: Report, index: number): void {
    if (index < this.begun) return;
    this.begun++;
    const failure = found.failures[index]!;
    printGroup(failure.check, failure, found.runs);
    printCommands(replayOnly(failure, this.context));
  }

  private printFailures(report: Report, end: number): void {
    const { context } = this;
    const [answer] = report.reproducers.values();
    for (; this.finished < end; this.finished++) {
      this.beginFailure(report, this.finished);
      const failure = report.found.failures[this.finished]!;
      const reproducer = report.reproducers.get(failure);
      const { replay: _, ...commands } = buildCommands(failure, context, reproducer);
      const isBrief = reproducer !== undefined || answer?.faults !== undefined;
      if (!isBrief || context.directory !== undefined)
        printCommands(commands, reproducer?.file !== undefined);
      if (answer !== undefined && reproducer === answer)
        print(`\n${reproducerLines(answer).join('\n')}\n`);
    }
  }
}

/** @param needed the sentence that names the faults that the reproducer needs, if it has one */
async function printVerdict(
  { found, summary }: Report,
  needed: string | undefined,
  next: string,
): Promise<void> {
  const { runs, broken, caveats } = found;
  const { result, passed, excused, warnings, problems, faults } = summary;
  const color = await loadColors();
  for (const warning of warnings) printProse(`Warning: ${escapeControlCharacters(warning)}`);
  const paint =
    result !== 'pass' ? color.red : broken.length + warnings.length > 0 ? String : color.green;
  const breaks = broken.map((group) => `${group.check} broke in ${group.runs}`).join(' and ');
  const isUnchecked = caveats.some((each) => each.kind === 'noChecks' && each.runs === runs);
  const ended = isUnchecked ? 'completed with no expectations to check' : 'met the expectations';
  const met = breaks === '' ? ended : `passed the required checks, but ${breaks}`;
  const allMet = runs === 0 ? 'No run completed.' : `${formatAllRuns(runs)} ${met}.`;
  const someMet = `${passed} of ${runs} runs ${met}. ${excused} ${excused === 1 ? 'was' : 'were'} excused.`;
  const verdict = [
    ...(problems.length > 0 ? problems : [excused > 0 ? someMet : allMet]),
    ...(needed ? [needed] : faults),
  ];
  printLine(`${paint(verdict.join(' '))} ${next}`);
}

function firstScenarioOf({ search, scenarioFor }: Searched): Scenario {
  return scenarioFor(String(search.seeds.first));
}

/** Formats a range such as `10 seeds, 1 to 10`. */
export function formatSeedRange(range: SeedRange): string {
  const count = countOf(range);
  return `${pluralize(count, 'seed')}, ${range.first} to ${range.last}`;
}

function printGroup(title: string, group: FailureGroup, all: number): void {
  const where = `in ${formatShare(group.runs, all)} (first seed: ${group.seed})`;
  printLine(escapeControlCharacters(`${title}, ${where}: ${shortReasonOf(group)}`));
}

function shortReasonOf({ reason, crash }: FailureGroup): string {
  // The line of an exception says more than the event that the simulator was handling.
  return crash?.isHang === false ? reason.replace(/(?<=:\d+\)), in event \d+: .*/, '') : reason;
}

function printCommands({ replay, explain, view, shrink }: Commands, isShrunk = false): void {
  const last = isShrunk ? 'Replay shrunk' : 'Shrink';
  const labeled = { Replay: replay, Explain: explain, View: view, [last]: shrink };
  for (const [label, command] of Object.entries(labeled))
    if (command !== undefined) printLine(`  ${label}: ${command}`);
}
