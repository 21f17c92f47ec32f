/** `searchScenario`, and the options of the search of a test. */

import { types } from 'node:util';
import { InputError } from '../../common/input-error';
import type { SimulationOptions } from '../simulation/simulation';
import type { Scenario } from '../../scenario/model/scenario';
import { resolveSeed } from '../../scenario/model/seeding';
import type { Duration } from '../../scenario/values/value-input-types';
import type { Assertion } from '../../search/runs/assertion';
import {
  DEFAULT_SEEDS,
  defaultFaultMode,
  faultModeOf,
  type FaultOptions,
  parseMaxTime,
} from '../../search/plan/options';
import { CoverageFile } from './coverage-file';
import { requireOptions } from '../require-options';
import { listOf, seedsOf } from './seeds';
import { runningScript, type RunningTest } from './test-command';
import { watchAssertion } from './watch-assertion';
import { requireKnownFailures } from '../../scenario/model/known-failures';
import type { CallSite } from './format-search';
import { SearchInTest } from './search-in-test';
import { scenariosOf, type Searched } from './searched';

/** Options for `test.search` and {@link searchScenario}. */
export interface SearchOptions extends FaultOptions, Pick<SimulationOptions, 'events'> {
  /** A list of seeds, or a count N (at most 1,000,000) for the seeds '1' to 'N'. Default: 100. */
  readonly seeds?: number | readonly string[];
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
 * @param scenario the scenario, a function that builds one for each seed, or a plug-in's definition
 * @param assertion checks a further run of each seed, to which the search adds nothing but faults
 * @throws Error with the report, if the search fails or is undecided
 */
export function searchScenario(
  scenario: Searched,
  options?: SearchOptions,
  assertion?: Assertion,
): void {
  prepareSearch(callSiteOf(searchScenario), runningScript, scenario, options, assertion).run();
}

/** Returns the stack of the user's call of a function. */
export function callSiteOf(called: (...args: never[]) => void): CallSite {
  const site = { stack: '' };
  Error.captureStackTrace(site, called);
  return site;
}

/** Validates the arguments that the user passed at `site`. */
export function prepareSearch(
  site: CallSite,
  running: () => RunningTest,
  ...[given, options = {}, third]: Parameters<typeof searchScenario>
): SearchInTest {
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
  const { shrink = true, events, knownFailures, seeds: listed = DEFAULT_SEEDS } = options;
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
  const seeds = seedsOf(listed);
  const build = scenariosOf(given);
  const scenarioFor = (seed: string): Scenario => {
    const { scenario } = resolveSeed(build(seed), seed);
    return knownFailures === undefined ? scenario : { ...scenario, knownFailures };
  };
  // A replay selects the test by its name, which must therefore not depend on the replayed seed.
  const first = scenarioFor(listOf(listed)[0]!);
  requireKnownFailures(first);
  const { name, expect, expectFailure } = first;
  const { faults = defaultFaultMode(first) !== 'none' } = options;
  const mode = faultModeOf({ ...options, faults }, first);
  if (hasAssertion && Array.isArray(mode) && mode.includes('load'))
    throw new InputError('faults', 'load would change the workload of the assertion; remove it');
  if (mode === 'none' && !hasAssertion && expect.length + expectFailure.length === 0) {
    throw new RangeError(
      `a search requires checks or an assertion, but ${name} has no expect or expectFailure`,
    );
  }
  const lcov =
    options.coverage === undefined ? undefined : new CoverageFile(options.coverage, first);
  const plan = { seeds, first, scenarioFor, mode, events, watched, shrinks: shrink, maxMs, lcov };
  return new SearchInTest(plan, site, running);
}
