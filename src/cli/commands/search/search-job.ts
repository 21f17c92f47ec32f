/** Executes the runs of a search, one per seed, on worker threads. */

import { stringify } from 'yaml';
import { digestOf } from '../../../history/canonical-json';
import { makesSystemCalls } from '../../../scenario/model/under-test';
import type { ParsedScenarioFile } from '../../../scenario/formats/yaml/read';
import type { Scenario } from '../../../scenario/model/scenario';
import { InputError } from '../../../common/input-error';
import type { SeedResult } from '../../../search/results/outcomes';
import type { FaultMode } from '../../../search/plan/options';
import { stoppedRuns } from '../../../search/plan/stopped-run';
import type { RunRecord } from '../../../history/run';
import { toFileObject } from '../../../scenario/formats/yaml/write';
import { REPEATED_SEEDS, requireRepeatable } from '../../../search/runs/repeated-run';
import { runSeed } from '../../../search/seeds/seed-run';
import { reimport } from '../../../inputs/imported-plugins';
import { parseScenarioFile } from '../../../inputs/load-scenario';
import { projectsOf, secretsUsedBy } from '../../../outputs/secrets/run-secrets';
import { isHang } from '../../../run/async/guarded-advance';
import { muted } from '../../../run/task';
import type { WorkerJob } from '../../runs/worker-pool';
import { loadPlugins } from '../../files/plugin-modules';
import type { PluginPaths } from '../../../scenario/builder/plugins';
import { driveCommand } from '../../runs/drive-command';

/** Describes a search as plain data, so that it can be sent to worker threads. */
export interface SearchJobData extends PluginPaths {
  readonly file: string;
  /** The contents of the scenario file, read once so that later edits do not affect the search. */
  readonly bytes: Uint8Array;
  readonly faults: FaultMode;
  readonly firstSeed: number;
  readonly measuresCode?: boolean;
  /** Whether each result lists the secrets that its thread's runs have used. */
  readonly findsSecrets?: boolean;
}

/** A failed run. It omits the written cluster and apps, whose code cannot be sent between threads. */
export type SentScenario = Omit<Scenario, 'cluster' | 'apps'>;

/** A worker's result: the outcome of a seed, or the input error that prevented or stopped its run. */
export type SeedResponse =
  | (SeedResult & { readonly failedRun?: SentScenario; readonly secrets: readonly string[] })
  | { readonly problem: string; readonly faults?: string[] | undefined };

export const searchJob: WorkerJob<SearchJobData, SeedResponse> = {
  name: 'search',
  handlesInterrupts: true,
  begin: async (searched) => {
    const { scenarioFor } = await parseSearchedFile(searched);
    const options = { checksAll: true, measuresCode: searched.measuresCode, isHang };
    const secretsOf = searched.findsSecrets === true ? secretsFinder() : () => [];
    return async (piece) => {
      const seed = String(searched.firstSeed + piece);
      try {
        const seeded = { scenario: scenarioFor(seed), seed };
        const run = await driveCommand(muted(runSeed(seeded, searched.faults, options)));
        const { result, scenario } =
          piece < REPEATED_SEEDS ? await driveCommand(requireRepeatable(run, seed, reimport)) : run;
        const { cluster, apps, ...failedRun } = scenario;
        const isOrderRun = scenario.schedule !== undefined && !seeded.scenario.schedule;
        const isCostly =
          result.failure !== undefined &&
          result.failure.isAsWritten !== true &&
          makesSystemCalls(scenario) &&
          digestOf([cluster, apps]) === digestOf([seeded.scenario.cluster, seeded.scenario.apps]);
        const response = { ...result, secrets: secretsOf(seeded.scenario) };
        return isOrderRun || isCostly ? { ...response, failedRun } : response;
      } catch (error) {
        if (!(error instanceof InputError)) throw error;
        const run = stoppedRuns.get(error);
        return { problem: error.message, faults: run && faultLines(run) };
      }
    };
  },
};

/** Looks again only after a run has used another file, because asking git is slower than a run. */
function secretsFinder(): (scenario: Scenario) => readonly string[] {
  const found = new Map<string, string[]>();
  return (scenario) => {
    const counts = projectsOf(scenario).map(({ known }) => Object.keys(known).length);
    const key = counts.join();
    return found.getOrInsertComputed(key, () => secretsUsedBy(scenario));
  };
}

/** Lists the fault steps that a run has begun, with the keys of a scenario file. */
function faultLines({ scenario, plan }: RunRecord): string[] {
  const steps = plan.faults.map(({ id, at, rule }) => ({ id, at, ...rule }));
  const { faults } = toFileObject({ ...scenario, faults: steps }) as { faults: object[] };
  const options = { collectionStyle: 'flow', lineWidth: 0 } as const;
  return faults.map((step) => `  - ${stringify({ ...step, id: undefined }, options).trim()}`);
}

/**
 * Parses the scenario as written, without generated faults.
 * @throws InputError if the file is not a valid scenario
 */
export async function parseSearchedFile({
  file,
  bytes,
  ...paths
}: Omit<SearchJobData, 'firstSeed'>): Promise<ParsedScenarioFile> {
  const plugins = await loadPlugins(paths);
  return parseScenarioFile(file, bytes, plugins);
}
