/** `test.simulate`: searches a system of programs, with the test's own function as the client. */

import { dirname, resolve } from 'node:path';
import { InputError } from '../common/input-error';
import { omitUndefined } from '../common/omit-undefined';
import { cluster } from '../api/cluster';
import { mapReplacements } from '../runtime/process-types';
import type { ProgramOptions } from '../scenario/fluent/input-types';
import type { AppSpec } from '../scenario/generated/input-types';
import { callSiteOf, prepareSearch, type SearchOptions } from '../api/search/search-scenario';
import type { AddTest } from './test-seeds';
import type { RunningTest } from '../api/search/test-command';
import { logMissingFailure, NO_TIMEOUT_MS } from './test-search';

const SEEDS = 100;

/** The keys of a scenario, as for `cluster`, and the options of a search. */
export interface SimulateOptions
  extends
    Omit<ProgramOptions, 'name' | 'faults'>,
    Pick<SearchOptions, 'beyond' | 'shrink' | 'maxTime' | 'events' | 'coverage'> {
  /** The servers. Their paths are relative to the test file. */
  readonly apps: readonly AppSpec[];
  /** A list of seeds, or a count N for the seeds '1' to 'N'. Default: 100. */
  readonly seeds?: SearchOptions['seeds'];
  /**
   * Whether to generate faults, which kinds to generate, or the fault steps to run instead.
   * Default: true.
   */
  readonly faults?: SearchOptions['faults'] | ProgramOptions['faults'];
}

/** Adds `simulate` to `test`, `test.only`, `test.skip` and `test.failing`. */
export interface SimulatingTest {
  /**
   * Defines a test whose function runs inside the simulation, as the client of some servers, once
   * for each seed. Faults occur while it is inside `withFaults`. The client evaluates the test file
   * afresh, so it has the file's imports and constants, but no state from hooks and no mocks.
   * @param name must be unique among the file's simulated tests
   */
  simulate: (name: string, options: SimulateOptions, client: () => unknown) => void;
}

/**
 * Creates the `test.simulate` function.
 * @param add the framework's `test` function
 * @param isFailing whether that function expects its test to throw
 */
export function simulatingTest(
  add: AddTest,
  running: () => RunningTest,
  isFailing: boolean,
): SimulatingTest['simulate'] {
  return function simulate(name, options, client) {
    if (typeof name !== 'string' || !Array.isArray((options as SimulateOptions | undefined)?.apps))
      throw new InputError('test.simulate', 'takes a name, options with `apps`, and a function');
    if (typeof client !== 'function' || client.length > 0)
      throw new InputError(
        'test.simulate',
        'needs a function without parameters, which may be async',
      );
    const site = callSiteOf(simulate);
    const run = () => {
      let prepared: ReturnType<typeof prepareSearch> | undefined;
      try {
        const given = { ...(isFailing && { shrink: false }), ...options };
        prepared = prepareSearch(site, running, ...searchOf(name, given, running().testPath!));
        prepared.run();
      } catch (error) {
        // The test runner shows the source at the top of the stack, which must be the user's call.
        if (error instanceof InputError)
          error.stack = site.stack.replace(/.*/, () => String(error));
        if (!isFailing || prepared?.hasFailed === true) throw error;
        logMissingFailure(name, error);
      }
    };
    add(name, run, NO_TIMEOUT_MS);
  };
}

function searchOf(name: string, options: SimulateOptions, testPath: string) {
  const {
    seeds = SEEDS,
    faults = true,
    beyond,
    shrink,
    maxTime,
    events,
    coverage,
    apps,
    ...keys
  } = options;
  const locate = (path: string) => resolve(dirname(testPath), path);
  const servers = apps.map((app) => ({
    ...app,
    // The scenario's validation reports a missing path.
    ...(typeof app.run === 'string' && { run: locate(app.run) }),
    ...(typeof app.upgrade === 'string' && { upgrade: locate(app.upgrade) }),
    ...(typeof app.cwd === 'string' && { cwd: locate(app.cwd) }),
    ...(app.replace && { replace: mapReplacements(app.replace as Record<string, string>, locate) }),
  }));
  const hasSteps = Array.isArray(faults) && faults.some((each) => typeof each === 'object');
  // Vitest has no public way to read this setting.
  const vitest = Reflect.get(globalThis, '__vitest_worker__') as
    { config: { sequence: { hooks: string } } } | undefined;
  const order = vitest && { args: [`--sequence.hooks=${vitest.config.sequence.hooks}`] };
  const scenario = cluster({
    ...keys,
    name,
    apps: [...servers, { run: testPath, client: true, test: name, ...order }],
    ...(hasSteps && { faults: faults as NonNullable<ProgramOptions['faults']> }),
  });
  const generated = !hasSteps && (faults as NonNullable<SearchOptions['faults']>);
  return [
    scenario,
    { seeds, faults: generated, ...omitUndefined({ beyond, shrink, maxTime, events, coverage }) },
  ] as const;
}
