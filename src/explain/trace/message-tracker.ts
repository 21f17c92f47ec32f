/** Tracks selected messages from sending to delivery, loss or drop. */

import { messageTypeOf } from '../../history/event';
import { nodeName, type NodeName } from '../../host/base/address';
import type { DropReason, EventView } from '../../host/base/events';
import { isSegment, messageName } from '../../host/base/segment';
import type { Transit } from '../../host/base/transit';

/** A tracked message and its state at the current point of the replay. */
export interface TrackedMessage {
  /** Id of the `sent` event. */
  readonly id: number;
  readonly from: NodeName;
  readonly to: NodeName;
  readonly type: string;
  readonly sentAt: number;
  fate: 'under way' | 'arrived' | 'lost' | DropReason;
  /** The tick at which the message was delivered, lost or dropped. */
  fateAt: number;
  fateId: number;
  /** Why it waited or was lost; see `obstacleOf`. Undefined in a recording of real nodes. */
  readonly transit?: Transit | undefined;
}

/** Maximum number of messages tracked. Further messages are only counted. */
const TRACKED_MAX = 20_000;

export class MessageTracker {
  readonly all = new Map<number, TrackedMessage>();
  leftOut = 0;

  constructor(private readonly trackedMax = TRACKED_MAX) {}

  /** Starts tracking the message of a `sent` event. Returns undefined if the limit is reached. */
  track(event: EventView<'sent'>): TrackedMessage | undefined {
    const { id, node, to, time } = event;
    if (this.all.size >= this.trackedMax) {
      this.leftOut++;
      return undefined;
    }
    const message: TrackedMessage = {
      id,
      from: nodeName(node),
      to: nodeName(to),
      type: event.data && isSegment(event.data) ? messageName(event.data) : messageTypeOf(event),
      sentAt: time,
      fate: 'under way',
      fateAt: time,
      fateId: id,
      transit: event.transit,
    };
    this.all.set(id, message);
    return message;
  }

  /**
   * Records that a message was delivered, lost or dropped. Returns the message, or undefined if it
   * is not tracked or had already arrived.
   */
  recordFate(event: EventView<'delivered' | 'lost' | 'dropped'>): TrackedMessage | undefined {
    const { kind, id, cause, time } = event;
    const message = this.all.get(cause);
    // Ignore duplicates of a message that has already arrived.
    if (message === undefined || message.fate === 'arrived') return undefined;
    message.fate = kind === 'delivered' ? 'arrived' : kind === 'lost' ? 'lost' : event.reason;
    message.fateAt = time;
    message.fateId = id;
    return message;
  }
}
