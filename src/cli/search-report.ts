/** Prints the results of a search. */

import { join } from 'node:path';
import { exitCodeOf, type Judgement, shortInWords } from '../experiment/judge';
import { onOneLine } from '../scenario/input-error';
import type { Scenario } from '../scenario/scenario';
import type { FailedAlike, Goal } from '../search/found';
import { countOf, type Merged, type Search, type SeedRange } from '../search/saved-search';
import type { Story } from './drive';
import { jsonText } from './json';
import { protocolFlag } from './protocol-module';
import { NO_LOGS } from './run-folder';
import { commandOn, explainCommand, flagOf, replayCommand, viewCommand } from './scenario-file';
import { cutDown, failureOf } from './shrink-command';
import { ShrunkFolder } from './shrunk-folder';
import { allOf } from './sweep';
import { colours, printLine } from './terminal';

/** Maximum number of distinct failures to print; the rest are only counted. */
const TOLD_MAX = 20;

export interface Report extends Merged {
  readonly scenarioFor: (seed: string) => Scenario;
  /** The directory for shrunk scenarios, and a signal that stops shrinking. */
  readonly shrunk?: { readonly folder: string; readonly signal: AbortSignal } | undefined;
}

/** Commands for investigating the first seed of a failure. */
interface Commands {
  readonly replay: string;
  readonly explain?: string | undefined;
  readonly view?: string | undefined;
  /** Shrinks the failure or, if it was already shrunk, runs the shrunk scenario. */
  readonly shrink?: string | undefined;
}

/**
 * Prints the report and returns the exit code.
 * @param next the suggested next step, printed after the verdict
 */
export async function printSearch(
  report: Report,
  isJson: boolean,
  next = againWith(report),
): Promise<number> {
  const { search, found, missing } = report;
  const { runs, unknown, failures, goals } = found;
  const short = failures.reduce((sum, failure) => sum + failure.runs, 0);
  // A goal that was never reached counts as a failure only once all seeds have run.
  const isWhole = runs === countOf(search.seeds);
  const isMissed = isWhole && goals.some((goal) => goal.runs === 0);
  const results: Judgement['result'][] = [];
  if (short > 0 || isMissed) results.push('short');
  if (unknown > 0 || missing.length > 0) results.push('unknown');
  const code = exitCodeOf(results);
  if (isJson) {
    const told = [];
    for (const failure of failures) {
      told.push({ ...failure, ...(await commandsFor(failure, report)) });
    }
    const passed = runs - short - unknown;
    printLine(jsonText({ runs, passed, unknown, failures: told, goals, missing }));
    return code;
  }
  for (const failure of failures.slice(0, TOLD_MAX)) {
    for (const line of linesOf(failure, await commandsFor(failure, report), runs)) printLine(line);
  }
  const more = failures.length - TOLD_MAX;
  if (more > 0) printLine(`... and ${more} more: --json lists all`);
  for (const goal of goals) printLine(onOneLine(goalLine(goal, runs)));
  for (const range of missing) printLine(`Not run: ${rangeInWords(range)}`);
  const verdict = [
    ...(short + unknown > 0 ? [shortInWords(short, unknown, runs)] : []),
    ...(failures.length > 1 ? [`There are ${failures.length} distinct failures.`] : []),
    ...(isMissed ? ['An event that must occur in at least one run never occurred.'] : []),
  ];
  const colour = await colours();
  const look = verdict.length + missing.length > 0 ? colour.red : colour.green;
  const isGood = `${allOf(runs)} met the expectations.`;
  if (verdict.length === 0) verdict.push(runs === 0 ? 'No run completed.' : isGood);
  printLine(`${look(verdict.join(' '))} ${next}`);
  return code;
}

/** Formats a line such as `removed on n3 happened in 12 of 1000 runs (1.2 %)`. */
function goalLine({ goal, runs }: Goal, all: number): string {
  return runs === 0 ? `${goal} never happened` : `${goal} happened in ${shareOf(runs, all)}`;
}

/** Formats a share such as `12 of 1000 runs (1.2 %)`. */
function shareOf(runs: number, all: number): string {
  return `${runs} of ${all} runs (${Number(((100 * runs) / all).toPrecision(2))} %)`;
}

function againWith({ search }: Report): string {
  return `Rerun: ${searchOver(search, search.seeds)}`;
}

/** Formats the command that repeats a search over a range of seeds. */
export function searchOver({ file, protocol, faults }: Search, { first, last }: SeedRange): string {
  const drawn = { none: '', survivable: ' --faults', beyond: ' --beyond' }[faults];
  const range = flagOf('seeds', `${first}..${last}`);
  return `${commandOn('search', file)} ${range}${drawn}${protocolFlag(protocol)}`;
}

/** Formats a range such as `10 seeds, 1 to 10`. */
export function rangeInWords(range: SeedRange): string {
  const count = countOf(range);
  return `${count} seed${count === 1 ? '' : 's'}, ${range.first} to ${range.last}`;
}

function linesOf(failure: FailedAlike, commands: Commands, all: number): string[] {
  const { check, reason, runs, seed } = failure;
  const where = `in ${shareOf(runs, all)}, first with seed ${seed}`;
  const { replay, explain, view, shrink } = commands;
  return [
    onOneLine(`${check}, ${where}: ${reason}`),
    `  Replay: ${replay}`,
    ...(explain === undefined ? [] : [`  To see why: ${explain}`]),
    ...(view === undefined ? [] : [`  To view the run: ${view}`]),
    ...(shrink === undefined ? [] : [`  Minimal reproduction: ${shrink}`]),
  ];
}

async function commandsFor(failure: FailedAlike, report: Report): Promise<Commands> {
  const { check, seed: number } = failure;
  const { search, scenarioFor } = report;
  const { file, protocol, faults } = search;
  const seed = String(number);
  const scenario = scenarioFor(seed);
  const shrunk = await shrunkBy(failure, { scenario, seed }, report);
  const isDrawn = faults !== 'none';
  const replay = isDrawn
    ? searchOver(search, { first: number, last: number })
    : replayCommand(file, seed, undefined) + protocolFlag(protocol) + NO_LOGS;
  const toShrink = isDrawn
    ? `${replay} ${flagOf('out', `seed-${seed}`)}`
    : `${commandOn('shrink', file)} ${flagOf('seed', seed)}${protocolFlag(protocol)}`;
  const shrink = shrunk ?? toShrink;
  if (isDrawn) return { replay, shrink };
  // There is nothing to explain for a crash, or for a check that passed when it was expected to
  // fail.
  const isExplained = scenario.expect.some((expectation) => expectation.check === check);
  return {
    replay,
    explain: isExplained ? explainCommand(file, seed, check, protocolFlag(protocol)) : undefined,
    view: viewCommand(file, scenario, seed, undefined),
    shrink,
  };
}

/**
 * Shrinks a failure and returns the command that runs the result; undefined if not requested or
 * interrupted.
 */
async function shrunkBy(
  { check, reason, seed: number }: FailedAlike,
  story: Story,
  { search: { protocol }, found, shrunk }: Report,
): Promise<string | undefined> {
  if (shrunk === undefined || shrunk.signal.aborted) return undefined;
  // The search adds the handler's context to a custom protocol's error, so recompute the failure as
  // the shrinker sees it.
  const failure = protocol === undefined ? { check, reason } : await failureOf(story);
  if (failure === undefined) return undefined;
  const place = found.failures.findIndex(({ seed }) => seed === number) + 1;
  const folder = new ShrunkFolder(join(shrunk.folder, `${place}-${check}`), [], protocol);
  return (await cutDown(story, failure, folder, shrunk.signal)).again;
}
