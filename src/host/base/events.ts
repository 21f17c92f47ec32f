/**
 * The event log of a run. Each event has an id (1, 2, ...), a time, a node and a cause, which is
 * the event that was being handled when it occurred. Every event is hashed into the run's
 * fingerprint and passed to the subscribers of its kind.
 */

import { Fingerprint } from './fingerprint';
import type { Catalog, Kinded, KindId, Message } from './message';
import { DROP_REASONS, type DropReason } from './drop-reasons';
import type { Look } from './look';
import type { Transit } from './transit';

/** Events that the simulation kernel records. Protocol events are numbered from 32. */
export const KERNEL_EVENTS = {
  started: 1,
  crashed: 2,
  sent: 3,
  delivered: 4,
  /** A message was lost, at random or by an injected fault. */
  lost: 5,
  dropped: 6,
  timer: 7,
  /** A disk operation completed. */
  stored: 8,
  /** A request of a client or an operator reached a node. */
  command: 9,
  note: 10,
  paused: 11,
  resumed: 12,
  /** A node stopped gracefully. */
  stopped: 13,
  /** Fault injection changed the network, a clock or a disk. */
  changed: 14,
  /** A client or standalone coordinator started. */
  clientStarted: 17,
  clientCrashed: 18,
  /** A node began an action of its protocol. */
  acted: 19,
} as const;

/** Maps the event names in stored event logs and scenarios to the current names. */
export const RENAMED_EVENTS: Readonly<Record<string, EventName>> = {
  outsiderStarted: 'clientStarted',
};

const FIRST_PROTOCOL_EVENT = 32;
const LOOKED = FIRST_PROTOCOL_EVENT - 1;

export { DROP_REASONS, type DropReason };

/** How a node with `cluster.cpu` served a message. Times may be fractions of a tick. */
export interface Service {
  /** The time that the message waited at the node, including any pause. */
  readonly waitTicks: number;
  /** The CPU time that the message took. */
  readonly serviceTicks: number;
  /** The number of messages that were waiting when it was handled. */
  readonly queued: number;
}

/** The `data` of each kind of event. Higher layers add their kinds by declaration merging. */
export interface EventData extends Record<Exclude<LifecycleKind, 'crashed'> | Loss, undefined> {
  crashed: { readonly ending: 'exited' | 'unrecorded' } | undefined;

  /** Undefined if the message's content was not kept. */
  sent: Message | undefined;
  /** Undefined if the receiver has unlimited speed. */
  delivered: Service | undefined;
  /** The timer's name. */
  timer: string;
  /** The kind of disk operation; undefined in recordings. */
  stored: string | undefined;
  note: { readonly text: string };
  acted: { readonly name: string; readonly value: number };
  changed: { readonly step: string; readonly text: string } & FaultEffect;
  looked: Look;
}

/** What a fault step did to a node. A setting is absent if the step left it as it was. */
export interface FaultEffect {
  /** The kind of step, if it is one of these. `stop` is any step that sent SIGTERM. */
  readonly fault?: 'clock' | 'disk' | 'backup' | 'restore' | 'stop';
  /** How far the clock stepped; negative if it stepped back. */
  readonly stepTicks?: number;
  /** The clock's new drift, in parts per million. */
  readonly driftPpm?: number;
  /** The extra latency of each disk operation. */
  readonly slowTicks?: number;
  /** The extra latency of each fsync. */
  readonly slowSyncTicks?: number;
  /** The extra latency of each write to the `lsm` table. */
  readonly stallTicks?: number;
  /** The disk operations that fail from now on. */
  readonly fails?: readonly ('write' | 'sync' | 'read')[];
  /** Whether the disk is now full. */
  readonly full?: boolean;
  /** The file in which a bit was flipped. */
  readonly rot?: 'log' | 'snapshot' | 'table';
}

export type EventName = keyof EventData;
export type ByKind<E extends Kinded> = { [Each in E as Each['kind']]: Each };

type LifecycleKind =
  'started' | 'crashed' | 'stopped' | 'paused' | 'resumed' | `client${'Started' | 'Crashed'}`;
type Loss = 'lost' | 'dropped';

/** The named fields that each kind of kernel event has. */
interface KernelFields extends Record<Exclude<LifecycleKind, 'started'>, 'boot'> {
  started: 'boot' | 'storageId';
  sent: 'to' | 'bytes' | 'messageType' | 'transit';
  delivered: 'from' | 'messageType';
  lost: 'to' | 'messageType';
  dropped: 'to' | 'reason' | 'messageType';
  timer: 'argument';
  stored: 'token';
}

/** The form in which events of all kinds are hashed and stored. */
export class PackedEvent {
  id = 0;
  /** The simulator's clock, in ticks. */
  time = 0;
  /** The address of the node on which the event occurred, or 0 if there is none. */
  node = 0;
  kind = '';
  /** The id of the event that caused this one, or 0 if the scenario caused it. */
  cause = 0;
  a = 0;
  b = 0;
  c = 0;
  data: unknown;
  /** The declarations needed to format the event's message, if the event log has them. */
  messages: Catalog | undefined;

  /** Returns an event that may be retained. Spreading would lose the named fields. */
  copy(): this {
    return createView(this) as PackedEvent as this;
  }
}

/** Names the packed numbers. Getters keep one object shape for all kinds, and add no stores. */
class NamedEvent extends PackedEvent {
  /**
   * What becomes of a sent message. It is filled in after the event, and may be retained. Undefined
   * unless the run is a live simulation and a sink has `needsTransits`.
   */
  transit: Transit | undefined;

  get boot(): number {
    return this.a;
  }
  get storageId(): number {
    return this.b;
  }
  get to(): number {
    return this.a;
  }
  get from(): number {
    return this.a;
  }
  get bytes(): number {
    return this.b;
  }
  get reason(): DropReason {
    return DROP_REASONS[this.b]!;
  }
  /** The number of the message's kind in `messages`. */
  get messageType(): number {
    return this.c;
  }
  /** The number that was passed to `setTimer`. */
  get argument(): number {
    return this.a;
  }
  get token(): number {
    return this.a;
  }
}

interface EventOfKind<K extends EventName> extends PackedEvent {
  readonly kind: K;
  readonly data: EventData[K];
}

/**
 * An event as passed to a subscriber, discriminated by `kind`. The object is reused, so neither
 * change nor retain it; `data` is immutable and may be retained.
 */
export type EventView<K extends EventName = EventName> = K extends keyof KernelFields
  ? EventOfKind<K> & Pick<NamedEvent, KernelFields[K]>
  : EventOfKind<K>;

/** Restores an event from its stored form. */
export function createView(
  packed: Partial<PackedEvent> & Partial<Pick<NamedEvent, 'transit'>>,
): EventView {
  const view = new NamedEvent();
  view.id = packed.id ?? 0;
  view.time = packed.time ?? 0;
  view.node = packed.node ?? 0;
  view.kind = packed.kind ?? '';
  view.cause = packed.cause ?? 0;
  view.a = packed.a ?? 0;
  view.b = packed.b ?? 0;
  view.c = packed.c ?? 0;
  view.data = packed.data;
  view.messages = packed.messages;
  view.transit = packed.transit;
  return view as EventView;
}

export function withoutMessage(event: EventView): EventView {
  return event.kind === 'sent' ? Object.assign(event.copy(), { data: undefined }) : event;
}

/** The key that an event or its message refers to, if any. */
export function eventKey({ data }: EventView): string | undefined {
  return (data as { readonly key?: string } | undefined)?.key;
}

export function eventNamesOf(events: Catalog): EventName[] {
  return events.kinds().map(({ name }) => name as EventName);
}

/** Checks an event's kind and fields at compile time. `Host.record` accepts any, for plug-ins. */
export function recordEvent(
  host: { record(event: Kinded): void },
  event: EventData[Exclude<EventName, keyof typeof KERNEL_EVENTS | 'looked'>],
): void {
  host.record(event);
}

/** A subscriber to events of certain kinds, such as a check or a log writer. */
export interface EventSink<K extends EventName = EventName> {
  readonly kinds: readonly K[];
  on(event: EventView<K>): void;
  /** Asks a live simulation for the `transit` of each `sent` event. */
  readonly needsTransits?: boolean;
  /** Subscribes to `looked`, for a sink whose `kinds` may list only events of the run. */
  readonly keepsLooks?: boolean;
  /** Called when a node has handled an event. Only a live simulation calls it, not a history. */
  afterHandler?(event: number, node: number, reactor: { inspect(): unknown }): void;
}

/**
 * Returns one sink that passes each event to all of `sinks`, as a live run does. Sinks read each
 * other's state, so none may get ahead of the others.
 */
export function mergeSinks(sinks: readonly EventSink[]): EventSink {
  return {
    kinds: [...new Set(sinks.flatMap(({ kinds }) => kinds))],
    needsTransits: sinks.some(({ needsTransits }) => needsTransits),
    keepsLooks: sinks.some(({ keepsLooks }) => keepsLooks),
    on(event) {
      for (const sink of sinks) if (isSubscribed(sink, event.kind)) sink.on(event);
    },
  };
}

function isSubscribed({ kinds, keepsLooks }: EventSink, kind: EventName): boolean {
  return kinds.includes(kind) || (kind === 'looked' && keepsLooks === true);
}

/** The events to which a sink subscribes. Declare its `kinds` with `as const`. */
export type ViewFor<Sink extends Pick<EventSink, 'kinds'>> = EventView<Sink['kinds'][number]>;

export function hasKind<K extends EventName>(
  event: PackedEvent,
  kinds: readonly K[],
): event is EventView<K> {
  return kinds.includes(event.kind as K);
}

export class EventLog {
  readonly fingerprint = new Fingerprint();
  /** The timestamp for new events. The simulation advances it. */
  time = 0;
  /** The id of the event being handled, or 0 if there is none. */
  cause = 0;
  private lastId = 0;
  private readonly names: string[] = [];
  private readonly sinks: EventSink[][] = Array.from({ length: 256 }, () => []);
  private readonly view = new NamedEvent();
  private isDispatching = false;
  /** Events that sinks emitted. They wait, so that every sink sees whole events in ID order. */
  private readonly nested: { sinks: readonly EventSink[]; view: PackedEvent }[] = [];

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
    this.view.messages = messages;
    for (const [name, number] of Object.entries(KERNEL_EVENTS)) this.names[number] = name;
    this.names[LOOKED] = 'looked';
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

  /** Sets the `transit` of the next `sent` event. */
  attach(transit: Transit): void {
    this.view.transit = transit;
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
    if (sink.keepsLooks === true && !sink.kinds.includes('looked')) this.sinks[LOOKED]!.push(sink);
  }

  /** Passes a look to its subscribers, without making it an event of the run. */
  publish(look: Look): void {
    this.dispatch(this.sinks[LOOKED]!, this.lastId, LOOKED, 0, 0, 0, 0, look);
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
    const view = this.isDispatching ? this.view.copy() : this.view;
    view.id = id;
    view.time = this.time;
    view.node = node;
    view.kind = this.names[kind]!;
    view.cause = this.cause;
    view.a = a;
    view.b = b;
    view.c = c;
    view.data = data;
    if (this.isDispatching) {
      this.nested.push({ sinks, view });
      return;
    }
    this.isDispatching = true;
    try {
      for (const sink of sinks) sink.on(view as EventView);
      while (this.nested.length > 0) {
        const next = this.nested.shift()!;
        for (const sink of next.sinks) sink.on(next.view as EventView);
      }
    } finally {
      this.isDispatching = false;
    }
  }
}
