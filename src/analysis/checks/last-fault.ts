/** Finds the last fault of a run, from which a written `within` is measured. */

import type { RunRecord } from '../../history/run';
import { isClient } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import type { ResolvedFault } from '../../scenario/model/fault-plan';

export class LastFault implements EventSink {
  readonly kinds = ['started', 'crashed', 'stopped', 'paused', 'resumed', 'changed'] as const;
  private time = 0;

  on({ node, time }: ViewFor<LastFault>): void {
    if (!isClient(node)) this.time = time;
  }

  /** A request for a ring change counts too. It has no event if it reached no node. */
  timeIn({ plan }: RunRecord): number {
    return Math.max(this.time, plan.faults.findLast(isRingRequest)?.at ?? 0);
  }
}

export function isRingRequest(step: ResolvedFault) {
  return 'addOwner' in step || 'removeOwner' in step || 'forceRemove' in step;
}
