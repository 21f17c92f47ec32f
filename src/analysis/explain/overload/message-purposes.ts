/** Determines why each message was sent: for which key, and whether as a retry or for repair. */

import { messageTypeOf } from '../../../history/event';
import { eventKey, type EventView } from '../../../host/base/events';
import { CLIENT_RETRY } from '../../../node/client/retry-loop';
import { requestOf } from '../trace/message-references';

const REPAIR_TYPES = [
  ...['offer', 'want', 'copy', 'held'],
  ...['syncDigests', 'syncKeys', 'streamRequest', 'streamKeys'],
];
/** The number of recent events that are remembered. */
const EVENTS_MAX = 1 << 21;
/** Rounds of consensus on a busy key start each other, so a retry is blamed for only so many hops. */
const RETRY_HOPS = 8;

export interface Purpose {
  readonly type: string;
  readonly key: string | undefined;
  /** A retry was caused by a client's later attempt, or repeats an earlier message of its request. */
  readonly use: 'retries' | 'repair' | 'other';
  /** How many more messages of this causal chain belong to a client's retry. */
  readonly retryHops: number;
}

const RETRY: Purpose = { type: '', key: undefined, use: 'retries', retryHops: RETRY_HOPS };

export class MessagePurposes {
  readonly kinds = ['sent', 'delivered', 'stored', 'timer'] as const;
  /** By event ID, in two generations. A delivery or a disk write has the purpose of its cause. */
  private recent = new Map<number, Purpose>();
  private older = new Map<number, Purpose>();
  private readonly sent = new Set<string>();

  of(event: number): Purpose | undefined {
    return this.recent.get(event) ?? this.older.get(event);
  }

  on(event: EventView): void {
    const { kind, id, cause, data } = event;
    let purpose: Purpose | undefined;
    if (kind === 'sent') purpose = this.classify(event);
    else if (kind === 'delivered' || kind === 'stored') purpose = this.of(cause);
    else if (kind === 'timer' && data === CLIENT_RETRY) purpose = RETRY;
    if (purpose === undefined || this.recent.set(id, purpose).size < EVENTS_MAX / 2) return;
    this.older = this.recent;
    this.recent = new Map();
    this.sent.clear();
  }

  private classify(event: EventView<'sent'>): Purpose {
    const { key, retryHops = 0 } = this.of(event.cause) ?? {};
    const type = messageTypeOf(event);
    const request = requestOf(event.data ?? {});
    const name = `${event.node} ${event.to} ${type} ${request}`;
    const isRetry = retryHops > 0 || this.sent.has(name);
    if (request !== undefined) this.sent.add(name);
    const use = REPAIR_TYPES.includes(type) ? 'repair' : isRetry ? 'retries' : 'other';
    return { type, key: eventKey(event) ?? key, use, retryHops: retryHops - 1 };
  }
}
