/** Names the steps of a scenario as `tolerates` and `--fault-kinds` do. */

import { FAULT_KINDS, type FaultKindName } from '../../common/fault-kinds';
import type { Address } from '../../host/base/address';
import type { FaultStep, Target } from '../../scenario/model/fault-plan';
import { hasEffect } from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { hasPrograms } from '../../scenario/model/under-test';
import type { Schedule } from '../../scenario/sections/schedule';

/** Returns the kinds of fault that some of a scenario's steps inject. */
export function kindsIn(
  scenario: Scenario,
  faults: readonly FaultStep[],
  schedule?: Schedule,
): FaultKindName[] {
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
  const starts = [...steps, ...scenario.faults].filter((step) => sets(step, 'start'));
  const returns = (crash: object) =>
    sets(crash, 'restart', 'restartAfter') ||
    hasPrograms(scenario) ||
    starts.some((start) => mayOverlap(nodesOf(start, 'start'), nodesOf(crash, 'crash')));
  const isInjected: Partial<Record<FaultKindName, boolean>> = {
    loss: has('loss', 'lose', 'capacity'),
    // A schedule holds messages back, so a report counts it as a delay.
    delay: schedule !== undefined || has('delay', 'hold', 'bandwidth') || injects('delay', 'hold'),
    duplicate: has('duplicate'),
    reorder: has('reorder'),
    partition: has('partition', 'cut'),
    pause: has('pause') || injects('pause'),
    crash: !plain.every(returns),
    restart: plain.some(returns) || has('stop', 'rollingRestart') || injects('terminate'),
    'power-failure': has('unsynced'),
    'slow-disk': has('stall', 'slowTicks', 'slowSyncTicks', 'stallTicks'),
    'full-disk': has('full') || injects('full-disk', 'short-write'),
    'disk-error': has('fails') || injects('disk-error'),
    'disk-loss': has('wipe', 'rot'),
    clock: has('clock') || injects('clock'),
    reset: injects('reset'),
    'split-read': injects('split-read'),
    upgrade: has('upgrade'),
    membership: has('leave') || faults.some((step) => hasEffect(step, 'ring')),
  };
  return FAULT_KINDS.filter((kind) => isInjected[kind]);
}

export function startsNewNode(step: FaultStep, { cluster }: Scenario): boolean {
  return (
    'start' in step && nodesOf(step, 'start')?.some((node) => cluster.later.includes(node)) === true
  );
}

/** Returns undefined if the run chooses the nodes. */
function nodesOf(step: object, action: string): readonly Address[] | undefined {
  const target = Reflect.get(step, action) as Target | Address | undefined;
  if (typeof target === 'number') return [target];
  return target && 'nodes' in target ? target.nodes : undefined;
}

function mayOverlap(a?: readonly Address[], b?: readonly Address[]): boolean {
  return a === undefined || b === undefined || a.some((node) => b.includes(node));
}
