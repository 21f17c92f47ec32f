/**
 * Stores a run's events in typed arrays, which a worker can transfer to the page without copying.
 */

import { COORDINATOR } from '../../scenario/sections/clients';
import { type EventView, type EventName, hasKind, eventKey } from '../../host/base/events';
import { isSegment, messageName } from '../../host/base/segment';
import type { History } from '../../history/history';
import { classifyOutcome, OUTCOMES } from './outcomes';
import { endEventKind, startEventKind } from '../../history/operation-span';
import { binarySearch } from '../../common/binary-search';
import type { RingChangedEvent } from '../../hash-table/ring/consensus/ring-events';
import { isPreload } from '../../hash-table/messages/request-numbers';

/**
 * A run's events in columnar form. An event has the same index in every array, and its id is that
 * index plus 1.
 */
export interface EventColumns {
  /**
   * The time of each event: its tick, plus a fraction that orders events within the tick. Times are
   * strictly increasing.
   */
  readonly at: Float64Array<ArrayBuffer>;
  /** Address of the event's node or client, or 0 if it has none. */
  readonly node: Int32Array<ArrayBuffer>;
  /** The kind of each event, as an index into `kinds`. */
  readonly kind: Uint8Array<ArrayBuffer>;
  /** Index of the event that caused this one, or -1. */
  readonly cause: Int32Array<ArrayBuffer>;
  /**
   * For a message event, the address at the other end of the message. For a membership event, the
   * address of the affected member. Otherwise 0.
   */
  readonly peer: Int32Array<ArrayBuffer>;
  /**
   * For a message event, the message type as an index into `types`. For the end of an operation,
   * its outcome as an index into `OUTCOMES`, plus 1. The start of an operation that never ends has
   * the outcome `unknown`. For a custom store's event, an index into `storeEvents`, plus 1.
   * Otherwise 0.
   */
  readonly subtype: Uint8Array<ArrayBuffer>;
  /**
   * For a sent message, the index of the event that delivers, loses or drops it. For the start of
   * an operation, the index of the event that ends it. Otherwise -1.
   */
  readonly end: Int32Array<ArrayBuffer>;
  /**
   * The largest `end` value in each block of `BLOCK` events. `findInFlight` uses it to skip blocks
   * whose messages and operations have all ended.
   */
  readonly lastEnds: Int32Array<ArrayBuffer>;
  /**
   * The store key that each event concerns, as an index into `keys`. An event without a key
   * inherits the key of its cause; 0 means none.
   */
  readonly key: Int32Array<ArrayBuffer>;
  readonly kinds: readonly EventName[];
  /** The store keys that events refer to, in order of first appearance. Index 0 is unused. */
  readonly keys: readonly string[];
  readonly types: readonly string[];
  /** The name of each TCP segment, such as `POST /vote`, by the index of its `sent` event. */
  readonly segmentNames: ReadonlyMap<number, string>;
  /** The ring to which each `ringChanged` event switches, by the event's index. */
  readonly ringChanges: ReadonlyMap<number, RingChangedEvent>;
  /** The names of a custom store's events, in order of first appearance. */
  readonly storeEvents: readonly string[];
  /** Addresses of all nodes and clients that have events, in ascending order. */
  readonly hosts: readonly number[];
}

const BLOCK = 1024;

const MESSAGES = ['sent', 'delivered', 'lost', 'dropped'] as const;
const OPERATIONS = ['asked', 'invoked', 'answered', 'completed'] as const;

export function buildColumns(
  history: Pick<History, 'kinds' | 'length' | 'replayInto'>,
): EventColumns {
  const { length, kinds } = history;
  const numbers = () => new Int32Array(length);
  const node = numbers();
  const cause = numbers();
  const peer = numbers();
  const key = numbers();
  const end = numbers().fill(-1);
  const columns = {
    at: new Float64Array(length),
    kind: new Uint8Array(length),
    subtype: new Uint8Array(length),
    node,
    cause,
    peer,
    key,
    end,
    kinds,
  };
  const numberOf = new Map(kinds.map((kind, number) => [kind, number]));
  const types: (string | undefined)[] = [];
  const segmentNames = new Map<number, string>();
  const ringChanges = new Map<number, RingChangedEvent>();
  const storeEvents: string[] = [];
  /** The index of the event that started each in-flight operation, by client and request number. */
  const begun = new Map<string, number>();
  const keys = new Map([['', 0]]);
  const keyOf = (event: EventView) => {
    const { kind, cause: before } = event;
    const own = eventKey(event);
    // An event without a key inherits the key of its cause. Timer events do not, because a timer
    // may work on any key.
    if (own === undefined) return before === 0 || kind === 'timer' ? 0 : key[before - 1]!;
    return keys.getOrInsert(own, keys.size);
  };
  let i = 0;
  const on = (event: EventView) => {
    columns.at[i] = event.time;
    node[i] = event.node;
    columns.kind[i] = numberOf.get(event.kind)!;
    cause[i] = event.cause - 1;
    key[i] = keyOf(event);
    if (hasKind(event, MESSAGES)) {
      peer[i] = event.kind === 'delivered' ? event.from : event.to;
      columns.subtype[i] = event.messageType;
      types[event.messageType] ??= event.messages!.nameOf(event.messageType);
      if (event.kind !== 'sent') end[event.cause - 1] = i;
      else if (event.data && isSegment(event.data)) segmentNames.set(i, messageName(event.data));
    } else if (event.kind === 'ringChanged') ringChanges.set(i, event.data);
    else if (event.kind === 'storeEvent') {
      const { name } = event.data;
      columns.subtype[i] = storeEvents.indexOf(name) + 1 || storeEvents.push(name);
    } else if (hasKind(event, OPERATIONS) && !isPreload(event.data)) {
      const { kind, data } = event;
      const id = `${data.client} ${data.request}`;
      if (kind === startEventKind(data)) begun.set(id, i);
      else if (kind === endEventKind(data)) {
        columns.subtype[i] =
          OUTCOMES.indexOf(classifyOutcome(data.outcome, data.reason, data.operation === 'read')) +
          1;
        end[begun.get(id) ?? i] = i;
        begun.delete(id);
      }
    } else if (typeof event.data === 'object' && 'member' in event.data)
      peer[i] = event.data.member;
    i++;
  };
  history.replayInto({ kinds, on });
  for (const start of begun.values()) columns.subtype[start] = OUTCOMES.indexOf('unknown') + 1;
  spreadWithinTicks(columns.at);
  const lastEnds = new Int32Array(Math.ceil(length / BLOCK)).map((_, block) => {
    return end.subarray(block * BLOCK, (block + 1) * BLOCK).reduce((a, b) => Math.max(a, b), -1);
  });
  // c0 starts and preloads keys even in a run in which it serves no operation.
  const isUsed = node.some((host, event) => host === COORDINATOR && columns.subtype[event] !== 0);
  const hosts = [...new Set(node)]
    .filter((host) => host > 0 && (isUsed || host !== COORDINATOR))
    .sort((a, b) => a - b);
  return {
    ...columns,
    lastEnds,
    hosts,
    segmentNames,
    ringChanges,
    storeEvents,
    keys: [...keys.keys()],
    types: Array.from(types, (type) => type ?? ''),
  };
}

/** Spreads the events of each tick evenly over that tick, so that every event has a unique time. */
function spreadWithinTicks(at: Float64Array): void {
  for (let first = 0; first < at.length;) {
    let next = first + 1;
    while (next < at.length && at[next] === at[first]) next++;
    const count = next - first;
    for (let turn = 1; turn < count; turn++) at[first + turn]! += turn / count;
    first = next;
  }
}

/** Returns the index of the first event after the given time. */
export function indexAfter(at: Float64Array, moment: number): number {
  return binarySearch(0, at.length, (i) => at[i]! > moment);
}

/**
 * Finds the messages and operations that are in flight just before the event at `index`, and
 * returns the indexes of the events that started them.
 */
export function findInFlight({ end, lastEnds }: EventColumns, index: number): number[] {
  const found = [];
  for (let first = 0; first < index; first += BLOCK) {
    if (lastEnds[first / BLOCK]! < index) continue;
    const next = Math.min(index, first + BLOCK);
    for (let i = first; i < next; i++) if (end[i]! >= index) found.push(i);
  }
  return found;
}
