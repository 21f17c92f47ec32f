/** Tracks the links that ring changes depend on, to tell which link faults obstruct them. */

import { atomicMessages } from '../../../hash-table/requests/linearizable/messages';
import { messageTypeOf } from '../../../history/event';
import type { Address } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';

export interface SentMessage {
  readonly id: number;
  readonly from: Address;
  readonly to: Address;
  readonly kind: string;
}

/** Messages that only serve clients. Any other may carry the ring, its data or node liveness. */
const REQUEST_KINDS = new Set([
  ...['operation', 'answer', 'replicaRequest', 'replicaReply'],
  ...['siblingsRequest', 'siblingsReply', 'dotRequest', 'dotReply'],
  ...atomicMessages.kinds().map(({ name }) => name),
]);

export function mayAffectRing(kind: string): boolean {
  return !REQUEST_KINDS.has(kind);
}

export class RingTraffic {
  /** The latest message of each kind on each link. */
  readonly latest = new Map<string, SentMessage>();
  /** The ring epoch that each node last adopted. */
  readonly epochs = new Map<Address, number>();

  on(event: EventView): void {
    if (event.kind === 'ringChanged') this.epochs.set(event.node, event.data.epoch);
    if (event.kind !== 'sent') return;
    const { id, node: from, to } = event;
    const kind = messageTypeOf(event);
    if (mayAffectRing(kind)) this.latest.set(`${from} ${to} ${kind}`, { id, from, to, kind });
  }
}
