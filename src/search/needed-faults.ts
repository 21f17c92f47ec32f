/** Names the faults of a reproducer, as `tolerates` and `--fault-kinds` do. */

import type { Passes } from '../analysis/explain/passes';
import { runPasses } from '../application/explain-run';
import { runLimits, withRunLimits } from '../application/run-limits';
import { FAULT_KINDS, type FaultKindName } from '../common/fault-kinds';
import type { EventView } from '../host/base/events';
import { hasEffect } from '../scenario/model/fault-traits';
import type { Scenario } from '../scenario/model/scenario';
import type { SeededScenario } from '../scenario/model/seeding';
import { withoutConsole } from '../simulation/leak-guard';
import { identityKey } from './failure-identity';
import { runSeedSync } from './seed-run';
import { HANDLER_MS } from './shrink/trials';
import { usesTcp } from '../scenario/model/cluster-plugins';

export function neededFaults({ scenario, seed }: SeededScenario): FaultKindName[] {
  const { faults, schedule } = scenario;
  const steps = [...faults, ...(schedule?.steps ?? [])].map((step) =>
    'link' in step ? step.link : step,
  );
  const sets = (step: object, ...keys: string[]) => keys.some((key) => Reflect.get(step, key));
  const has = (...keys: string[]) => steps.some((step) => sets(step, ...keys));
  const interrupts = faults.flatMap((step) => ('interrupt' in step ? step : []));
  const injects = (...kinds: string[]) => interrupts.some((step) => kinds.includes(step.interrupt));
  const crashes = [
    ...steps.filter((step) => sets(step, 'crash', 'restart')),
    ...interrupts.filter(({ interrupt }) => interrupt === 'crash'),
  ];
  const plain = crashes.filter((step) => !sets(step, 'unsynced', 'wipe'));
  const returns = (crash: object) => sets(crash, 'restart', 'restartAfter') || has('start');
  const isNeeded: Partial<Record<FaultKindName, boolean>> = {
    loss: has('loss', 'lose', 'capacity') || losesAtEnd(scenario, seed),
    delay: schedule !== undefined || has('delay', 'hold', 'bandwidth') || injects('delay', 'hold'),
    duplicate: has('duplicate'),
    reorder: has('reorder') || scenario.disk.reorder === true,
    partition: has('partition', 'cut'),
    pause: has('pause') || injects('pause') || needsLateTimers(scenario, seed),
    crash: !plain.every(returns),
    restart: plain.some(returns),
    'power-failure': has('unsynced'),
    'slow-disk': has('stall', 'slowTicks', 'slowSyncTicks', 'stallTicks'),
    'full-disk': has('full') || injects('full-disk', 'short-write'),
    'disk-error': has('fails') || injects('disk-error'),
    'disk-loss': has('wipe', 'rot'),
    clock: has('clock') || injects('clock'),
    reset: injects('reset'),
    'split-read': injects('split-read') || needsSplitReads(scenario, seed),
    membership: has('leave') || faults.some((step) => hasEffect(step, 'ring')),
  };
  return FAULT_KINDS.filter((kind) => isNeeded[kind]);
}

/** Whether messages still wait when a schedule ends, and are lost then. */
function losesAtEnd(scenario: Scenario, seed: string): boolean {
  const { until } = scenario.schedule ?? {};
  if (until === undefined) return false;
  function* watch(): Passes<boolean> {
    let isLost = false;
    const on = ({ time }: EventView) => (isLost ||= time === until);
    yield { sinks: [{ kinds: ['dropped'], on }], isEnough: () => isLost };
    return isLost;
  }
  return withoutConsole(() => runPasses(seed, scenario, watch(), true));
}

/** Shrinking keeps a schedule's `pause` even if it is not needed, because it fixes the timers' order. */
function needsLateTimers(scenario: Scenario, seed: string): boolean {
  if (scenario.schedule?.pause !== true) return false;
  const { pause: _pause, wakeOnly: _wakeOnly, ...schedule } = scenario.schedule;
  return hasOtherOutcome(scenario, { ...scenario, schedule }, seed);
}

function needsSplitReads(scenario: Scenario, seed: string): boolean {
  const { cluster, network } = scenario;
  if (!usesTcp(cluster) || network.splitReads === false) return false;
  return hasOtherOutcome(
    scenario,
    { ...scenario, network: { ...network, splitReads: false } },
    seed,
  );
}

function hasOtherOutcome(scenario: Scenario, other: Scenario, seed: string): boolean {
  const outcomeOf = (each: Scenario) => {
    const { failure, undecided } = runSeedSync({ scenario: each, seed }, 'none').result;
    const unmet = failure ?? undecided;
    return unmet && identityKey(unmet);
  };
  // With other timing, a handler may never return.
  return withRunLimits(HANDLER_MS.plugins, runLimits.events, () =>
    withoutConsole(() => outcomeOf(scenario) !== outcomeOf(other)),
  );
}

export function describeNeeded(kinds: readonly FaultKindName[]): string {
  return `Faults needed: ${kinds.join(', ') || 'none'}.`;
}
