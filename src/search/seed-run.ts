/** The runs that a search performs for one seed, and the checks of each. */

import { createApplication } from '../experiment/create-application';
import type { SeededScenario } from '../scenario/model/seeding';
import { caveatsOf } from './caveats';
import { isDecidedUnderFaults, withOmittedChecks } from './generate/checks';
import type { GenerateOptions } from './generate/generate-scenario';
import { GeneratedRun } from './generated-run';
import { searchOrders } from './order/search-orders';
import { combineResults } from './results';
import type { FaultMode } from './saved-search';
import {
  type Counts,
  plainDirector,
  runConfirmed,
  type Seed,
  type SeedRun,
  type Steps,
} from './single-run';

export interface SeedOptions {
  /** Whether to add nothing but faults to the scenario. */
  readonly isFixed?: boolean;
  /** Whether to include the run without generated faults, which a replay with them omits. */
  readonly checksAll?: boolean;
}

type SearchSeed = Seed & SeedOptions;
/** Returns undefined if the seed does not need the run. */
type OptionalRun = Steps<SeedRun | undefined>;

const RUNS: readonly ((seed: SearchSeed, earlier: readonly SeedRun[]) => OptionalRun)[] = [
  mainRun,
  asWrittenRun,
];

/** Returns the seed's result, with the run that explains it. Stops at the first failure. */
export function* seedSteps(seed: SearchSeed): Steps {
  const runs: SeedRun[] = [];
  for (const perform of RUNS) {
    const run = yield* perform(seed, runs);
    if (run !== undefined) runs.push(run);
    if (run?.result.failure !== undefined) break;
  }
  const result = combineResults(runs.map((run) => run.result));
  const decisive = runs.find(
    (run) => run.result.failure === result.failure && run.result.undecided === result.undecided,
  );
  return { ...decisive!, result };
}

/** Varies the faults, settings, workload and order, with the checks that must hold despite them. */
function* mainRun(seed: SearchSeed): OptionalRun {
  const { scenario, mode, isFixed = false } = seed;
  if (mode === 'none') return yield* runConfirmed(seed, () => plainDirector(scenario));
  const timed = yield* runWithFaults(seed, { isFixed });
  return isFixed ? timed : yield* searchOrders(seed, timed);
}

/** Has no generated faults, and the listed checks that the main run omitted or relaxed. */
function* asWrittenRun(seed: SearchSeed, [main]: readonly SeedRun[]): OptionalRun {
  if (seed.mode === 'none' || seed.checksAll !== true) return undefined;
  const scenario = withOmittedChecks(seed.scenario, main?.scenario ?? seed.scenario);
  if (scenario === undefined) return undefined;
  const counts: Counts = ({ isUndecided, index }) => {
    const listed = scenario.expect[index];
    return !isUndecided || listed === undefined || !isDecidedUnderFaults(listed, seed.scenario);
  };
  const run = yield* runConfirmed(seed, () => plainDirector(scenario), counts);
  const [failure, undecided] = [run.result.failure, run.result.undecided].map(
    (finding) => finding && { ...finding, isAsWritten: true },
  );
  const caveats = (run.evaluation?.expected ?? []).flatMap(({ result, verdict }) =>
    caveatsOf(result === 'unknown' ? 'undecidedAsWritten' : 'asWritten', [verdict.check]),
  );
  if (!caveats.some(({ kind }) => kind === 'asWritten')) caveats.push(...caveatsOf('noChecks'));
  return { ...run, result: { ...run.result, failure, undecided, caveats } };
}

function runWithFaults(seed: Seed, options: GenerateOptions, counts?: Counts): Steps {
  const { scenario, mode } = seed;
  const faults = typeof mode === 'string' ? { beyond: mode === 'beyond' } : { kinds: mode };
  const create = () => new GeneratedRun(scenario, seed.seed, { ...faults, ...options });
  return runConfirmed(seed, create, counts);
}

/** Runs a seed with the library's time limit. */
export function runSeedSync(
  seeded: SeededScenario,
  mode: FaultMode,
  options?: SeedOptions,
): SeedRun {
  const steps = seedSteps({ ...seeded, mode, ...options });
  let next = steps.next();
  while (next.done !== true) {
    const step = next.value;
    try {
      if ('tick' in step) step.application.advanceTo(step.tick);
      next = steps.next('tick' in step ? step.application : createApplication(...step.start));
    } catch (error) {
      next = steps.throw(error);
    }
  }
  return next.value;
}
