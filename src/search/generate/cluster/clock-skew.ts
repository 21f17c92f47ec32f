/**
 * Returns an upper bound, in ticks, on the clock skew that the faults can cause, by summing all
 * clock steps and drifts. The tombstone grace period must exceed this bound, because each replica
 * measures the period with its own clock.
 */
export function maxClockSkew(faults: readonly object[], durationTicks: number): number {
  return faults.reduce((ticks, fault) => {
    const { stepTicks = 0, driftPpm = 0 } = fault as { stepTicks?: number; driftPpm?: number };
    return ticks + Math.abs(stepTicks) + (Math.abs(driftPpm) * durationTicks) / 1_000_000;
  }, 0);
}
