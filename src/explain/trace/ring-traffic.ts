/** Tracks the latest messages that carry the ring or its data. */

import { messageTypeOf } from '../../history/event';
import type { Address } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import { MessageTracker, type TrackedMessage } from './message-tracker';

export function isRingMessage(event: EventView<'sent'>): boolean {
  return /^(ring|stream|want$|copy$)/.test(messageTypeOf(event));
}

export class RingTraffic {
  /** For each link and type, the oldest message that is under way, or else the latest one. */
  readonly latest = new Map<string, TrackedMessage>();
  /** The ring epoch that each node last adopted. */
  readonly epochs = new Map<Address, number>();
  private readonly tracker = new MessageTracker(Infinity);

  on(event: EventView): void {
    if (event.kind === 'ringChanged') this.epochs.set(event.node, event.data.epoch);
    if (hasKind(event, ['delivered', 'lost', 'dropped'])) this.tracker.recordFate(event);
    if (event.kind !== 'sent' || !isRingMessage(event)) return;
    const name = `${event.node} ${event.to} ${event.messageType}`;
    const earlier = this.latest.get(name);
    if (earlier?.fate === 'under way') return;
    this.tracker.all.delete(earlier?.id ?? 0);
    this.latest.set(name, this.tracker.track(event)!);
  }
}
