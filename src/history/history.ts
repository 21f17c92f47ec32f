/** Stores a run's events compactly in typed arrays, for iteration and queries. */

import { binarySearch } from '../common/binary-search';
import { InputError } from '../common/input-error';
import { nearestWord } from '../common/nearest-word';
import {
  type EventSink,
  type EventView,
  RENAMED_EVENTS,
  type EventName,
  createView,
  type PackedEvent,
  eventNamesOf,
} from '../host/base/events';
import {
  type EventField,
  type EventKind,
  type EventOf,
  toSimulationEvent,
  type SimulationEvent,
} from './event';
import {
  type AsymmetricMatcher,
  containsPattern,
  type Pattern,
  pluginEventPattern,
  resolvePattern,
  TimeWindow,
} from './event-pattern';
import { EventIndex } from './event-index';
import { omitUndefined } from '../common/omit-undefined';
import { APP_EVENT_KINDS } from '../scenario/model/app-events';
import type { Scenario } from '../scenario/model/scenario';
import { clusterNodeEvents } from '../node/cluster/catalogs';
import { pluginEventsOf } from '../scenario/model/cluster-plugins';
import { deepCopy } from '../common/deep-copy';

/**
 * Which events a history keeps. `outcomes` keeps node, membership and operation events. `protocol`
 * adds commands, timers and storage acknowledgments. `messages` adds every message.
 */
export type EventLevel = 'outcomes' | 'protocol' | 'messages';

/** A filter for {@link EventList.where}. An event must match every field that is set, and objects match if they have the given fields. */
export interface EventFilter<K extends EventKind = EventKind> extends Readonly<
  Partial<Record<EventField, unknown>>
> {
  /** The event kind or kinds to match. */
  readonly kind?: K | readonly K[];
  /** A time, or an inclusive window such as `{ from: '10s', to: '25s' }`. Numbers are ticks. */
  readonly time?: unknown;
  /** The node on which the event happened. */
  readonly node?: string | AsymmetricMatcher;
  /** The key that the event refers to. */
  readonly key?: string | AsymmetricMatcher;
  /** The node that the event is about, such as the one that was removed. */
  readonly member?: string | AsymmetricMatcher;
}

/** A filter for the events of one kind that a plug-in declares. Other keys match the event's fields. */
export interface PluginEventFilter extends Pick<EventFilter, 'node' | 'time'> {
  /** The kind that the plug-in gave the event, such as `elected`. */
  readonly event: string;
  readonly [field: string]: unknown;
}

const OUTCOMES: EventName[] = [
  ...(['started', 'crashed', 'stopped', 'paused', 'resumed', 'changed', 'note'] as const),
  ...(['clientStarted', 'clientCrashed', 'acted'] as const),
  // `diskFull` serves only the log of a real node.
  ...eventNamesOf(clusterNodeEvents).filter((kind) => kind !== 'diskFull' && kind !== 'tombstoned'),
  ...APP_EVENT_KINDS,
];
const PROTOCOL: EventName[] = [...OUTCOMES, 'command', 'timer', 'stored', 'tombstoned'];
/** The event kinds kept at each level. `messages` includes all kinds. */
export const EVENT_LEVELS: Readonly<Record<EventLevel, readonly EventName[]>> = {
  outcomes: OUTCOMES,
  protocol: PROTOCOL,
  messages: [...PROTOCOL, 'sent', 'delivered', 'lost', 'dropped'],
};

/** Maximum number of events kept. Later events are only counted. */
export const HISTORY_EVENTS_MAX = 10_000_000;

/** Array elements per event: one for the event's kind, and seven for its numeric fields. */
const NUMBERS_PER_EVENT = 8;
const CHUNK_EVENTS = 1024;

/** The recorded events of a run, oldest first. */
export class History implements EventSink {
  /**
   * The event kinds that this history records.
   * @internal
   */
  readonly kinds: readonly EventName[];
  /** @internal */
  readonly keepsLooks = true;
  /** The looks into a transparent store, by the number of events before them. */
  private readonly looks = new Map<number, EventView[]>();
  /** Maps each kind to its index in `kinds`. */
  private readonly kindIndexes: ReadonlyMap<string, number>;
  private discarded = 0;
  /** The numeric fields of all events, packed consecutively, CHUNK_EVENTS events per chunk. */
  private readonly chunks: Float64Array[] = [];
  private readonly payloads: unknown[] = [];
  /** The definitions of the message types, stored once because all events of a run share them. */
  private messages: EventView['messages'];
  /** The clocks of recorded nodes may disagree. */
  private isInTimeOrder = true;
  private readonly index = new EventIndex(
    (i) => this.kindAt(i),
    (i) => toSimulationEvent(this.view(i)),
  );

  /** @internal */
  constructor(
    level: EventLevel,
    private readonly keptMax = HISTORY_EVENTS_MAX,
    private readonly scenario?: Scenario,
  ) {
    if (!Object.hasOwn(EVENT_LEVELS, level)) {
      const allowed = Object.keys(EVENT_LEVELS).join(', ');
      throw new InputError(
        'events',
        `unknown level ${JSON.stringify(level)}; use one of ${allowed}`,
      );
    }
    this.kinds = EVENT_LEVELS[level];
    this.kindIndexes = new Map(this.kinds.map((kind, index) => [kind, index]));
  }

  /** The number of events kept. */
  get length(): number {
    return this.payloads.length;
  }

  /** The number of events discarded because the history had reached its limit of 10 million. */
  get leftOut(): number {
    return this.discarded;
  }

  /** @internal Records an event. The simulation calls this method. */
  on(event: EventView): void {
    const { id, time, node, kind, cause, a, b, c, data, messages } = event;
    this.messages = messages;
    const i = this.payloads.length;
    if (kind === 'looked') {
      if (i >= this.keptMax) return;
      this.looks.getOrInsert(i, []).push(event.copy());
      return;
    }
    if (i >= this.keptMax) {
      this.discarded++;
      return;
    }
    if (i > 0 && time < this.timeAt(i - 1)) this.isInTimeOrder = false;
    if (i % CHUNK_EVENTS === 0)
      this.chunks.push(new Float64Array(CHUNK_EVENTS * NUMBERS_PER_EVENT));
    const numbers = this.chunks.at(-1)!;
    const at = (i % CHUNK_EVENTS) * NUMBERS_PER_EVENT;
    numbers[at] = this.kindIndexes.get(kind)!;
    numbers[at + 1] = id;
    numbers[at + 2] = time;
    numbers[at + 3] = node;
    numbers[at + 4] = cause;
    numbers[at + 5] = a;
    numbers[at + 6] = b;
    numbers[at + 7] = c;
    this.payloads.push(data);
  }

  /**
   * Returns the event at a zero-based index.
   * @internal
   */
  at(index: number): SimulationEvent | undefined {
    if (!(index >= 0 && index < this.length)) return undefined;
    return detached(toSimulationEvent(this.view(index)));
  }

  /** Returns the events that match a filter, in order. */
  where<K extends EventKind = EventKind>(filter: EventFilter<K> | PluginEventFilter): EventOf<K>[] {
    // A JavaScript caller may pass a kind or a predicate instead.
    if (typeof filter !== 'object' || Array.isArray(filter))
      throw new InputError('events', "the filter must be an object, such as { kind: 'crashed' }");
    const given = omitUndefined(filter) as Pattern;
    const { kind, ...fields } = 'event' in given ? pluginEventPattern(given, this.scenario) : given;
    const kinds = kind === undefined ? this.kinds : this.resolveKinds([kind].flat());
    const pattern = kinds.length === 0 ? {} : this.resolvePattern(fields, kinds);
    const found: SimulationEvent[] = [];
    for (const i of this.candidates(kinds, pattern)) {
      const event = toSimulationEvent(this.view(i));
      if (containsPattern(event, pattern)) found.push(detached(event));
    }
    return found as EventOf<K>[];
  }

  /**
   * Returns, in order, events that include all matches of some resolved patterns, each of one kind.
   * @internal
   */
  candidatesFor(patterns: readonly Pattern[]): SimulationEvent[] {
    const positions = patterns.flatMap(({ kind, ...fields }) =>
      this.candidates([kind as string], fields),
    );
    return [...new Set(positions)].sort((a, b) => a - b).map((i) => this.at(i)!);
  }

  /**
   * Validates the fields of a pattern for events of the given kinds, and normalizes its node names.
   * @internal
   */
  resolvePattern(pattern: Pattern, kinds: readonly string[] = this.kinds): Pattern {
    return resolvePattern(pattern, { kinds, scenario: this.scenario, messages: this.messages });
  }

  /**
   * Validates the names of event kinds.
   * @throws InputError if a kind is unknown or is not recorded
   * @internal
   */
  resolveKinds(named: readonly unknown[]): EventName[] {
    const kinds = named.map(String) as EventName[];
    const missing = kinds.find((kind) => !this.kinds.includes(kind));
    if (missing === undefined) return kinds;
    if (this.scenario && pluginEventsOf(this.scenario.cluster).includes(missing))
      throw new InputError(
        'events',
        `select it with { kind: 'storeEvent', name: '${missing}' } or where({ event: '${missing}' })`,
      );
    const nearest =
      RENAMED_EVENTS[missing] ?? nearestWord(missing, [...this.kinds, ...EVENT_LEVELS.messages]);
    if (nearest !== undefined && nearest !== missing)
      throw new InputError(
        'events',
        `unknown kind ${JSON.stringify(missing)}, did you mean ${nearest}?`,
      );
    const fix =
      nearest === missing ? 'remove the option `events`' : `use one of ${this.kinds.join(', ')}`;
    throw new InputError('events', `${JSON.stringify(missing)} events are not recorded; ${fix}`);
  }

  /**
   * Passes the stored events to a listener, as if the listener had been attached to the run.
   * @param from index of the first event to replay
   * @param to index after the last event to replay
   * @internal
   */
  replayInto<T extends { readonly kinds: readonly string[]; on(event: PackedEvent): void }>(
    sink: T,
    from = 0,
    to = this.length,
  ): T {
    const hasLooks = this.looks.size > 0 && sink.kinds.includes('looked');
    for (let i = from; i < to; i++) {
      if (sink.kinds.includes(this.kindAt(i))) sink.on(this.view(i));
      if (hasLooks) for (const look of this.looks.get(i + 1) ?? []) sink.on(look);
    }
    return sink;
  }

  private candidates(kinds: readonly string[], pattern: Pattern): readonly number[] {
    const all = this.index.candidates(kinds, pattern, this.length);
    const { time } = pattern;
    if (!(time instanceof TimeWindow && this.isInTimeOrder)) return all;
    const from = binarySearch(0, all.length, (i) => this.timeAt(all[i]!) >= time.first);
    const to = binarySearch(from, all.length, (i) => this.timeAt(all[i]!) > time.last);
    return all.slice(from, to);
  }

  private timeAt(i: number): number {
    return this.chunkOf(i)[(i % CHUNK_EVENTS) * NUMBERS_PER_EVENT + 2]!;
  }

  private kindAt(i: number): EventName {
    return this.kinds[this.kindIndexAt(i)]!;
  }

  private kindIndexAt(i: number): number {
    return this.chunkOf(i)[(i % CHUNK_EVENTS) * NUMBERS_PER_EVENT]!;
  }

  private chunkOf(i: number): Float64Array {
    return this.chunks[Math.floor(i / CHUNK_EVENTS)]!;
  }

  private view(i: number): EventView {
    const numbers = this.chunkOf(i);
    const at = (i % CHUNK_EVENTS) * NUMBERS_PER_EVENT;
    return createView({
      id: numbers[at + 1]!,
      time: numbers[at + 2]!,
      node: numbers[at + 3]!,
      kind: this.kinds[numbers[at]!]!,
      cause: numbers[at + 4]!,
      a: numbers[at + 5]!,
      b: numbers[at + 6]!,
      c: numbers[at + 7]!,
      data: this.payloads[i],
      messages: this.messages,
    });
  }
}

/** Copies the objects inside a new event, which it shares with the history and with running nodes. */
function detached(event: SimulationEvent): SimulationEvent {
  const hasObjects = Object.values(event).some((field) => typeof field === 'object');
  return hasObjects ? deepCopy(event) : event;
}
