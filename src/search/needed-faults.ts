/** Names the faults of a reproducer, as `tolerates` and `--fault-kinds` do. */

import { FAULT_KINDS, type FaultKindName } from '../common/fault-kinds';
import { hasEffect } from '../scenario/model/fault-traits';
import type { Scenario } from '../scenario/model/scenario';

export function neededFaults({ faults, schedule }: Scenario): FaultKindName[] {
  const steps = [...faults, ...(schedule?.steps ?? [])].map((step) =>
    'link' in step ? step.link : step,
  );
  const sets = (step: object, ...keys: string[]) => keys.some((key) => Reflect.get(step, key));
  const has = (...keys: string[]) => steps.some((step) => sets(step, ...keys));
  const crashes = steps.filter((step) => sets(step, 'crash', 'restart'));
  const plain = crashes.filter((step) => !sets(step, 'unsynced', 'wipe'));
  const returns = (crash: object) => sets(crash, 'restart', 'restartAfter') || has('start');
  const isNeeded: Partial<Record<FaultKindName, boolean>> = {
    loss: has('loss', 'lose', 'capacity'),
    delay: schedule !== undefined || has('delay', 'hold', 'bandwidth'),
    duplicate: has('duplicate'),
    reorder: has('reorder'),
    partition: has('partition', 'cut'),
    pause: schedule?.pause === true || has('pause'),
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

export function describeNeeded(kinds: readonly FaultKindName[]): string {
  return `Faults needed: ${kinds.join(', ') || 'none'}.`;
}
