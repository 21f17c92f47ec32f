/** The scenario, faults and seed that the user named, and the advice that a search of them gives. */

import type { Explanation } from '../../explain/model/types';
import { seededReplay } from '../../history/replay-scenario';
import { isHang } from '../../run/async/guarded-advance';
import { unlessAborted } from '../../run/async/turns';
import type { Plugins } from '../../scenario/builder/plugins';
import type { Part } from '../../scenario/formats/conf/read';
import type { Expectation } from '../../scenario/model/expectation';
import type { SeededScenario } from '../../scenario/model/seeding';
import type { FailedSearch } from '../../search/advice/seed-trials';
import type { FaultMode } from '../../search/plan/options';
import { readScenarios } from '../files/scenario-file';
import { parseSeed } from '../flags/seeds';
import { driveCommand } from './drive-command';
import { withGeneratedFaults } from './with-generated-faults';

export type UserSearch = Pick<FailedSearch, 'scenarioFor' | 'mode' | 'seed'>;

/** @param given the text of `--seed` */
export function searchOfFile(
  file: string,
  given: string | undefined,
  mode: FaultMode,
  plugins: Plugins,
  part?: Part,
): UserSearch {
  const { scenarioFor, seed } = readScenarios([file], part, plugins)[0]!;
  return { scenarioFor, mode, seed: given === undefined ? seed : parseSeed(given) };
}

export function searchOfSaved(saved: Parameters<typeof seededReplay>[0]): UserSearch {
  const { scenario, seed } = seededReplay(saved);
  return { scenarioFor: () => scenario, mode: 'none', seed };
}

/** Returns the run of the named seed, with its generated faults. */
export function failedRunOf(
  { scenarioFor, mode, seed }: UserSearch,
  isQuiet = false,
): Promise<SeededScenario> {
  return withGeneratedFaults({ scenario: scenarioFor(seed), seed }, mode, isQuiet);
}

/** @param failed may be a check that the scenario expects to fail, or does not list */
export async function adviseOn(
  search: UserSearch,
  failed: Expectation,
  signal: AbortSignal,
): Promise<Explanation> {
  const { advise, describeAdvice } = await import('../../search/advice/advise.js');
  const { check } = failed;
  const scenarioFor = (seed: string) => {
    const scenario = search.scenarioFor(seed);
    // With generated faults, a search adds its own checks.
    const isChecked =
      search.mode !== 'none' || scenario.expect.some((each) => each.check === check);
    const expect = isChecked ? scenario.expect : [failed, ...scenario.expect];
    return { ...scenario, expect, expectFailure: [] };
  };
  const task = advise({ ...search, scenarioFor, check, isHang });
  return describeAdvice(await unlessAborted([signal], () => driveCommand(task)));
}
