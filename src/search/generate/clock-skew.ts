/**
 * Upper bound, in ticks, of the clock skew that a fault plan causes; it assumes that all steps and
 * drifts add up. The tombstone grace period must be longer, because each replica measures it by its
 * own clock.
 */
export function maxClockSkew(faults: readonly object[], durationTicks: number): number {
  return faults.reduce((ticks, fault) => {
    const { stepTicks = 0, driftPpm = 0 } = fault as { stepTicks?: number; driftPpm?: number };
    return ticks + Math.abs(stepTicks) + (Math.abs(driftPpm) * durationTicks) / 1_000_000;
  }, 0);
}
