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

export function neededFaults({ scenario, seed }: SeededScenario): FaultKindName[] {
  const { faults, schedule } = scenario;
  const steps = [...faults, ...(schedule?.steps ?? [])].map((step) =>
    'link' in step ? step.link : step,
  );
  const sets = (step: object, ...keys: string[]) => keys.some((key) => Reflect.get(step, key));
  const has = (...keys: string[]) => steps.some((step) => sets(step, ...keys));
  const crashes = steps.filter((step) => sets(step, 'crash', 'restart'));
  const plain = crashes.filter((step) => !sets(step, 'unsynced', 'wipe'));
  const returns = (crash: object) => sets(crash, 'restart', 'restartAfter') || has('start');
  const isNeeded: Partial<Record<FaultKindName, boolean>> = {
    loss: has('loss', 'lose', 'capacity') || losesAtEnd(scenario, seed),
    delay: schedule !== undefined || has('delay', 'hold', 'bandwidth'),
    duplicate: has('duplicate'),
    reorder: has('reorder'),
    partition: has('partition', 'cut'),
    pause: has('pause') || needsLateTimers(scenario, seed),
    crash: !plain.every(returns),
    restart: plain.some(returns),
    'power-failure': has('unsynced'),
    'slow-disk': has('stall', 'slowTicks', 'slowSyncTicks', 'stallTicks'),
    'full-disk': has('full'),
    'disk-error': has('fails'),
    'disk-loss': has('wipe', 'rot'),
    clock: has('clock'),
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
  const outcomeOf = (each: Scenario) => {
    const { failure, undecided } = runSeedSync({ scenario: each, seed }, 'none').result;
    const unmet = failure ?? undecided;
    return unmet && identityKey(unmet);
  };
  // With other timing, a handler may never return.
  return withRunLimits(HANDLER_MS.plugins, runLimits.events, () =>
    withoutConsole(() => outcomeOf(scenario) !== outcomeOf({ ...scenario, schedule })),
  );
}

export function describeNeeded(kinds: readonly FaultKindName[]): string {
  return `Faults needed: ${kinds.join(', ') || 'none'}.`;
}
