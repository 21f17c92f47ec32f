/**
 * The store's interface to the wall clock. One implementation reads the host's clock directly. The
 * other, `ClockGuard`, also checks that clock against peers.
 */

import type { Host } from '../../host/host';

export interface StoreClock {
  /** The best available estimate of the cluster's wall time, in ticks. */
  now(): number;
  /** Whether peers have confirmed or corrected the time that `now` returns. */
  isKnown(): boolean;
  /**
   * Whether the clock is reliable enough to timestamp writes, expire keys and start purging
   * tombstones.
   */
  isTrusted(): boolean;
}

export function unguardedClock(host: Host): StoreClock {
  return { now: () => host.wallNow(), isKnown: () => true, isTrusted: () => true };
}
