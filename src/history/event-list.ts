/** Presents a packed history as a read-only array. Test frameworks accept nothing less as a list. */

import type { EventKind, EventOf, SimulationEvent } from './event';
import { containsPattern } from './event-pattern';
import { EVENT_LEVELS, type EventFilter, type History, type PluginEventFilter } from './history';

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
 * The recorded events of a run, oldest first, as a read-only array. By default, **messages, timers
 * and commands are not recorded**. Select events with `where`, which rejects an unrecorded kind.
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
  /** @internal `isAbsent` says that the caller expects to find no such event. */
  readonly resolveKinds: (
    kinds: readonly unknown[],
    isAbsent?: boolean,
  ) => ReturnType<History['resolveKinds']>;
  /** @internal */
  readonly resolvePattern: History['resolvePattern'];
}

/** The longest list or selection whose events stay unpacked once they have been read. */
export const RETAINED_MAX = 20_000;

/** The array methods that select events, or that take a predicate. */
const QUERIES = [
  ...(['at', 'slice', 'filter', 'find', 'findLast'] as const),
  ...(['findIndex', 'findLastIndex', 'some', 'every'] as const),
];

/**
 * Returns an array that unpacks events as they are read, and grows with the history.
 * @param onQuery receives the kinds of event that each query names, and those that it finds
 */
export function eventListOf(
  history: History,
  onQuery?: (named: readonly unknown[], found: readonly unknown[]) => void,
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

  const query =
    (name: (typeof QUERIES)[number]) =>
    (...args: unknown[]): unknown => {
      // eslint-disable-next-line @typescript-eslint/unbound-method -- applied to `list`
      const found: unknown = Reflect.apply(Array.prototype[name], list, args);
      const named = kindsIn(args[0], name);
      const isEmpty = Array.isArray(found)
        ? found.length === 0
        : found === undefined || found === -1 || found === (name === 'every');
      onQuery?.(named, isEmpty ? [] : named);
      if (isEmpty) history.resolveKinds(named);
      if (Array.isArray(found) && found.length > 0) return internAll(found as SimulationEvent[]);
      if (!Array.isArray(found) && typeof found === 'object')
        return intern(found as SimulationEvent, 1);
      return found;
    };

  const members = {
    ...Object.fromEntries(QUERIES.map((name) => [name, query(name)])),
    where: (filter: EventFilter) => {
      const found = internAll(history.where(filter));
      const named = [filter.kind].flat();
      onQuery?.(
        named,
        named.filter((kind) => found.some((event) => event.kind === kind)),
      );
      return found;
    },
    kinds: history.kinds,
    replayInto: history.replayInto.bind(history),
    resolveKinds: (kinds: readonly unknown[], isAbsent = false) => {
      onQuery?.(kinds, isAbsent ? [] : kinds);
      return history.resolveKinds(kinds);
    },
    resolvePattern: history.resolvePattern.bind(history),
    // Node.js bypasses a proxy's traps when it prints. It only counts the events beyond its limit.
    [Symbol.for('nodejs.util.inspect.custom')]: (_: number, shown: { maxArrayLength?: number }) =>
      Object.assign(list.slice(0, shown.maxArrayLength ?? Infinity), { length: history.length }),
  };
  // `node:assert` and `console.dir` print the bare target, which would look like an empty list.
  const target = Object.assign([], { packed: 'use [...events] to print the events' });
  for (const key of Reflect.ownKeys(members))
    Object.defineProperty(target, key, { value: Reflect.get(members, key), configurable: true });

  const isIndex = (key: string | symbol) =>
    typeof key === 'string' && /^(0|[1-9]\d*)$/.test(key) && Number(key) < history.length;
  const get = (_: unknown, key: string | symbol): unknown => {
    if (key === 'length' || key === 'leftOut') return history[key];
    if (!isIndex(key)) return Reflect.get(target, key);
    return intern(history.at(Number(key))!, history.length);
  };
  const list = new Proxy(target, {
    get,
    has: (_, key) => isIndex(key) || key === 'leftOut' || key in target,
    ownKeys: () => [...Array.from({ length: history.length }, (_, i) => String(i)), 'length'],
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

/**
 * Returns the kinds that a predicate visibly looks for. Finding none of them proves nothing if they
 * were not recorded. Calling the predicate with made-up events could have side effects.
 */
function kindsIn(predicate: unknown, method: string): string[] {
  const source = String(predicate);
  const operator = method === 'every' ? '!==?' : '===?';
  const comparedWith = (operand: string) => {
    const comparison = new RegExp(String.raw`${operand}\s*${operator}\s*['"](\w+)`, 'g');
    return Array.from(source.matchAll(comparison), ([, kind]) => kind!);
  };
  const named = comparedWith(String.raw`\bkind`);
  const known = EVENT_LEVELS.messages.filter((kind) => named.includes(kind));
  if (known.length > 0) return known;
  // Other objects have kinds too, so a name is misspelled only if it is compared with the event's.
  if (/^\(\{[\w\s,]*\bkind\s*[,}]/.test(source)) return comparedWith(String.raw`(?<![\w.])kind`);
  const event = /^\(?(\w+)/.exec(source)?.[1];
  return event === undefined ? [] : comparedWith(String.raw`(?<![\w.])${event}\.kind`);
}

function rejectChange(): never {
  throw new TypeError('the events are read-only; change a copy, such as [...run.events]');
}
