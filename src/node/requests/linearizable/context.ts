/** The node services that the components of per-key consensus depend on. */

import type { RequestContext } from '../request-context';

export interface AtomicContext extends RequestContext {
  /** The interval at which timeouts are checked, which is cheaper than a timer for each request. */
  readonly sweepTicks: number;
  /** Makes sure that a sweep is scheduled. Sweeps then repeat until no state is left. */
  scheduleSweep(): void;
  after(ticks: number, action: () => void): void;
}
