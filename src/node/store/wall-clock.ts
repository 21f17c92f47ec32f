/**
 * The store's interface to the wall clock. It is implemented by the host's clock, or by the clock
 * guard, which checks that clock against peers.
 */

import type { Host } from '../host';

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
