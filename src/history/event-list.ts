/** Presents a packed history as a read-only array. Test frameworks accept nothing less as a list. */

import { InputError } from '../common/input-error';
import type { EventView } from '../host/base/events';
import type { CompleteHistory } from './complete-history';
import type { EventKind, EventOf, SimulationEvent } from './event';
import { containsPattern, type Pattern } from './event-pattern';
import type { EventFilter, History, PluginEventFilter } from './history';

/** Has one member for each kind, without which TypeScript cannot infer a type guard. */
type SingleKindEvent = { [K in EventKind]: EventOf<K> }[EventKind];
type Rest = [index: number, all: readonly SimulationEvent[]];

/** The signatures of `filter` and `find`. */
interface Selector<Count extends 'all' | 'one'> {
  <S extends SingleKindEvent>(
    guard: (event: SingleKindEvent, ...rest: Rest) => event is S,
  ): { all: S[]; one: S | undefined }[Count];
  <S extends SimulationEvent>(
    guard: (event: SimulationEvent, ...rest: Rest) => event is S,
  ): { all: S[]; one: S | undefined }[Count];
  (
    predicate: (event: SingleKindEvent, ...rest: Rest) => unknown,
  ): { all: SimulationEvent[]; one: SimulationEvent | undefined }[Count];
}

/**
 * The recorded events of a run, oldest first, as a read-only array. If the run is too large to keep
 * them all, reading the array throws, but `where` can still select kinds of the level `outcomes`.
 */
export interface EventList extends ReadonlyArray<SimulationEvent> {
  /** The number of events discarded because the list had reached its limit of 10 million. */
  readonly leftOut: number;
  /**
   * Returns the events that match a filter, in order. `{}` matches all events.
   * @throws InputError if the filter names a kind that is not recorded, a field that no such event
   * has, or a node that the run does not have
   */
  where<K extends EventKind = EventKind>(filter: EventFilter<K>): EventOf<K>[];
  /**
   * Returns a plug-in's events of one kind, as in `{ event: 'elected', term: 2 }`.
   * @throws InputError if the event is not declared, or its declaration rules out a field or value
   */
  where(filter: PluginEventFilter): EventOf<'storeEvent'>[];
  readonly filter: Selector<'all'>;
  readonly find: Selector<'one'>;
  readonly findLast: Selector<'one'>;
  /** @internal */
  readonly kinds: History['kinds'];
  /** @internal */
  readonly replayInto: History['replayInto'];
  /** @internal Is no query of the test. Each pattern must name one kind. */
  readonly candidatesFor: History['candidatesFor'];
  /** @internal `isAbsent` says that the caller expects to find no such event. */
  readonly resolveKinds: (
    kinds: readonly unknown[],
    isAbsent?: boolean,
  ) => ReturnType<History['resolveKinds']>;
  /** @internal */
  readonly resolvePattern: History['resolvePattern'];
}

/** The longest list or selection whose events stay unpacked once they have been read. */
export const RETAINED_MAX = 100_000;

/** The array methods that take a predicate. */
const QUERIES = [
  'filter',
  'find',
  'findLast',
  'findIndex',
  'findLastIndex',
  'some',
  'every',
] as const;
/** Other methods that the condition of a wait may call in every tick, for which a proxy is too slow. */
const TRAVERSALS = [
  'map',
  'flatMap',
  'forEach',
  'reduce',
  'indexOf',
  'includes',
  Symbol.iterator,
] as const;

type Predicate = (event: SimulationEvent, ...rest: Rest) => unknown;

/**
 * Returns an array that unpacks events as they are read, and grows with the history.
 * @param onQuery receives the kinds of event that each query names, and those that it finds
 * @param finalLook returns a look that ends each whole replay, but is not part of the history
 */
export function eventListOf(
  source: History | CompleteHistory,
  onQuery?: (named: readonly unknown[], found: readonly unknown[]) => void,
  finalLook?: (history: History) => EventView | undefined,
): EventList {
  // `indexOf` and `toContain` compare by identity, so a second read must return the same object.
  const retained = new Map<number, SimulationEvent>();
  const intern = (event: SimulationEvent, selected: number): SimulationEvent => {
    const known = retained.get(event.id);
    // The caller may have modified the object.
    if (known && containsPattern(known, event) && containsPattern(event, known)) return known;
    if (selected <= RETAINED_MAX) retained.set(event.id, event);
    return event;
  };
  const internAll = (events: SimulationEvent[]) =>
    events.map((event) => intern(event, events.length));

  const having = (kinds?: readonly unknown[]) =>
    'having' in source ? source.having(kinds) : source;
  const whole = (): History => {
    const history = having();
    if (history.leftOut === 0) return history;
    const fix = 'record fewer kinds or shorten the run';
    throw new InputError('events', `the log is missing ${history.leftOut} events; ${fix}`);
  };
  const unpacked: SimulationEvent[] = [];
  const call = (name: keyof SimulationEvent[], args: unknown[]): unknown => {
    const history = whole();
    const isShort = history.length <= RETAINED_MAX;
    while (isShort && unpacked.length < history.length)
      unpacked.push(intern(history.at(unpacked.length)!, history.length));
    const method = Reflect.get(Array.prototype, name) as () => unknown;
    return Reflect.apply(method, isShort ? unpacked : list, args);
  };
  const retain = (found: unknown): unknown => {
    if (Array.isArray(found)) return internAll(found as SimulationEvent[]);
    return typeof found === 'object' ? intern(found as SimulationEvent, 1) : found;
  };
  const query = (name: (typeof QUERIES)[number]) => (predicate: Predicate, self?: unknown) => {
    const selected = new Set<string>();
    const noting: Predicate = (event, index) => {
      const answer = Boolean(predicate.call(self, event, index, list));
      if (answer !== (name === 'every')) selected.add(event.kind);
      return answer;
    };
    const found = retain(call(name, [noting]));
    // A selection of several kinds, such as all events of a node, is about none of them.
    const kinds = selected.size === 1 ? [...selected] : [];
    onQuery?.(kinds, kinds);
    return found;
  };

  const members = {
    ...Object.fromEntries(QUERIES.map((name) => [name, query(name)])),
    ...Object.fromEntries(
      TRAVERSALS.map((name) => [name, (...args: unknown[]) => call(name, args)]),
    ),
    at: (index: number) => retain(Array.prototype.at.call(list, index)),
    slice: (from?: number, to?: number) => retain(Array.prototype.slice.call(list, from, to)),
    where: (filter: EventFilter) => {
      const { kind, event } = Object(filter) as EventFilter & { event?: unknown };
      const named = [event === undefined ? kind : 'storeEvent'].flat();
      const found = internAll((named[0] === undefined ? whole() : having(named)).where(filter));
      onQuery?.(
        named,
        named.filter((each) => found.some((one) => one.kind === each)),
      );
      return found;
    },
    candidatesFor: (patterns: readonly Pattern[]) =>
      having(patterns.map(({ kind }) => kind)).candidatesFor(patterns),
    replayInto: ((sink, from, to) => {
      const history = having(sink.kinds);
      history.replayInto(sink, from, to);
      const look = to === undefined && sink.kinds.includes('looked') && finalLook?.(history);
      if (look) sink.on(look);
      return sink;
    }) satisfies History['replayInto'],
    resolveKinds: (kinds: readonly unknown[], isAbsent = false) => {
      onQuery?.(kinds, isAbsent ? [] : kinds);
      return having(kinds).resolveKinds(kinds);
    },
    resolvePattern: ((pattern, kinds) =>
      having(kinds).resolvePattern(pattern, kinds)) satisfies History['resolvePattern'],
    // Node.js bypasses a proxy's traps when it prints. It only counts the events beyond its limit.
    [Symbol.for('nodejs.util.inspect.custom')]: (_: number, shown: { maxArrayLength?: number }) => {
      const history = having(source.kinds);
      const length = Math.min(history.length, shown.maxArrayLength ?? Infinity);
      const first = Array.from({ length }, (_, i) => history.at(i));
      return Object.assign(first, { length: history.length });
    },
  };
  // `node:assert` and `console.dir` print the bare target, which would look like an empty list.
  const target = Object.assign([], { packed: 'use [...events] to print the events' });
  for (const key of Reflect.ownKeys(members))
    Object.defineProperty(target, key, { value: Reflect.get(members, key), configurable: true });

  const isIndex = (key: string | symbol) =>
    typeof key === 'string' && /^(0|[1-9]\d*)$/.test(key) && Number(key) < whole().length;
  const get = (_: unknown, key: string | symbol): unknown => {
    if (key === 'length') return whole().length;
    if (key === 'kinds' || key === 'leftOut') return source[key];
    if (!isIndex(key)) return Reflect.get(target, key);
    return intern(whole().at(Number(key))!, whole().length);
  };
  const list = new Proxy(target, {
    get,
    has: (_, key) => isIndex(key) || key === 'leftOut' || key in target,
    ownKeys: () => [...Array.from({ length: whole().length }, (_, i) => String(i)), 'length'],
    getOwnPropertyDescriptor: (_, key) => {
      const isEvent = isIndex(key);
      if (!isEvent && key !== 'length') return undefined;
      return { value: get(_, key), writable: true, enumerable: isEvent, configurable: isEvent };
    },
    set: rejectChange,
    defineProperty: rejectChange,
    deleteProperty: rejectChange,
    preventExtensions: rejectChange,
  }) as unknown as EventList;
  return list;
}

function rejectChange(): never {
  throw new TypeError('the events are read-only; change a copy, such as [...run.events]');
}
