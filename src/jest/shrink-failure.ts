/** Shrinks the failure that `test.search` found, and reports it as the CLI does. */

import { fileURLToPath } from 'node:url';
import { InputError } from '../common/input-error';
import { runToEnd } from '../experiment/create-application';
import { loadPlugin } from '../io/load-plugin';
import { createReproducer, reproducerLines } from '../io/reproducer';
import {
  attachPlugins,
  NO_PLUGINS,
  pluginSourcesOf,
  withPlugin,
} from '../scenario/builder/plugins';
import type { Scenario } from '../scenario/model/scenario';
import type { SeededScenario } from '../scenario/model/seeding';
import { causeOf } from '../search/cause';
import type { FailureIdentity } from '../search/failure-identity';
import { SEARCH_EFFORT, shrink } from '../search/shrink/shrink';

/** Returns no lines if the failure cannot be shrunk, such as a check that passed unexpectedly. */
export function shrinkFailure(
  { scenario, seed }: SeededScenario,
  failure: FailureIdentity,
  testPath: string | undefined,
): readonly string[] {
  const trials = shrink(scenario, seed, failure, SEARCH_EFFORT);
  let smallest: Scenario | undefined;
  let next = trials.next();
  for (; next.done !== true; next = trials.next()) smallest = next.value;
  if (smallest === undefined) return [];
  const shrunk = { scenario: withModules(smallest, seed, testPath), seed, isMinimal: next.value };
  const commandFor = (name: string, file: string) => `npx ringsim ${name} ${file}`;
  const cause = causeOf({ scenario: smallest, seed });
  return ['', ...reproducerLines(createReproducer({ ...shrunk, cause }, commandFor))];
}

/**
 * Replaces the plug-ins that the test passed as objects with the modules that defined them. A module
 * may export another variant than the test used, so it must give the same run.
 */
function withModules(scenario: Scenario, seed: string, testPath: string | undefined): Scenario {
  const sources = pluginSourcesOf(scenario);
  if (sources.every(({ path }) => path !== undefined)) return scenario;
  let plugins = NO_PLUGINS;
  try {
    for (const { kind, definedAt, path = callerOf(definedAt) } of sources) {
      if (path === undefined || path === testPath) return scenario;
      plugins = withPlugin(plugins, kind, loadPlugin('.', path));
    }
    const loaded = attachPlugins(scenario, plugins);
    return outcomeOf(loaded, seed) === outcomeOf(scenario, seed) ? loaded : scenario;
  } catch (error) {
    if (error instanceof InputError) return scenario;
    throw error;
  }
}

/** Returns the file that called `keyValueStore` or `membershipProtocol`: the third stack frame. */
function callerOf(definedAt: Error | undefined): string | undefined {
  const frame = definedAt?.stack?.split('\n')[3] ?? '';
  const [, file] = /at .*? \((.+):\d+:\d+\)$/.exec(frame) ?? /at (.+):\d+:\d+$/.exec(frame) ?? [];
  return file?.startsWith('file:') === true ? fileURLToPath(file) : file;
}

function outcomeOf(scenario: Scenario, seed: string): string {
  try {
    return runToEnd(scenario, seed).fingerprint;
  } catch (error) {
    return String(error);
  }
}
