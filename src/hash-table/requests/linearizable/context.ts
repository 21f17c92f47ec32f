/** The node services that the components of per-key consensus depend on. */

import type { RequestContext } from '../request-context';

export interface AtomicContext extends RequestContext {
  /** Makes sure that a sweep is scheduled. Sweeps then repeat until no state is left. */
  scheduleSweep(): void;
}
