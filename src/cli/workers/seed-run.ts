/** Runs one seed of a search, with or without generated faults. */

import type { Application } from '../../experiment/application';
import { RunEvaluator } from '../../experiment/run-evaluator';
import type { EventSink } from '../../node/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { CRASH, describeCrash, findingOf, NONDETERMINISM } from '../../search/failure-signature';
import { GeneratedRun } from '../../search/generated-run';
import { type SeedResult, seedResultOf } from '../../search/results';
import type { FaultMode } from '../../search/saved-search';
import { UnsupportedError } from '../../simulation/execution-context';
import { advance, advanceTo, isHang } from './advance';
import type { SeededScenario } from './drive-run';
import { startRun } from './start-run';
import { SuspendedError } from './time-limit';

export interface SeedRun {
  /** A scenario that reproduces the run with the same seed. */
  readonly scenario: Scenario;
  readonly result: SeedResult;
  /** The tick at which a handler threw or hung, if one did. */
  readonly crashTick?: number | undefined;
  /** Computed only for a finished run with apps. */
  readonly fingerprint?: string;
}

/** Runs a seed. A failure of apps is run twice, because their code may not be deterministic. */
export async function runSeed(seeded: SeededScenario, mode: FaultMode): Promise<SeedRun> {
  const first = await runOnce(seeded, mode);
  if (first.fingerprint === undefined || first.result.failure === undefined) return first;
  if ((await runOnce(seeded, mode)).fingerprint === first.fingerprint) return first;
  const reason =
    'two runs of this seed differ: a program probably keeps state on a built-in object';
  return { ...first, result: { ...first.result, failure: findingOf(NONDETERMINISM, reason) } };
}

async function runOnce({ scenario, seed }: SeededScenario, mode: FaultMode): Promise<SeedRun> {
  if (mode === 'none') {
    const evaluator = new RunEvaluator(scenario);
    const outcome = await catchCrash({ scenario, seed }, evaluator.sinks, async (application) => {
      await advance(application);
      return seedResultOf(evaluator.finish(application.run()));
    });
    return { scenario, ...outcome };
  }
  const run = new GeneratedRun(
    scenario,
    seed,
    typeof mode === 'string' ? { beyond: mode === 'beyond' } : { kinds: mode },
  );
  const outcome = await catchCrash(
    { scenario: run.scenario, seed },
    run.sinks,
    async (application) => {
      const ticks = run.direct(application);
      let next = ticks.next();
      for (; next.done !== true; next = ticks.next()) await advanceTo(application, next.value);
      return { ...seedResultOf(next.value), coverage: run.coverage(application) };
    },
  );
  return { scenario: run.scenario, ...outcome };
}

/** Starts a simulation and passes it to `drive`. An exception becomes the run's failure. */
async function catchCrash(
  { scenario, seed }: SeededScenario,
  sinks: readonly EventSink[],
  drive: (application: Application) => Promise<SeedResult>,
): Promise<Omit<SeedRun, 'scenario'>> {
  const hasFingerprint = scenario.apps !== undefined;
  let application: Application | undefined;
  try {
    application = await startRun(scenario, seed, sinks, { hasFingerprint });
    application.trackHandlers();
    const result = await drive(application);
    return hasFingerprint ? { result, fingerprint: application.run().fingerprint } : { result };
  } catch (error) {
    if (error instanceof SuspendedError || error instanceof UnsupportedError) throw error;
    const crash = { event: application?.trackHandlers().event ?? 0, isHang: isHang(error) };
    const failure = { ...findingOf(CRASH, describeCrash(error)), crash };
    return { result: { failure, goals: [] }, crashTick: application?.now };
  }
}
