/** The wall clock as the store sees it: the host's own, or one that the clock guard checks. */

import type { Host } from '../host';

export interface StoreClock {
  /** The best available estimate of the cluster's wall time, in ticks. */
  now(): number;
  /** False while `now` is only a local reading that no peer has confirmed. */
  isKnown(): boolean;
  /** Whether this node may stamp writes, expire keys and start to purge tombstones. */
  isTrusted(): boolean;
}

export function unguardedClock(host: Host): StoreClock {
  return { now: () => host.wallNow(), isKnown: () => true, isTrusted: () => true };
}
