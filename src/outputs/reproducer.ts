/** Writes a shrunk failure as one scenario file. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { hasStory } from '../explain/story/story';
import { pluralize } from '../common/pluralize';
import { digestOf } from '../history/canonical-json';
import { findViewerLimit } from '../viewer/viewer-limits';
import { pluginSourcesOf } from '../scenario/builder/plugins';
import { requiresCoverage } from '../scenario/model/scenario';
import type { SeededScenario } from '../scenario/model/seeding';
import { ASSERTION } from '../run/failure-identity';
import {
  type NeededFaults,
  neededFaults,
  type ShrunkFailure,
} from '../search/shrink/needed-faults';
import { minimalYaml } from '../search/shrink/default-settings';
import { withPathsFrom } from '../inputs/app-programs';
import { describeSystemError } from '../common/system-error';
import { withAnchors } from '../scenario/builder/step-lines';
import type { ExplainedFailure } from '../search/report/explain-shrunk';
import { mayOverwrite } from './overwrite-rule';
import { outputMode, secretsUsedBy } from './secrets/run-secrets';

const DIRECTORY = 'shrunk';
/** Stands for an unknown module. Without any path, the file would silently run built-in code. */
const UNKNOWN_MODULE = 'MODULE';

/** It names the needed faults only if the user's code has failed. */
export interface Reproducer extends Partial<NeededFaults> {
  /** Undefined if the file could not be written. */
  readonly file: string | undefined;
  /** The scenario as YAML. */
  readonly scenario: string;
  readonly isMinimal: boolean;
  readonly cause: readonly string[];
  /** The command that opens the viewer, if it can show the run. */
  readonly view: string | undefined;
  readonly notes: readonly string[];
}

/** Formats a run as a file in `directory` that names its seed and plug-ins. */
export function reproducerYaml({ scenario, seed }: SeededScenario, directory: string): string {
  const modules = pluginSourcesOf(scenario).map(({ kind, path }) => {
    const module = path === undefined ? UNKNOWN_MODULE : relative(directory, path);
    return [kind, module.replaceAll(sep, '/')] as const;
  });
  const unquoted = /^[1-9]\d{0,14}$/.test(seed) ? Number(seed) : seed;
  const runKeys = { seed: unquoted, ...Object.fromEntries(modules) };
  // Once the bug is fixed, a step may find nothing to act on, and the run may end before a goal.
  const skipChecks = [...(scenario.skipChecks ?? []), 'coverage' as const];
  const saved = requiresCoverage(scenario) ? { ...scenario, skipChecks } : scenario;
  return minimalYaml(withPathsFrom(directory, withAnchors(saved)), runKeys);
}

/**
 * Saves a shrunk failure.
 * @param commandFor formats a ringsim command
 * @param saved the scenario file, if the caller has already written it
 */
export function createReproducer(
  shrunk: ExplainedFailure,
  commandFor: (name: string, file: string) => string,
  saved: SavedScenario = saveReproducer(shrunk),
): Reproducer {
  const { scenario, isMinimal, cause, check } = shrunk;
  const { file, text, problem } = saved;
  const notes = pluginSourcesOf(scenario)
    .filter(({ path }) => path === undefined)
    .map(
      ({ kind }) => `To run the file, set its \`${kind}\` to a module with that default export.`,
    );
  if (problem !== undefined) notes.push(problem);
  notes.push(...describeTimeouts(shrunk));
  if (!isMinimal && file !== undefined && check !== ASSERTION)
    notes.push(`Shrink further: ${commandFor('shrink', file)}`);
  const isShown = file !== undefined && findViewerLimit(scenario) === undefined;
  const view = isShown ? commandFor('view', file) : undefined;
  const needed = hasStory(scenario, check) ? neededFaults(shrunk) : undefined;
  return { file, scenario: text, isMinimal, cause, view, notes, ...needed };
}

export function describeTimeouts({ timeouts = 0 }: ShrunkFailure): string[] {
  if (timeouts === 0) return [];
  const scenarios = pluralize(timeouts, 'smaller scenario');
  return [`A time limit cut shrinking short: ${scenarios} did not finish.`];
}

interface SavedScenario {
  readonly text: string;
  readonly file?: string;
  readonly problem?: string;
}

/**
 * Names the file after its contents, so that concurrent tests never overwrite each other's. If the
 * user has edited that file, the name gets a number.
 * @param inputs the files that the scenario was read from
 */
export function saveReproducer(
  shrunk: ExplainedFailure,
  inputs: readonly string[] = [],
): SavedScenario {
  const text = reproducerYaml(shrunk, DIRECTORY);
  const stem = `${DIRECTORY}/${shrunk.check}-${digestOf(text).slice(0, 6)}`;
  const format = {
    name: 'a reproducer',
    isOwn: (path: string) => readFileSync(path, 'utf8') === text,
  };
  let file = `${stem}.yaml`;
  try {
    for (let copy = 2; !mayOverwrite(file, format); copy++) file = `${stem}-${copy}.yaml`;
    mkdirSync(DIRECTORY, { recursive: true });
    const mode = outputMode(secretsUsedBy(shrunk.scenario).length > 0, inputs);
    writeFileSync(file, text, { mode });
    return { text, file };
  } catch (error) {
    // A read-only directory must not hide the failure.
    return { text, problem: `Cannot write ${file}: ${describeSystemError(error)}` };
  }
}
