/** The runs of a seed that test a ring which follows the views, with faults and operations of their own. */

import type { Requirements } from '../../run/result-rules';
import type { Task } from '../../run/task';
import { faultOptionsOf, generateForRing } from '../generate/generate-scenario';
import { clockBack } from '../generate/ring/clock-back';
import { growth } from '../generate/ring/growth';
import { lateReplies } from '../generate/ring/late-replies';
import { missed } from '../generate/ring/missed-writes';
import { ringChanges } from '../generate/ring/ring-changes';
import { hasRingRuns, type RingRunType } from '../generate/ring/ring-run';
import { steadyRing } from '../generate/ring/steady-ring';
import { GeneratedRun } from '../runs/generated-run';
import { seedNumberOf } from '../plan/seed-number';
import { runConfirmed, type Seed, type SeedRun, withOnlyChecks } from '../runs/single-run';

/** These cost more than the steady ring, so seeds take turns at them, and some seeds have none. */
const CHANGING_RINGS = [undefined, ringChanges, ringChanges, undefined, ringChanges, growth];
/** The other runs vary little between seeds, so each has one seed in this many. */
const PROBE_PERIOD = 25;
const TURNS = { lateReplies: 3, clockBack: 7, repair: 9 };

/** Tests stabilization. */
export function* changingRingRun(seed: Seed): Task<SeedRun | undefined> {
  const type = CHANGING_RINGS[seedNumberOf(seed.seed) % CHANGING_RINGS.length];
  return type && (yield* runOnRing(type, seed));
}

/** Tests quorums. No other run finds as many bugs of a store for its cost, so every seed has one. */
export function steadyRingRun(seed: Seed): Task<SeedRun | undefined> {
  return runOnRing(steadyRing, seed);
}

/** Requires a coordinator to ignore the replies that were meant for its previous boot. */
export function* lateRepliesRun(seed: Seed): Task<SeedRun | undefined> {
  return hasTurn(seed, TURNS.lateReplies) ? yield* runOnRing(lateReplies, seed) : undefined;
}

/** Its faults do not count as tested, because it tests no skew between the nodes. */
export function* clockBackRun(seed: Seed): Task<SeedRun | undefined> {
  const run = hasTurn(seed, TURNS.clockBack) ? yield* runOnRing(clockBack, seed) : undefined;
  if (run === undefined || run.result.failure !== undefined) return run;
  return { ...run, result: { ...run.result, tested: undefined } };
}

/** Requires a store to repair missed deletes, if it repairs missed puts. */
export function* repairRun(seed: Seed): Task<SeedRun | undefined> {
  if (!hasTurn(seed, TURNS.repair)) return undefined;
  const puts = yield* runOnRing(missed('put'), seed);
  if (puts?.evaluation === undefined) return puts;
  if (puts.evaluation.unmet.length > 0 || puts.scenario.expect.length === 0) return undefined;
  const run = yield* runOnRing(missed('delete'), seed, () => 'noFailure');
  // A pass would list the check, although it is required only under this one fault.
  return run?.result.failure && run;
}

function hasTurn({ scenario, seed }: Seed, turn: number): boolean {
  return scenario.cluster.customStore !== undefined && seedNumberOf(seed) % PROBE_PERIOD === turn;
}

/** Returns undefined if the scenario leaves this type of run nothing to test. */
function* runOnRing(
  type: RingRunType,
  seed: Seed,
  requires?: Requirements,
): Task<SeedRun | undefined> {
  const { scenario, mode } = seed;
  if (mode === 'none' || !hasRingRuns(scenario)) return undefined;
  const options = faultOptionsOf(mode);
  const generated = generateForRing(type, scenario, seed.seed, options);
  if (generated === undefined) return undefined;
  // The main run must decide the listed checks, so one that finds nothing to examine here is dropped.
  const written = { ...scenario, expect: [] };
  const create = () => new GeneratedRun(written, seed.seed, options, requires, generated);
  const run = withOnlyChecks(
    yield* runConfirmed({ ...seed, scenario: generated.scenario }, create, requires),
  );
  return { ...run, result: { ...run.result, untested: undefined } };
}
