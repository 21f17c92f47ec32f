/**
 * Generates the fault that `clockGuard` protects against: one node's clock jumps by hours and is
 * later corrected, while keys have TTLs.
 */

import type { FaultStep } from '../../../scenario/model/fault-plan';
import type { Scenario } from '../../../scenario/model/scenario';
import type { RandomRoot, Stream } from '../../../simulation/random';
import type { FaultTargets, Span } from '../fault-kind';
import { logUniform, oneOf } from '../random-choice';

/**
 * The TTL of generated writes: one hour at 1 ms per tick. No value expires during a run unless a
 * clock jumps, and every generated jump is larger than this.
 */
const TTL_TICKS = 3_600_000;
const JUMP_TICKS = { min: 2 * TTL_TICKS, max: 200 * TTL_TICKS };

/**
 * Whether the cluster tolerates clock jumps: `clockGuard` is enabled, the other nodes form a
 * majority, and every jump exceeds the allowed offset. With W = 1, a starting node may trust its
 * clock without any peer.
 */
export function survivesClockJumps({ store, nodes }: Scenario['cluster']): boolean {
  if (store?.clockGuard !== true || store.writeQuorum === 1) return false;
  return nodes >= 3 && store.maxClockOffsetTicks! < TTL_TICKS;
}

export function clockJump(
  draw: Stream,
  { id, at, ticks }: Span,
  { nodes, clients, keyOn, isProduction }: FaultTargets,
): FaultStep[] {
  // Always jump the second node's clock. Using a single node keeps a majority of the clocks correct
  // when jumps overlap. The first node is unsuitable, because it creates the cluster before it has
  // peers to compare clocks with.
  const clock = { nodes: nodes.slice(1, 2) };
  const stepTicks = logUniform(draw, JUMP_TICKS.min, JUMP_TICKS.max) * oneOf(draw, [1, 1, -1]);
  // Sometimes restart the node too, so that it boots with a wrong clock and cannot observe the jump
  // itself.
  const reboot = { id: `${id} reboots`, at, crash: clock, restartAfter: Math.ceil(ticks / 4) };
  // The workload usually overwrites a value that expired early before anyone reads it, so each jump
  // has a key of its own.
  const burst = { burst: clients.slice(0, 1), keys: [keyOn(nodes[1]!, `expiring ${at} `)] };
  const requests: FaultStep[] = [
    { id: `${id} writes`, at, ...burst, operations: ['put', 'expire'], overTicks: ticks },
    { id: `${id} reads`, at: at + ticks, ...burst, operations: ['read'] },
  ];
  return [
    { id, at, clock, stepTicks },
    ...(draw.below(3) === 0 ? [reboot] : []),
    { id: `${id} ends`, at: at + ticks, clock, stepTicks: -stepTicks },
    ...(isProduction && clients.length > 0 ? requests : []),
  ];
}

export function isClockJump(step: FaultStep): boolean {
  return 'clock' in step && Math.abs(step.stepTicks ?? 0) >= JUMP_TICKS.min;
}

/**
 * Adds a TTL to client writes in half of the runs that contain a clock jump. The other runs use no
 * TTLs, because some checks ignore values that can expire.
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
