/** How early a value may expire in a scenario whose clocks go wrong. */

import type { Address } from '../../node/address';
import type { Scenario } from '../../scenario/scenario';

/**
 * An upper bound in ticks, or Infinity. The clock guard masks the worst clock, so the bound follows
 * from the second worst.
 */
export function earlyExpiryTicks({ cluster, faults, durationTicks }: Scenario): number {
  const { store, nodes } = cluster;
  if (store?.clockGuard !== true || nodes < 3) return Infinity;
  const errors = new Map<Address, number>();
  for (const step of faults) {
    if (!('clock' in step)) continue;
    if (!('at' in step) || !('nodes' in step.clock)) return Infinity;
    const { stepTicks = 0, driftPpm = 0 } = step;
    const ticks = Math.abs(stepTicks) + (Math.abs(driftPpm) * durationTicks) / 1_000_000;
    for (const node of step.clock.nodes) errors.set(node, (errors.get(node) ?? 0) + ticks);
  }
  const [, secondWorst = 0] = [...errors.values()].sort((a, b) => b - a);
  // A trusted clock is within the maximum of an estimate, which has an error of its own.
  const trustedError = secondWorst + 2 * store.maxClockOffsetTicks!;
  // A slow clock may stamp the value, and a fast one expire it.
  return 2 * trustedError;
}
