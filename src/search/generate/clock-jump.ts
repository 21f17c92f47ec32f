/**
 * Generates the fault that `clockGuard` protects against: one node's clock jumps by hours and is
 * later corrected, while keys have TTLs.
 */

import type { Address } from '../../node/address';
import type { FaultStep } from '../../scenario/model/fault-plan';
import type { Scenario } from '../../scenario/model/scenario';
import type { RandomRoot, Stream } from '../../simulation/random';
import { logUniform, oneOf } from './random-choice';

/**
 * The TTL of generated writes: one hour in ticks of 1 ms, which is longer than a run and shorter
 * than every clock jump.
 */
const TTL_TICKS = 3_600_000;
const JUMP_TICKS = { min: 2 * TTL_TICKS, max: 200 * TTL_TICKS };

/**
 * Whether the cluster tolerates clock jumps: `clockGuard` is enabled, the other nodes form a
 * majority, and every jump exceeds the allowed offset.
 */
export function survivesClockJumps({ store, nodes }: Scenario['cluster']): boolean {
  return store?.clockGuard === true && nodes >= 3 && store.maxClockOffsetTicks! < TTL_TICKS;
}

export function clockJump(
  draw: Stream,
  { id, at, ticks }: { readonly id: string; readonly at: number; readonly ticks: number },
  { nodes }: { readonly nodes: readonly Address[] },
): FaultStep[] {
  // Always use the second node, so that overlapping jumps never affect a majority of the clocks.
  // The first node has no peers to check its clock against while it creates the cluster.
  const clock = { nodes: nodes.slice(1, 2) };
  const stepTicks = logUniform(draw, JUMP_TICKS.min, JUMP_TICKS.max) * oneOf(draw, [1, 1, -1]);
  // Sometimes restart the node too, so that it boots with a wrong clock and cannot observe the jump
  // itself.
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

/**
 * Adds a TTL to client writes in half of the runs with a clock jump. The other half has none,
 * because some checks skip values with a TTL.
 */
export function withTtls(
  workload: Scenario['workload'],
  faults: readonly FaultStep[],
  random: RandomRoot,
): Scenario['workload'] {
  if ('course' in workload || workload.clients === undefined) return workload;
  if (!faults.some(isClockJump) || random.stream('search: TTLs').below(2) === 0) return workload;
  return { ...workload, clients: { ttlTicks: TTL_TICKS, ...workload.clients } };
}
