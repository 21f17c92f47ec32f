/** The incident that the clock guard exists for: a clock jumps far and returns while keys have TTLs. */

import type { Address } from '../../node/address';
import type { FaultStep } from '../../scenario/model/fault-plan';
import type { Scenario } from '../../scenario/model/scenario';
import type { RandomRoot, Stream } from '../../simulation/random';
import { logUniform, oneOf } from './random-choice';

/** An hour in ticks of 1 ms: longer than a run, and shorter than every jump. */
const TTL_TICKS = 3_600_000;
const JUMP_TICKS = { min: 2 * TTL_TICKS, max: 200 * TTL_TICKS };

/** Whether the guard is on, has a majority of other clocks, and notices every jump. */
export function survivesClockJumps({ store, nodes }: Scenario['cluster']): boolean {
  return store?.clockGuard === true && nodes >= 3 && store.maxClockOffsetTicks! < TTL_TICKS;
}

export function clockJump(
  draw: Stream,
  { id, at, ticks }: { readonly id: string; readonly at: number; readonly ticks: number },
  { nodes }: { readonly nodes: readonly Address[] },
): FaultStep[] {
  // Always the same node, so that overlapping jumps never form a majority. Not the first node,
  // which has no peers to check its clock against while it founds the cluster.
  const clock = { nodes: nodes.slice(1, 2) };
  const stepTicks = logUniform(draw, JUMP_TICKS.min, JUMP_TICKS.max) * oneOf(draw, [1, 1, -1]);
  // A node that boots with a wrong clock sees no step.
  const reboot = { id: `${id} reboots`, at, crash: clock, restartAfter: Math.ceil(ticks / 4) };
  return [
    { id, at, clock, stepTicks },
    ...(draw.below(3) === 0 ? [reboot] : []),
    { id: `${id} ends`, at: at + ticks, clock, stepTicks: -stepTicks },
  ];
}

export function isClockJump(step: FaultStep): boolean {
  return 'clock' in step && Math.abs(step.stepTicks ?? 0) >= JUMP_TICKS.min;
}

/** Gives clients' values a TTL in half of the runs with a jump; some checks skip such values. */
export function withTtls(
  workload: Scenario['workload'],
  faults: readonly FaultStep[],
  random: RandomRoot,
): Scenario['workload'] {
  if ('course' in workload || workload.clients === undefined) return workload;
  if (!faults.some(isClockJump) || random.stream('search: TTLs').below(2) === 0) return workload;
  return { ...workload, clients: { ttlTicks: TTL_TICKS, ...workload.clients } };
}
