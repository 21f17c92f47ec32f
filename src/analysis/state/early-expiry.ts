import type { Address } from '../../host/base/address';
import type { Scenario } from '../../scenario/model/scenario';

/**
 * Returns an upper bound, in ticks, on how early clock faults can make a value expire, or Infinity
 * if there is no bound. With `clockGuard` enabled, the node with the worst clock uses the cluster's
 * time instead, so the bound depends on the second worst clock.
 */
export function earlyExpiryTicks({ cluster, faults, durationTicks }: Scenario): number {
  const { store, nodes } = cluster;
  const limit = store?.clockGuard === true ? store.maxClockOffsetTicks! : Infinity;
  const errors = new Map<Address, number>();
  for (const step of faults) {
    if (!('clock' in step)) continue;
    if (!('at' in step) || !('nodes' in step.clock)) return Infinity;
    const { stepTicks = 0, driftPpm = 0 } = step;
    const ticks = Math.abs(stepTicks) + (Math.abs(driftPpm) * durationTicks) / 1_000_000;
    for (const node of step.clock.nodes) errors.set(node, (errors.get(node) ?? 0) + ticks);
  }
  const [worst = 0, secondWorst = 0] = [...errors.values()].sort((a, b) => b - a);
  // Up to this error, no node replaces its clock with an estimate.
  if (worst <= limit / 4) return Math.ceil(worst) + Math.ceil(secondWorst);
  if (nodes < 3) return Infinity;
  // The clock guard accepts a clock within maxClockOffset of the estimated cluster time. The
  // estimate can itself be off by that much, so add the offset twice.
  const trustedError = secondWorst + 2 * limit;
  // A slow clock may timestamp the value and a fast clock may expire it, so the error counts twice.
  return 2 * trustedError;
}
