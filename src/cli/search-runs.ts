/** Executes the runs of a search, one per seed, on worker threads. */

import { usersProtocolOf } from '../node/membership/protocols';
import type { Scenario } from '../scenario/scenario';
import { InputError } from '../scenario/input-error';
import { drawnScenario } from '../search/drawn-scenario';
import { crashOf } from '../search/failure';
import { type Outcome, outcomeOf } from '../search/found';
import { judgedAtRest } from '../search/until-rest';
import type { DrawnFaults } from '../search/saved-search';
import { judgeOnce } from './judged-runs';
import { yamlReader } from './load-scenario';
import { protocolsFrom } from './protocol-module';
import type { Work } from './threads';
import { WasStopped } from './time-limit';

/** Describes a search as plain data, so that it can be sent to worker threads. */
export interface Searched {
  readonly file: string;
  /** The file's content, read once so that later edits do not affect the search. */
  readonly bytes: Uint8Array;
  /** Path of the module given to `--protocol`. */
  readonly protocol: string | undefined;
  readonly faults: DrawnFaults;
  readonly firstSeed: number;
}

/** A worker's result: the outcome of a seed, or the input error that prevented its run. */
type Answer = Outcome | { readonly problem: string };

export const searching: Work<Searched, Answer> = {
  name: 'search',
  begin: async (searched) => {
    const scenarioFor = await writtenScenarios(searched);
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
      return outcomeWith(scenario, seed, written);
    };
  },
};

/**
 * Returns a function that builds the scenario for a seed, including its generated faults.
 * @throws InputError if the file is not a valid scenario
 */
export async function scenariosOf(
  searched: Omit<Searched, 'firstSeed'>,
): Promise<(seed: string) => Scenario> {
  const scenarioFor = await writtenScenarios(searched);
  return (seed) => withFaults(scenarioFor(seed), seed, searched.faults);
}

async function writtenScenarios({ file, bytes, protocol }: Omit<Searched, 'firstSeed'>) {
  const protocols = await protocolsFrom(protocol);
  return yamlReader().readYaml(file, bytes, [], protocols).scenarioFor;
}

function withFaults(scenario: Scenario, seed: string, faults: DrawnFaults): Scenario {
  if (faults === 'none') return scenario;
  return drawnScenario(scenario, seed, { beyond: faults === 'beyond' });
}

/**
 * @param written the scenario without generated faults; the same object as `scenario` if there are
 * none
 */
async function outcomeWith(scenario: Scenario, seed: string, written: Scenario): Promise<Outcome> {
  try {
    const isDrawn = scenario !== written;
    // A custom protocol must run under the watchdog, so it cannot stop early at quiescence.
    const isWhole = !isDrawn || usersProtocolOf(scenario.cluster.membership) !== undefined;
    const judgement = isWhole
      ? (await judgeOnce(scenario, seed, { isCompared: false })).judgement
      : judgedAtRest(scenario, seed, written.durationTicks);
    // Checks added by the fault generator may have nothing to verify, so only the file's own can be
    // undecided.
    return outcomeOf(judgement, isDrawn ? written.expect : undefined);
  } catch (error) {
    if (error instanceof WasStopped) throw error;
    return { failure: crashOf(error), isUnknown: false, goals: [] };
  }
}
