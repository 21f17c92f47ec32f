/** `test.search`: runs a scenario with many seeds and shrinks the first failure. */

import { wrapLine } from '../analysis/explain/format/wrap-line';
import { escapeControlCharacters, InputError } from '../common/input-error';
import { UNEXPECTED_PASS } from '../experiment/run-evaluator';
import type { Scenario } from '../scenario/model/scenario';
import { resolveSeed } from '../scenario/model/seeding';
import type { Duration } from '../scenario/parts/value-input-types';
import { faultModeOf, type FaultOptions, parseMaxTime } from '../search/options';
import { ResultAccumulator, type SearchResults } from '../search/results';
import { runSeedSync, type SeedRun } from '../search/seed-run';
import { verdictOf } from '../search/verdict';
import { requireOptions } from './observation';
import { type AddTest, replayCommand, type SeedContext, seedsOf, withReplay } from './seeds';
import type { RunningTest } from './test-command';

/** The largest timeout. Vitest's default would fail a search that passed after more than 5 s. */
const NO_TIMEOUT_MS = 0x7fff_ffff;

/** Options for `test.search`. */
export interface SearchOptions extends FaultOptions {
  /** A list of seeds, or a count N (at most 1,000,000) for the seeds '1' to 'N'. */
  readonly seeds: number | readonly string[];
  /** Whether to shrink and explain a failure, and save it in `shrunk/`. Default: true. */
  readonly shrink?: boolean;
  /** The real time after which no more seeds start, such as `'30s'`. Default: no limit. */
  readonly maxTime?: Duration;
}

/** Adds `search` to `test`, `test.only`, `test.skip` and `test.failing`. */
export interface SearchingTest {
  /**
   * Defines a test that runs a scenario with each seed and fails at the first run whose checks do
   * not give the expected results. The error message has a minimal scenario, the cause and a
   * command that opens the viewer. An undecided search fails too. If `RINGSIM_SEED` is set, only
   * that seed runs.
   * @param scenario the scenario, or a function that builds one for each seed
   */
  search: (
    scenario: Scenario | ((context: SeedContext) => Scenario),
    options: SearchOptions,
  ) => void;
}

/**
 * Creates the `test.search` function.
 * @param add the framework's `test` function
 * @param running returns the currently running test
 */
export function searchingTest(add: AddTest, running: () => RunningTest): SearchingTest['search'] {
  return function addSearch(given, options) {
    requireOptions(options, ['seeds', 'faults', 'beyond', 'shrink', 'maxTime']);
    const { shrink = true } = options;
    if (typeof shrink !== 'boolean') throw new InputError('shrink', 'must be true or false');
    const maxMs = parseMaxTime('maxTime', options.maxTime);
    const list = seedsOf(options.seeds);
    const scenarioFor = (context: SeedContext) =>
      resolveSeed(typeof given === 'function' ? given(context) : given, context.seed).scenario;
    const first = scenarioFor({ seed: list[0]! });
    const { name, expect, expectFailure } = first;
    const mode = faultModeOf(options, first);
    if (mode === 'none' && expect.length + expectFailure.length === 0) {
      throw new RangeError(
        `test.search requires a scenario with checks, but ${name} has no expect or expectFailure`,
      );
    }
    const site = { stack: '' };
    Error.captureStackTrace(site, addSearch);
    // The test runner shows the source at the top of the stack, which must be the user's call.
    const fail = (lines: readonly string[]) => {
      const error = new Error(lines.join('\n'));
      error.stack = site.stack.replace(/.*/, () => String(error));
      throw error;
    };
    const search = () => {
      const results = new ResultAccumulator();
      // Unlike the other clocks, `uptime` keeps running under fake timers.
      const deadline = process.uptime() + maxMs / 1000;
      for (const [index, seed] of list.entries()) {
        const runSeed = () => {
          const run = runSeedSync({ scenario: scenarioFor({ seed }), seed }, mode, {
            checksAll: true,
          });
          if (run.result.failure !== undefined) fail(failureLines(run, seed, shrink, running()));
          results.add(index, run.result);
        };
        withReplay(runSeed, seed, running);
        if (process.uptime() >= deadline) break;
      }
      const problems = problemLines(name, results.results(), list, running());
      if (problems.length > 0) fail(problems);
    };
    add(`${name}: meets its expectations with every seed`, search, NO_TIMEOUT_MS);
  };
}

function failureLines(
  { scenario, result }: SeedRun,
  seed: string,
  shrinks: boolean,
  { testPath }: RunningTest,
): string[] {
  const failure = result.failure!;
  const { check, code, reason } = failure;
  const verdict = code === UNEXPECTED_PASS ? 'passed (expected to fail)' : 'failed';
  const title = `${scenario.name}, seed ${seed}: ${check}: ${verdict}: ${reason}`;
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- a static import would load the YAML parser in every test file
  const load = () => require('./shrink-failure') as typeof import('./shrink-failure');
  const report = shrinks ? load().shrinkFailure({ scenario, seed }, failure, testPath) : [];
  return [...wrapLine(escapeControlCharacters(title)), ...report];
}

/** @param found the results of runs of which none failed, with indexes in place of the seeds */
function problemLines(
  name: string,
  found: SearchResults,
  seeds: readonly string[],
  running: RunningTest,
): string[] {
  // One seed, as in a replay, need not reach a `sometimes` condition.
  const ifMissed = seeds.length === 1 ? 'pass' : found.runs < seeds.length ? 'unknown' : 'fail';
  const { result, goalLines, problems, faults } = verdictOf(found, ifMissed);
  if (result === 'pass') return [];
  const undecided = found.undecided.flatMap(({ check, reason, seed }) => [
    `${name}, seed ${seeds[seed]!}: ${check}: undecided: ${reason}`,
    `Replay: ${replayCommand(seeds[seed]!, running)}`,
  ]);
  const lines = [...undecided, ...goalLines, ...wrapLine([...problems, ...faults].join(' '))];
  return lines.map(escapeControlCharacters);
}
