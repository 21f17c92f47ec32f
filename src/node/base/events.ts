/**
 * The event log of a run. Each event has an id (1, 2, ...), a time, a node and a cause, which is
 * the event that was being handled when it occurred. Every event is hashed into the run's
 * fingerprint and passed to the subscribers of its kind.
 */

import { Fingerprint } from './fingerprint';
import type { Catalog, KindId } from './message';

/** Events that the simulation kernel records. Protocol events are numbered from 32. */
export const KERNEL_EVENTS = {
  /** A node started. Field `a` is its boot number, and `b` its storage id. */
  started: 1,
  /** A node crashed. Field `a` is its boot number. */
  crashed: 2,
  /**
   * A message was sent. Field `a` is the receiver, `b` the size in bytes, `c` the message type, and
   * `data` the message.
   */
  sent: 3,
  /**
   * A message was delivered. Field `a` is the sender, `b` the id of its `sent` event, and `c` the
   * message type.
   */
  delivered: 4,
  /**
   * A message was lost, at random or by an injected fault. Field `a` is the receiver, `b` the id of
   * its `sent` event, and `c` the message type.
   */
  lost: 5,
  /**
   * A message was dropped. Field `a` is the receiver, `b` an index into DROP_REASONS, and `c` the
   * message type.
   */
  dropped: 6,
  /** A timer fired. Field `data` is the timer's name, and `a` the number passed to `setTimer`. */
  timer: 7,
  /** A disk operation completed. Field `a` is its token, and in a simulation, `data` its kind. */
  stored: 8,
  /** A client's request reached a node. Field `data` is the request. */
  command: 9,
  /** A line of application output or another annotation. Field `data` is `{ text }`. */
  note: 10,
  /** A node was paused. Field `a` is its boot number. */
  paused: 11,
  /** A paused node resumed. Field `a` is its boot number. */
  resumed: 12,
  /** A node stopped gracefully. Field `a` is its boot number. */
  stopped: 13,
  /** Fault injection changed the network, a clock or a disk. Field `data` is `{ step, text }`. */
  changed: 14,
  /** A client or standalone coordinator started. Field `a` is its boot number. */
  clientStarted: 17,
  /** A client or standalone coordinator crashed. Field `a` is its boot number. */
  clientCrashed: 18,
} as const;

/** Maps former event names, which user code and saved files may still use, to the current names. */
export const RENAMED_EVENTS: Readonly<Record<string, string>> = {
  outsiderStarted: 'clientStarted',
};

export const FIRST_PROTOCOL_EVENT = 32;

/** Reasons for dropping a message. Events store the index, so the order must not change. */
export const DROP_REASONS = [
  'too large',
  'network full',
  'nobody there',
  'unknown kind',
  'cut',
  'link full',
  'mailbox full',
] as const;
/** Why a message was dropped. */
export type DropReason = (typeof DROP_REASONS)[number];

/**
 * An event as passed to a subscriber. The object is reused, so do not retain it; `data` may be
 * retained.
 */
export interface EventView {
  readonly id: number;
  /** The simulator's clock, in ticks. */
  readonly time: number;
  /** The address of the node on which the event occurred, or 0 if there is none. */
  readonly node: number;
  readonly kind: string;
  /** The id of the event that caused this one, or 0 if the scenario caused it. */
  readonly cause: number;
  readonly a: number;
  readonly b: number;
  readonly c: number;
  /**
   * The event's immutable payload, such as a protocol event or a sent message; undefined if it has
   * none.
   */
  readonly data: unknown;
  /**
   * The message declarations needed to format this event's message as text, if the event log has
   * them.
   */
  readonly messages?: Catalog;
}

/**
 * A subscriber to events of certain kinds, such as a check, a log writer or a statistics collector.
 */
export interface EventSink {
  readonly kinds: readonly string[];
  on(event: EventView): void;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

export class EventLog {
  readonly fingerprint = new Fingerprint();
  /** The timestamp for new events. The simulation advances it. */
  time = 0;
  /** The id of the event being handled, or 0 if there is none. */
  cause = 0;
  private lastId = 0;
  private readonly names: string[] = [];
  private readonly sinks: EventSink[][] = Array.from({ length: 256 }, () => []);
  private readonly view: Mutable<EventView>;

  /**
   * @param recorded the protocols' event kinds, numbered from 32 to 255
   * @param messages the protocols' message catalog, needed to describe events as text
   * @param hasFingerprint false to skip fingerprinting, if the run will not be compared with another
   */
  constructor(
    recorded: readonly KindId[],
    messages?: Catalog,
    readonly hasFingerprint = true,
  ) {
    this.view = {
      id: 0,
      time: 0,
      node: 0,
      kind: '',
      cause: 0,
      a: 0,
      b: 0,
      c: 0,
      data: undefined,
      ...(messages && { messages }),
    };
    for (const [name, number] of Object.entries(KERNEL_EVENTS)) this.names[number] = name;
    for (const { name, number } of recorded) {
      if (number < FIRST_PROTOCOL_EVENT || this.names[number] !== undefined) {
        throw new Error(
          `event kind ${name} cannot have number ${number}: use an unused number from ${FIRST_PROTOCOL_EVENT} to 255`,
        );
      }
      this.names[number] = name;
    }
  }

  /** The number of events emitted so far. */
  get count(): number {
    return this.lastId;
  }

  /**
   * Subscribes to all future events of the kinds that `sink` lists. Throws if a kind is unknown.
   */
  subscribe(sink: EventSink): void {
    for (const kind of sink.kinds) {
      const number = this.names.indexOf(RENAMED_EVENTS[kind] ?? kind);
      if (number < 0) throw new Error(`unknown event kind ${kind}`);
      this.sinks[number]!.push(sink);
    }
  }

  /**
   * Emits an event and returns its id. The run's fingerprint does not hash `data` directly, so the
   * caller passes a hash of it in `digestLow` and `digestHigh`.
   */
  emit(
    kind: number,
    node: number,
    a: number,
    b: number,
    c: number,
    data: unknown,
    digestLow: number,
    digestHigh: number,
  ): number {
    const id = ++this.lastId;
    if (this.hasFingerprint) {
      const { time, cause } = this;
      this.fingerprint.add(kind + (node << 8), time, cause, a, b, c, digestLow, digestHigh);
    }
    const sinks = this.sinks[kind]!;
    if (sinks.length > 0) this.dispatch(sinks, id, kind, node, a, b, c, data);
    return id;
  }

  private dispatch(
    sinks: readonly EventSink[],
    id: number,
    kind: number,
    node: number,
    a: number,
    b: number,
    c: number,
    data: unknown,
  ): void {
    const view = this.view;
    view.id = id;
    view.time = this.time;
    view.node = node;
    view.kind = this.names[kind]!;
    view.cause = this.cause;
    view.a = a;
    view.b = b;
    view.c = c;
    view.data = data;
    for (const sink of sinks) sink.on(view);
  }
}
