/** The default of `tombstoneGrace` for `serve` and the production preset. */

import type { ClockOptions } from '../clock/hybrid-clock';
import type { TombstoneGraceOptions } from './expiry';

interface GraceOptions extends ClockOptions, TombstoneGraceOptions {
  readonly antiEntropy?: object | undefined;
  readonly operationTimeoutTicks: number;
}

/** Four hours: the default retention, and the default grace period of stores without a purge mark. */
export const LONG_GRACE_TICKS = 14_400_000;
const SHORT_GRACE_TICKS = 90_000;

/**
 * A short grace period needs the purge mark of an atomic store, clocks that agree, and anti-entropy
 * to repair what expired hints leave. Half of it must exceed the age of any write in progress.
 */
export function defaultGraceTicks(options: GraceOptions): number {
  const { atomic, clockGuard, antiEntropy, operationTimeoutTicks, maxClockOffsetTicks } = options;
  if (atomic !== true || clockGuard !== true || antiEntropy === undefined) return LONG_GRACE_TICKS;
  const writeTicks = 3 * operationTimeoutTicks + 2 * (maxClockOffsetTicks ?? Infinity);
  return Math.min(LONG_GRACE_TICKS, Math.max(SHORT_GRACE_TICKS, 2 * writeTicks));
}

/** Whether the grace period is a default that is shorter than `LONG_GRACE_TICKS`. */
export function hasShortDefaultGrace(options: GraceOptions): boolean {
  const { graceTicks } = options;
  return graceTicks === defaultGraceTicks(options) && graceTicks < LONG_GRACE_TICKS;
}
