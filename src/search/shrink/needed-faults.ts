/** Names the faults of a reproducer, as `tolerates` and `--fault-kinds` do. */

import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { runPasses } from '../../explain/explain-run';
import { FAULT_KINDS, type FaultKindName } from '../../common/fault-kinds';
import type { EventView } from '../../host/base/events';
import { drive } from '../../run/drive';
import type { FaultStep } from '../../scenario/model/fault-plan';
import { hasPrograms } from '../../scenario/model/under-test';
import { INJECTED } from '../../scenario/model/step-ids';
import type { Scenario } from '../../scenario/model/scenario';
import type { SeededScenario } from '../../scenario/model/seeding';
import { withoutConsole } from '../../simulation/leak-guard';
import { identityKey } from '../../run/failure-identity';
import { runSeed } from '../seeds/seed-run';
import { kindsIn } from '../plan/step-kinds';
import { usesTcp } from '../../scenario/model/cluster-plugins';
import { wholeRun } from '../../run/sources/source';

export interface ShrunkFailure extends SeededScenario {
  /** False if shrinking stopped early. Otherwise, all of the scenario's faults are needed. */
  readonly isMinimal: boolean;
  /** The fault steps that shrinking has shown to be needed. */
  readonly neededSteps: readonly FaultStep[];
  /** The number of candidates that the time limit for a handler has stopped. */
  readonly timeouts?: number;
  /** Whether a signal has stopped the work on slow runs, so that the report must not run any. */
  readonly isUrgent?: boolean;
}

export interface NeededFaults {
  readonly faults: readonly FaultKindName[];
  /** The other kinds of fault in the scenario, which shrinking has not tested. */
  readonly untestedFaults: readonly FaultKindName[];
}

export function neededFaults(shrunk: ShrunkFailure): NeededFaults {
  const { scenario, seed, isMinimal, neededSteps, isUrgent = false } = shrunk;
  const present = new Set(kindsIn(scenario, scenario.faults, scenario.schedule));
  if (scenario.disk.reorder === true) present.add('reorder');
  if (!isUrgent && losesAtEnd(scenario, seed)) present.add('loss');
  const needed = new Set(isMinimal ? present : kindsIn(scenario, neededSteps));
  if (needed.size === 0 && !isUrgent && hasPrograms(scenario))
    for (const kind of kindsIn(scenario, injectedSteps(scenario, seed))) present.add(kind);
  const others = { pause: withPromptTimers(scenario), 'split-read': withWholeReads(scenario) };
  for (const kind of ['pause', 'split-read'] as const) {
    const other = others[kind];
    if (other === undefined || needed.has(kind)) continue;
    if (isUrgent) present.add(kind);
    else if (hasOtherOutcome(scenario, other, seed)) needed.add(kind);
  }
  return {
    faults: FAULT_KINDS.filter((kind) => needed.has(kind)),
    untestedFaults: FAULT_KINDS.filter((kind) => present.has(kind) && !needed.has(kind)),
  };
}

/** Returns the faults that the test runs itself, which shrinking cannot remove. */
function injectedSteps(scenario: Scenario, seed: string): FaultStep[] {
  function* watch(): Task<FaultStep[]> {
    const { plan } = yield* replay(wholeRun());
    return plan.faults.filter(({ id }) => id.startsWith(INJECTED));
  }
  return withoutConsole(() => runPasses({ scenario, seed }, watch(), true));
}

/** Whether messages still wait when a schedule ends, and are lost then. */
function losesAtEnd(scenario: Scenario, seed: string): boolean {
  const { until } = scenario.schedule ?? {};
  if (until === undefined) return false;
  function* watch(): Task<boolean> {
    let isLost = false;
    const on = ({ time }: EventView) => (isLost ||= time === until);
    yield* replay({ sinks: [{ kinds: ['dropped'], on }], isEnough: () => isLost });
    return isLost;
  }
  return withoutConsole(() => runPasses({ scenario, seed }, watch(), true));
}

/** Shrinking keeps a schedule's `pause` even if it is not needed, because it fixes the timers' order. */
function withPromptTimers(scenario: Scenario): Scenario | undefined {
  if (scenario.schedule?.pause !== true) return undefined;
  const { pause: _pause, wakeOnly: _wakeOnly, ...schedule } = scenario.schedule;
  return { ...scenario, schedule };
}

function withWholeReads(scenario: Scenario): Scenario | undefined {
  const { cluster, network } = scenario;
  if (!usesTcp(cluster) || network.splitReads === false) return undefined;
  return { ...scenario, network: { ...network, splitReads: false } };
}

function hasOtherOutcome(scenario: Scenario, other: Scenario, seed: string): boolean {
  const outcomeOf = (each: Scenario) => {
    const { failure, undecided } = drive(runSeed({ scenario: each, seed }, 'none')).result;
    const unmet = failure ?? undecided;
    return unmet && identityKey(unmet);
  };
  return withoutConsole(() => outcomeOf(scenario) !== outcomeOf(other));
}
