/** Shrinks the failure that `test.search` found, and reports it as the CLI does. */

import { fileURLToPath } from 'node:url';
import { formatHeadline } from '../analysis/explain/format/describe-event';
import { wrapLine } from '../analysis/explain/format/wrap-line';
import { InputError } from '../common/input-error';
import { runToEnd } from '../experiment/create-application';
import type { Run } from '../experiment/run';
import { runAsWritten } from '../experiment/run-scenario';
import { loadPlugin } from '../io/load-plugin';
import { createReproducer, reproducerLines, type ShrunkFailure } from '../io/reproducer';
import {
  attachPlugins,
  NO_PLUGINS,
  pluginSourcesOf,
  withPlugin,
} from '../scenario/builder/plugins';
import type { Scenario } from '../scenario/model/scenario';
import type { SeededScenario } from '../scenario/model/seeding';
import { type AssertionFailure, evaluateAssertion } from '../search/assertion';
import { causeOf } from '../search/cause';
import { changeLines } from '../search/changes';
import type { FailureIdentity } from '../search/failure-identity';
import { SEARCH_EFFORT, shrink } from '../search/shrink/shrink';
import { type AssertedRun, shrinkAssertion } from '../search/shrink/shrink-assertion';

const EVENTS_MAX = 8;

/** Returns no lines if the failure cannot be shrunk, such as a check that passed unexpectedly. */
export function shrinkFailure(
  written: Scenario,
  { scenario, seed }: SeededScenario,
  failure: FailureIdentity,
  testPath: string | undefined,
): readonly string[] {
  const shrunk = finish(shrink(scenario, seed, failure, SEARCH_EFFORT), seed);
  if (shrunk === undefined) return [];
  const changes = changeLines(written, scenario, shrunk.scenario);
  return report({ ...shrunk, check: failure.check, changes, cause: causeOf(shrunk) }, testPath);
}

/** Returns the error that the assertion throws for the minimal scenario, and the report. */
export function shrinkFailedAssertion(
  asserted: AssertedRun,
  failure: AssertionFailure,
  testPath: string | undefined,
): { readonly thrown: unknown; readonly lines: readonly string[] } {
  const { written, scenario, options, assertion } = asserted;
  const shrunk = finish(shrinkAssertion(asserted, failure), options.seed);
  const run = shrunk && runAsWritten(shrunk.scenario, options);
  const last = run && evaluateAssertion(assertion, run);
  if (shrunk === undefined || last === undefined) {
    const lines = ['Not shrunk: a second run did not fail in the same way.'];
    return { thrown: failure.thrown, lines };
  }
  const changes = changeLines(written, scenario, shrunk.scenario);
  // The file would evaluate the checks, which shrinking has ignored.
  const unchecked = { ...shrunk.scenario, expect: [], expectFailure: [] };
  const found = { ...shrunk, scenario: unchecked, check: failure.check, changes };
  return {
    thrown: last.thrown,
    lines: report({ ...found, cause: eventLines(run!, last) }, testPath),
  };
}

function eventLines({ events, plan, scenario }: Run, { selected }: AssertionFailure): string[] {
  const kind = ['crashed', 'stopped', 'paused', 'resumed', 'changed', 'completed'] as const;
  const steps = events
    .where({ kind })
    .filter((event) => event.kind !== 'completed' || event.client === 0);
  const [title, all] =
    selected.length > 0
      ? ['Events that the assertion last selected:', selected]
      : ['Faults and scripted operations:', steps];
  if (all.length === 0) return ['The assertion selected no events.'];
  const timed = { ...plan, tickMicros: scenario.tickMicros };
  return [
    title,
    ...all.slice(0, EVENTS_MAX).flatMap((event) => wrapLine(`  ${formatHeadline(event, timed)}`)),
    ...(all.length > EVENTS_MAX ? [`  ... and ${all.length - EVENTS_MAX} more`] : []),
  ];
}

function finish(trials: Generator<Scenario, boolean>, seed: string): ShrunkFailure | undefined {
  let scenario: Scenario | undefined;
  let next = trials.next();
  for (; next.done !== true; next = trials.next()) scenario = next.value;
  return scenario && { scenario, seed, isMinimal: next.value };
}

function report(
  shrunk: Parameters<typeof createReproducer>[0],
  testPath: string | undefined,
): string[] {
  const scenario = withModules(shrunk.scenario, shrunk.seed, testPath);
  const commandFor = (name: string, file: string) => `npx ringsim ${name} ${file}`;
  return ['', ...reproducerLines(createReproducer({ ...shrunk, scenario }, commandFor))];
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
