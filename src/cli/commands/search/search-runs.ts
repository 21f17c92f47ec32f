/** Executes the runs of a search, one per seed, on worker threads. */

import type { Scenario } from '../../../scenario/model/scenario';
import { InputError } from '../../../common/input-error';
import { generateScenario } from '../../../search/generate/generate-scenario';
import { crashSignature } from '../../../search/failure-signature';
import { type SeedResult, seedResultOf } from '../../../search/results';
import { runUntilQuiescent } from '../../../search/quiescence';
import type { FaultMode } from '../../../search/saved-search';
import { runAndCheckSeed } from '../../workers/checked-runs';
import { loadYamlReader } from '../../../io/load-scenario';
import type { WorkerJob } from '../../workers/worker-pool';
import { SuspendedError } from '../../workers/time-limit';
import { loadPlugins } from '../../files/plugin-modules';
import { type PluginPaths, pluginSourcesOf } from '../../../scenario/builder/plugins';

/** Describes a search as plain data, so that it can be sent to worker threads. */
export interface SearchJobData extends PluginPaths {
  readonly file: string;
  /** The contents of the scenario file, read once so that later edits do not affect the search. */
  readonly bytes: Uint8Array;
  readonly faults: FaultMode;
  readonly firstSeed: number;
}

/** A worker's result: the outcome of a seed, or the input error that prevented its run. */
type SeedResponse = SeedResult | { readonly problem: string };

export const searchJob: WorkerJob<SearchJobData, SeedResponse> = {
  name: 'search',
  begin: async (searched) => {
    const scenarioFor = await loadBaseScenarios(searched);
    return async (piece) => {
      const seed = String(searched.firstSeed + piece);
      let written: Scenario;
      let scenario: Scenario;
      try {
        written = scenarioFor(seed);
        scenario = withFaults(written, seed, searched.faults);
      } catch (error) {
        if (error instanceof InputError) return { problem: error.message };
        throw error;
      }
      return runSeed(scenario, seed, written);
    };
  },
};

/**
 * Returns a function that builds the scenario for a seed, including its generated faults.
 * @throws InputError if the file is not a valid scenario
 */
export async function createScenarioFactory(
  searched: Omit<SearchJobData, 'firstSeed'>,
): Promise<(seed: string) => Scenario> {
  const scenarioFor = await loadBaseScenarios(searched);
  return (seed) => withFaults(scenarioFor(seed), seed, searched.faults);
}

async function loadBaseScenarios({ file, bytes, ...paths }: Omit<SearchJobData, 'firstSeed'>) {
  const plugins = await loadPlugins(paths);
  return loadYamlReader().readYaml(file, bytes, [], plugins).scenarioFor;
}

function withFaults(scenario: Scenario, seed: string, faults: FaultMode): Scenario {
  if (faults === 'none') return scenario;
  return generateScenario(scenario, seed, { beyond: faults === 'beyond' });
}

/**
 * Runs and checks one seed of a search.
 * @param written the scenario without generated faults; the same object as `scenario` if there are
 * none
 */
async function runSeed(scenario: Scenario, seed: string, written: Scenario): Promise<SeedResult> {
  try {
    const hasGeneratedFaults = scenario !== written;
    // A run with generated faults normally stops early, once the cluster is quiescent. With a
    // plug-in it runs for its full duration, because only that code path detects infinite
    // loops.
    const isWhole = !hasGeneratedFaults || pluginSourcesOf(scenario).length > 0;
    const evaluation = isWhole
      ? (await runAndCheckSeed(scenario, seed, { hasFingerprint: false })).evaluation
      : runUntilQuiescent(scenario, seed, written.durationTicks);
    // Report a check as undecided only if the scenario file declares it. Checks added along with
    // generated faults may legitimately have nothing to verify.
    return seedResultOf(evaluation, hasGeneratedFaults ? written.expect : undefined);
  } catch (error) {
    if (error instanceof SuspendedError) throw error;
    return { failure: crashSignature(error), isUnknown: false, goals: [] };
  }
}
