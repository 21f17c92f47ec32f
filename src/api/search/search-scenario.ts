/** The search of a test: runs a scenario with many seeds and shrinks the first failure. */

import { stripVTControlCharacters, types } from 'node:util';
import { hasStory } from '../../analysis/explain/story/story';
import { wrapLine } from '../../analysis/wrap-line';
import { escapeControlCharacters, InputError } from '../../common/input-error';
import { UNEXPECTED_PASS } from '../../run/run-evaluator';
import { runAsWritten } from '../../application/create-simulation';
import type { SimulationOptions } from '../../application/simulation';
import { drive } from '../../run/drive';
import type { EmptyAssertion } from '../../run/result-rules';
import { engineGaps } from '../../runtime/engine-gaps';
import type { Scenario } from '../../scenario/model/scenario';
import { resolveSeed } from '../../scenario/model/seeding';
import type { Duration } from '../../scenario/parts/value-input-types';
import { type Assertion, type AssertionResult, evaluateAssertion } from '../../search/assertion';
import { boundsLines } from '../../search/bounds';
import { ASSERTION, CRASH } from '../../search/failure-identity';
import { faultModeOf, type FaultOptions, parseMaxTime } from '../../search/options';
import { programLines } from '../../search/program-coverage';
import { exploredLines } from '../../search/order/explored';
import type { SearchResults, SeedResult } from '../../search/outcomes';
import { ResultAccumulator } from '../../search/results';
import { runSeed } from '../../search/seed-run';
import type { SeedRun } from '../../search/single-run';
import { describeSubject } from '../../search/subject';
import { summarizeSearch } from '../../search/summary';
import { withoutConsole } from '../../simulation/leak-guard';
import { CoverageFile } from './coverage-file';
import { requireOptions } from '../require-options';
import {
  appendToError,
  isReplay,
  listOf,
  replayCommand,
  type SeedContext,
  seedsOf,
  shortenError,
  withReplay,
} from './seeds';
import type { Report } from './reproduce-in-test';
import { runningScript, type RunningTest } from './test-command';
import { watchAssertion } from './watch-assertion';
import { replaySeed } from './replay-seed';
import { requireKnownFailures } from '../../scenario/model/known-failures';

/** Options for `test.search` and {@link searchScenario}. */
export interface SearchOptions extends FaultOptions, Pick<SimulationOptions, 'events'> {
  /** A list of seeds, or a count N (at most 1,000,000) for the seeds '1' to 'N'. */
  readonly seeds: number | readonly string[];
  /** Whether to shrink and explain a failure, and save it in `shrunk/`. Default: true. */
  readonly shrink?: boolean;
  /** The real time after which no more seeds start, such as `'30s'`. Default: no limit. */
  readonly maxTime?: Duration;
  /** Replaces the scenario's `knownFailures`. */
  readonly knownFailures?: readonly string[];
  /**
   * A file, relative to the working directory, that receives the lines and branches of the apps that
   * the search ran, in LCOV format. Searches of one test file that name the same file add up.
   */
  readonly coverage?: string;
}

/**
 * Runs the search of `test.search` at once, for `node:test` and other test runners.
 * @param scenario the scenario, or a function that builds one for each seed
 * @param assertion checks a run of each seed, to which the search adds nothing but faults
 * @throws Error with the report, if the search fails or is undecided
 */
export function searchScenario(
  scenario: Scenario | ((context: { readonly seed: string }) => Scenario),
  options: SearchOptions,
  assertion?: Assertion,
): void {
  prepareSearch(callSiteOf(searchScenario), runningScript, scenario, options, assertion).search();
}

/** Returns the stack of the user's call of a function. */
export function callSiteOf(called: (...args: never[]) => void): { readonly stack: string } {
  const site = { stack: '' };
  Error.captureStackTrace(site, called);
  return site;
}

/** Validates the arguments that the user passed at `site`. */
export function prepareSearch(
  site: { readonly stack: string },
  running: () => RunningTest,
  ...[given, options, third]: Parameters<typeof searchScenario>
) {
  requireOptions(options, [
    'seeds',
    'faults',
    'beyond',
    'shrink',
    'maxTime',
    'events',
    'knownFailures',
    'coverage',
  ]);
  const { shrink = true, events = 'outcomes', knownFailures } = options;
  if (typeof shrink !== 'boolean') throw new InputError('shrink', 'must be true or false');
  // `test` takes a timeout here, which a search does not need.
  const assertion = typeof third === 'number' ? undefined : third;
  const hasAssertion = assertion !== undefined;
  if (hasAssertion && (typeof assertion !== 'function' || assertion.length > 1))
    throw new InputError('assertion', 'must be a function of the run, with no other parameter');
  if (types.isGeneratorFunction(assertion))
    throw new InputError('assertion', 'must not be a generator, whose code would never run');
  const watched = assertion && watchAssertion(assertion, running);
  const maxMs = parseMaxTime('maxTime', options.maxTime);
  const list = seedsOf(options.seeds);
  const scenarioFor = (context: SeedContext): Scenario => {
    const { scenario } = resolveSeed(
      typeof given === 'function' ? given(context) : given,
      context.seed,
    );
    return knownFailures === undefined ? scenario : { ...scenario, knownFailures };
  };
  // A replay selects the test by its name, which must therefore not depend on the replayed seed.
  const first = scenarioFor({ seed: listOf(options.seeds)[0]! });
  requireKnownFailures(first);
  const { name, expect, expectFailure } = first;
  const mode = faultModeOf(options, first);
  if (hasAssertion && Array.isArray(mode) && mode.includes('load'))
    throw new InputError('faults', 'load would change the workload of the assertion; remove it');
  if (mode === 'none' && !hasAssertion && expect.length + expectFailure.length === 0) {
    throw new RangeError(
      `a search requires checks or an assertion, but ${name} has no expect or expectFailure`,
    );
  }
  const lcov =
    options.coverage === undefined ? undefined : new CoverageFile(options.coverage, first);
  // The test runner shows the source at the top of the stack, which must be the user's call.
  const errorOf = (lines: readonly string[]) => {
    const error = new Error(lines.join('\n'));
    error.stack = site.stack.replace(/.*/, () => String(error));
    return error;
  };
  let repeatPass: (() => AssertionResult) | undefined;
  let report: Report | undefined;
  let hasFailed = false;
  const runOne = ({ seed }: SeedContext): SeedResult => {
    const written = scenarioFor({ seed });
    const runOf = (scenario: Scenario) => runAsWritten(scenario, { seed, events });
    const assert = (scenario: Scenario): AssertionResult => {
      const found = evaluateAssertion(watched!.assertion, runOf(scenario));
      if (found.failure === undefined) repeatPass = () => assert(scenario);
      return found;
    };
    const seedOptions = {
      assert: watched && assert,
      checksAll: true,
      measuresCode: lcov !== undefined,
    };
    const run = drive(
      (isReplay() ? replaySeed : runSeed)({ scenario: written, seed }, mode, seedOptions),
    );
    lcov?.add(run.result);
    if (run.result.failure === undefined) return run.result;
    hasFailed = true;
    lcov?.write();
    const original = run.asserted?.failure;
    if (original === undefined) {
      report = withoutConsole(() => reportFailure(written, run, seed, shrink, running()));
      throw errorOf(report.lines);
    }
    const asserted = { ...watched!, written, scenario: run.scenario, seed, run: runOf, repeatPass };
    const found = shrink
      ? withoutConsole(() =>
          loadShrinker().shrinkFailedAssertion(asserted, original, running().testPath, site.stack),
        )
      : { failure: original, lines: [] };
    report = found;
    const { check, reason, thrown } = found.failure;
    const verdict = check === ASSERTION ? 'the assertion failed' : `${check}: failed: ${reason}`;
    const title = prose(`${written.name}, seed ${seed}: ${verdict}`);
    // With the assertion's own error, the test runner shows its diff and source line.
    const error = typeof thrown === 'string' ? errorOf([thrown]) : thrown;
    const isShortened = shrink && !isReplay() && hasStory(written, check);
    throw appendToError(
      isShortened ? shortenError(error) : error,
      [...title, ...found.lines].join('\n'),
    );
  };
  const search = () => {
    const results = new ResultAccumulator();
    // Unlike the other clocks, `uptime` keeps running under fake timers.
    const deadline = process.uptime() + maxMs / 1000;
    const release = engineGaps().keep();
    try {
      for (const [index, seed] of list.entries()) {
        const run = () => withReplay(runOne, seed, running, () => report?.needed) as SeedResult;
        results.add(index, isReplay() ? run() : withoutConsole(run));
        if (process.uptime() >= deadline) break;
      }
    } finally {
      release();
    }
    lcov?.write();
    const empty = watched?.whyVacuous();
    const { result, lines } = summarize(first, results.results(), list, running(), empty);
    hasFailed = result === 'fail';
    if (result !== 'pass') throw errorOf(lines);
    // A pass without notes needs the title most: it may have run without its plug-in.
    const title = prose(`${name}: ${describeSubject(first)}`);
    console.info([...title, ...lines].join('\n'));
  };
  return { name, search, hasFailed: () => hasFailed };
}

// eslint-disable-next-line @typescript-eslint/no-require-imports -- a static import would load the YAML parser in every test file
const loadShrinker = () => require('./reproduce-in-test') as typeof import('./reproduce-in-test');

function prose(text: string): string[] {
  return wrapLine(escapeControlCharacters(text));
}

function reportFailure(
  written: Scenario,
  { scenario, result }: SeedRun,
  seed: string,
  shrinks: boolean,
  { testPath }: RunningTest,
): Report {
  const failure = result.failure!;
  const { check, code, reason, isAsWritten } = failure;
  const verdict = code === UNEXPECTED_PASS ? 'passed (expected to fail)' : 'failed';
  const where = isAsWritten === true ? ' without generated faults' : '';
  const report = shrinks
    ? loadShrinker().shrinkFailure(written, { scenario, seed }, failure, testPath)
    : { lines: [] };
  const title = `${scenario.name}, seed ${seed}${where}: ${check}: ${verdict}: ${reason}`;
  // The test runner's `expect` throws several colored lines.
  const lines = check === CRASH ? stripVTControlCharacters(title).split('\n') : [title];
  return { ...report, lines: [...lines.flatMap(prose), ...report.lines] };
}

/** @param found the results of runs of which none failed, with indexes in place of the seeds */
function summarize(
  { name, tickMicros }: Scenario,
  found: SearchResults,
  seeds: readonly string[],
  running: RunningTest,
  emptyAssertion: EmptyAssertion | undefined,
) {
  const extent = isReplay() ? 'part' : found.runs < seeds.length ? 'outOfTime' : 'all';
  const verdict = summarizeSearch(found, extent, (index) => seeds[index]!, emptyAssertion);
  const { result, goalLines, problems, faults } = verdict;
  const notes = [
    ...verdict.knownLines,
    ...verdict.notes,
    ...(isReplay() ? [] : programLines(found)),
    ...exploredLines(found.coverage.explored),
    ...boundsLines(found.bounds, tickMicros),
  ];
  if (found.runs < seeds.length)
    notes.push(`Stopped at maxTime: only ${found.runs} of ${seeds.length} seeds ran.`);
  notes.push(...verdict.warnings.map((warning) => `Warning: ${warning}`));
  if (result === 'pass') return { result, lines: notes.flatMap(prose) };
  const undecided = verdict.undecided.flatMap(({ check, reason, seed }) => [
    ...prose(`${name}, seed ${seeds[seed]!}: ${check}: undecided: ${reason}`),
    `Replay: ${replayCommand(seeds[seed]!, running)}`,
  ]);
  const others = [...goalLines, ...notes, [...problems, ...faults].join(' ')];
  return { result, lines: [...undecided, ...others.flatMap(prose)] };
}
