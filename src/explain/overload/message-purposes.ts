/** Determines why each message was sent: for which key, and whether as a retry or for repair. */

import { messageTypeOf } from '../../history/event';
import { eventKey, type EventView } from '../../host/base/events';
import { CLIENT_RETRY } from '../../node/client/retry-loop';
import type { StreamKeys, StreamRequest } from '../../hash-table/messages/store-messages';
import { isReply, type References, requestOf } from '../trace/message-references';

export const REPAIR_TYPES = [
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
  readonly use: 'retries' | 'other';
  /** Whether the network duplicated the message that caused it. No node chose to repeat that work. */
  readonly isEcho: boolean;
  /** How many more messages of this causal chain belong to a client's retry. */
  readonly retryHops: number;
}

const RETRY: Purpose = {
  type: '',
  key: undefined,
  use: 'retries',
  isEcho: false,
  retryHops: RETRY_HOPS,
};

export class MessagePurposes {
  readonly kinds = ['sent', 'delivered', 'stored', 'timer'] as const;
  /** By event ID, in two generations. A delivery or a disk write has the purpose of its cause. */
  private recent = new Map<number, Purpose>();
  private older = new Map<number, Purpose>();
  private readonly sent = new Set<string>();
  /** The links on which a request was sent again. */
  private readonly resent = new Set<string>();
  private readonly delivered = new Set<number>();

  of(event: number): Purpose | undefined {
    return this.recent.get(event) ?? this.older.get(event);
  }

  on(event: EventView): void {
    const { kind, id, cause, data } = event;
    let purpose: Purpose | undefined;
    if (kind === 'sent') purpose = this.classify(event);
    else if (kind === 'stored') purpose = this.of(cause);
    else if (kind === 'delivered') purpose = this.onDelivered(cause);
    else if (kind === 'timer' && data === CLIENT_RETRY) purpose = RETRY;
    if (purpose === undefined || this.recent.set(id, purpose).size < EVENTS_MAX / 2) return;
    this.older = this.recent;
    this.recent = new Map();
    for (const each of [this.sent, this.resent, this.delivered]) each.clear();
  }

  private onDelivered(message: number): Purpose | undefined {
    const purpose = this.of(message);
    if (purpose && this.delivered.has(message)) return { ...purpose, isEcho: true };
    this.delivered.add(message);
    return purpose;
  }

  private classify(event: EventView<'sent'>): Purpose {
    const { node, to, cause } = event;
    const { key, retryHops = 0, isEcho = false } = this.of(cause) ?? {};
    const type = messageTypeOf(event);
    const [request, part] = identify(event);
    const name = `${node} ${to} ${type} ${request} ${part}`;
    // A reply also repeats if the network has duplicated its request.
    const isChosen = isReply(type) ? this.resent.has(`${to} ${node} ${request}`) : !isEcho;
    const isRepeated = isChosen && this.sent.has(name);
    if (request !== undefined) this.sent.add(name);
    if (isRepeated) this.resent.add(`${node} ${to} ${request}`);
    const use = retryHops > 0 || isRepeated ? 'retries' : 'other';
    return { type, key: eventKey(event) ?? key, use, isEcho, retryHops: retryHops - 1 };
  }
}

/** Returns the request that a message belongs to, and the part of it that the message carries. */
function identify({ data }: EventView<'sent'>): [request: string | undefined, part?: string] {
  if (data?.kind === 'copy')
    return [JSON.stringify([(data as References).key, (data as References).record?.version])];
  if (data?.kind !== 'streamRequest' && data?.kind !== 'streamKeys') return [requestOf(data ?? {})];
  const message = data as StreamRequest | StreamKeys;
  const [first] = message.kind === 'streamKeys' ? message.lists : message.arcs;
  return [`stream ${message.stream}`, `${first?.first} ${first?.last}`];
}
