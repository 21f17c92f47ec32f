/**
 * The TCP segments and UDP datagrams of users' code. Segments travel as messages of one kind. The
 * simulator delivers each once, and knows when one is lost, so there are no acknowledgments.
 */

import type { Message } from './message';

/** The space keeps it apart from the kinds that plug-ins declare. */
export const SEGMENT_KIND = 'tcp segment';
/** If both plug-ins of a run use TCP, the store's kind has a prefix. */
const STORE_SEGMENT_KIND = `store.${SEGMENT_KIND}`;
export const SEGMENT_TYPES = [
  ...(['connect', 'accept', 'refuse'] as const),
  ...(['data', 'end', 'reset', 'window', 'probe', 'alive', 'close'] as const),
];

export interface Segment extends Message {
  /**
   * An `end` may carry the last data. A `window` lets the receiver write more, and `alive` answers
   * a keep-alive `probe`. A crash sends `close`, which the receiver takes for `end` or `reset`.
   */
  readonly type: (typeof SEGMENT_TYPES)[number];
  /** Unique in a run. */
  readonly connection: string;
  readonly port: number;
  readonly sourcePort: number;
  /** Orders the `accept`, `data`, `end` and `close` segments of one direction. */
  readonly sequence: number;
  /** One Latin-1 character per byte. */
  readonly data: string;
  /** What the writer calls the data, such as `POST /vote`, and a short form of it. */
  readonly label?: string | undefined;
  readonly summary?: string | undefined;
}

/** The kind of a datagram, unless a plug-in names its own. */
export const UNNAMED_DATAGRAM = 'datagram';

export interface Datagram extends Message {
  /** One Latin-1 character per byte. */
  readonly data: string;
  readonly port: number;
  readonly sourcePort: number;
  /** The destination of a multicast or a broadcast, or one that selects among the sender's sockets. */
  readonly group: string | undefined;
}

export function isSegmentKind(kind: string): boolean {
  return kind === SEGMENT_KIND || kind === STORE_SEGMENT_KIND;
}

export function isSegment(message: Message): message is Segment {
  return isSegmentKind(message.kind);
}

/** Returns the name that faults, schedules and reports use for a message. */
export function messageName(message: Message): string {
  if (!isSegment(message)) return message.kind;
  return message.label ?? `tcp ${message.data === '' ? message.type : 'data'}`;
}

/** Whether a name is one of `kinds`, or could be that of a segment, which only a run can tell. */
export function isMessageName(name: string, kinds: readonly string[]): boolean {
  return kinds.includes(name) || (name.includes(' ') && kinds.some(isSegmentKind));
}

/** Whether a segment only opens or maintains a connection. A schedule needs no step for those. */
export function isAutomatic({ type }: Segment): boolean {
  return type !== 'data' && type !== 'end' && type !== 'reset' && type !== 'close';
}

/** Whether a segment takes the next sequence number of its direction. */
export function isOrdered({ type }: Pick<Segment, 'type'>): boolean {
  return type === 'accept' || type === 'data' || type === 'end';
}

/** Returns what a machine answers to a segment for which it has no socket. */
export function rejectionOf(segment: Segment): Segment | undefined {
  const { kind, type, connection, port: sourcePort, sourcePort: port } = segment;
  if (['refuse', 'reset', 'window', 'alive', 'close'].includes(type)) return undefined;
  const answer = type === 'connect' ? 'refuse' : 'reset';
  return { kind, type: answer, connection, port, sourcePort, sequence: 0, data: '' };
}
