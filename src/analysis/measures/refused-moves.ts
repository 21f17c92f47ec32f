/** Collects the ring changes that were rejected or abandoned. */

import type { Address } from '../../host/base/address';
import type { RingRejectionReason } from '../../hash-table/ring/consensus/ring-events';
import type { EventSink, ViewFor } from '../../host/base/events';

/** An operator's ring change that a node rejected or abandoned. */
export interface RefusedMove {
  /** The node that received the command. */
  readonly node: Address;
  /** The node that would have joined or left the ring. */
  readonly member: Address;
  readonly reason: RingRejectionReason;
  /** The tick of the rejection. */
  readonly at: number;
}

export class RefusedMoves implements EventSink {
  readonly kinds = ['moveRefused'] as const;
  /** The rejected and abandoned ring changes, in chronological order. */
  readonly all: RefusedMove[] = [];

  on({ node, time: at, data }: ViewFor<RefusedMoves>): void {
    const { member, reason } = data;
    this.all.push({ node, member, reason, at });
  }
}
