/** `test.search`: runs a scenario with many seeds and shrinks the first failure. */

import type { RunEvaluation } from '../experiment/run-evaluator';
import { escapeControlCharacters } from '../common/input-error';
import type { Scenario } from '../scenario/model/scenario';
import { resolveSeed } from '../scenario/model/seeding';
import type { FailureSignature } from '../search/failure-signature';
import { ResultAccumulator, seedResultOf } from '../search/results';
import { runAndCheck } from '../search/shrink/trials';
import { requireOptions } from './observation';
import { type AddTest, type SeedContext, seedsOf, withReplay } from './seeds';
import type { RunningTest } from './test-command';

/** Options for `test.search`. */
export interface SearchOptions {
  /** A list of seeds, or a count N (at most 1,000,000) for the seeds '1' to 'N'. */
  readonly seeds: number | readonly string[];
}

/** Adds `search` to `test`, `test.only`, `test.skip` and `test.failing`. */
export interface SearchingTest {
  /**
   * Defines a test that runs a scenario with each seed and fails at the first run whose checks do
   * not give the expected results. The error message includes a minimized version of the failing
   * scenario as YAML. If `RINGSIM_SEED` is set, only that seed runs.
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
  return (given, options) => {
    requireOptions(options, ['seeds']);
    const list = seedsOf(options.seeds);
    const scenarioFor = (context: SeedContext) =>
      resolveSeed(typeof given === 'function' ? given(context) : given, context.seed).scenario;
    const { name, expect, expectFailure } = scenarioFor({ seed: list[0]! });
    if (expect.length + expectFailure.length === 0) {
      throw new RangeError(
        `test.search requires a scenario with checks, but ${name} has no expect or expectFailure`,
      );
    }
    add(`${name}: meets its expectations with every seed`, () => {
      const finding = new ResultAccumulator();
      for (const seed of list) {
        withReplay(
          () => {
            finding.add(1, seedResultOf(runExpectingSuccess(scenarioFor({ seed }), seed)));
          },
          seed,
          running,
        );
      }
      // Fail if a `sometimes` condition occurred in none of the runs, unless only one seed was run.
      const missed = finding.results().goals.find(({ runs }) => runs === 0);
      if (missed === undefined || list.length === 1) return;
      throw new Error(
        escapeControlCharacters(
          `${name}: ${missed.goal} never happened in any of ${list.length} seeds`,
        ),
      );
    });
  };
}

/** Runs a scenario with one seed. Throws if a check is undecided or has an unexpected result. */
function runExpectingSuccess(scenario: Scenario, seed: string): RunEvaluation {
  const { failure, evaluation } = runAndCheck(scenario, seed);
  if (evaluation?.result === 'good') return evaluation;
  const which = `${scenario.name}, seed ${seed}`;
  const why = describeFailure(evaluation) ?? failure!.reason;
  const smallest = failure === undefined ? [] : formatShrunkScenario(scenario, seed, failure);
  throw new Error([escapeControlCharacters(`${which}: ${why}`), ...smallest].join('\n\n'));
}

function describeFailure(evaluation: RunEvaluation | undefined): string | undefined {
  const shortfalls = evaluation?.unmet ?? [];
  return (shortfalls.find(({ isUndecided }) => !isUndecided) ?? shortfalls[0])?.line;
}

/**
 * Minimizes a failing scenario and formats it as paragraphs for the error message. Returns an empty
 * list if no minimized scenario was found.
 */
function formatShrunkScenario(
  scenario: Scenario,
  seed: string,
  failure: FailureSignature,
): readonly string[] {
  // Load lazily: a static import would load the YAML parser in every test file.
  /* eslint-disable @typescript-eslint/no-require-imports */
  const { shrink } = require('../search/shrink/shrink') as typeof import('../search/shrink/shrink');
  const { minimalYaml } =
    require('../search/shrink/default-settings') as typeof import('../search/shrink/default-settings');
  /* eslint-enable @typescript-eslint/no-require-imports */
  let smallest: Scenario | undefined;
  for (const smaller of shrink(scenario, seed, failure)) smallest = smaller;
  if (smallest === undefined) return [];
  return [`Minimal scenario that fails the same way with seed ${seed}:`, minimalYaml(smallest)];
}
