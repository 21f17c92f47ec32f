/** The events of a run as columns of numbers, which a worker hands over without a copy. */

import type { EventView } from '../node/events';
import type { History } from '../history/history';
import type { Outcome, Reason } from '../node/store/store-messages';
import { classifyOutcome, OUTCOMES } from './outcomes';

/** An event has the same place in each column; its id is that place plus 1. */
export interface Columns {
  /** Its tick and, as the fraction, its turn among the events of that tick: rising. */
  readonly at: Float64Array<ArrayBuffer>;
  /** The address of its node; 0 for none. */
  readonly node: Int32Array<ArrayBuffer>;
  /** The number of its kind in `kinds`. */
  readonly kind: Uint8Array<ArrayBuffer>;
  /** The place of its cause; -1 for none. */
  readonly cause: Int32Array<ArrayBuffer>;
  /** The other end of a message, or the member that it is about; 0 for none. */
  readonly peer: Int32Array<ArrayBuffer>;
  /** Of a message the number of its type in `types`; of an operation that ended its outcome, from 1. */
  readonly word: Uint8Array<ArrayBuffer>;
  /**
   * Of a message that was sent the place of its arrival, loss or drop; of an operation that began that of its end;
   * -1 for none.
   */
  readonly end: Int32Array<ArrayBuffer>;
  /** The last of the ends in each `BLOCK` of events: most blocks have none that is still under way. */
  readonly lastEnds: Int32Array<ArrayBuffer>;
  /** The number of the key that it is about, or that what caused it is about, in `keys`; 0 for none. */
  readonly key: Int32Array<ArrayBuffer>;
  readonly kinds: readonly string[];
  /** In the order in which they came up, from 1. */
  readonly keys: readonly string[];
  readonly types: readonly string[];
  /** The addresses of all nodes and clients on which anything happened, rising. */
  readonly hosts: readonly number[];
}

const BLOCK = 1024;

/** What an event may say that the columns keep of it. */
interface Said {
  readonly key?: string;
  readonly member?: number;
  readonly client?: number;
  readonly request?: number;
  readonly outcome?: Outcome;
  readonly reason?: Reason;
}

const MESSAGES = ['sent', 'delivered', 'lost', 'dropped'];

export function columnsOf(history: History): Columns {
  const { length, kinds } = history;
  const numbers = () => new Int32Array(length);
  const [node, cause, peer, key] = [numbers(), numbers(), numbers(), numbers()];
  const end = numbers().fill(-1);
  const columns = {
    at: new Float64Array(length),
    kind: new Uint8Array(length),
    word: new Uint8Array(length),
    ...{ node, cause, peer, key, end, kinds },
  };
  const numberOf = new Map(kinds.map((kind, number) => [kind, number]));
  const types: (string | undefined)[] = [];
  /** Operations under way: where they began, by client and request. */
  const begun = new Map<string, number>();
  const keys = new Map([['', 0]]);
  const keyOf = ({ kind, data, cause: before }: EventView) => {
    const { key: own } = typeof data === 'object' ? (data as Said) : {};
    // What a timer does later is about other keys, too.
    if (own === undefined) return before === 0 || kind === 'timer' ? 0 : key[before - 1]!;
    if (!keys.has(own)) keys.set(own, keys.size);
    return keys.get(own)!;
  };
  let i = 0;
  const on = (event: EventView) => {
    columns.at[i] = event.time;
    node[i] = event.node;
    columns.kind[i] = numberOf.get(event.kind)!;
    cause[i] = event.cause - 1;
    key[i] = keyOf(event);
    if (MESSAGES.includes(event.kind)) {
      peer[i] = event.a;
      columns.word[i] = event.c;
      types[event.c] ??= event.messages!.nameOf(event.c);
      if (event.kind !== 'sent') end[event.cause - 1] = i;
    } else if (typeof event.data === 'object') {
      const said = event.data as Said;
      peer[i] = said.member ?? 0;
      const id = `${said.client} ${said.request}`;
      if (isOnce('asked', 'invoked', event.kind, said)) begun.set(id, i);
      else if (isOnce('answered', 'completed', event.kind, said)) {
        columns.word[i] = OUTCOMES.indexOf(classifyOutcome(said.outcome!, said.reason!)) + 1;
        end[begun.get(id) ?? i] = i;
        begun.delete(id);
      }
    }
    i++;
  };
  history.show({ kinds, on });
  spread(columns.at);
  const lastEnds = new Int32Array(Math.ceil(length / BLOCK)).map((_, block) => {
    return end.subarray(block * BLOCK, (block + 1) * BLOCK).reduce((a, b) => Math.max(a, b), -1);
  });
  const hosts = [...new Set(node)].filter((host) => host > 0).sort((a, b) => a - b);
  return {
    ...columns,
    lastEnds,
    hosts,
    keys: [...keys.keys()],
    types: Array.from(types, (type) => type ?? ''),
  };
}

/** An operation counts once: a client's as the client saw it, any other as its coordinator did. */
function isOnce(ofClient: string, ofNode: string, kind: string, { client = 0 }: Said): boolean {
  return kind === (client > 0 ? ofClient : ofNode);
}

/** Gives the events of each tick their turns within it. */
function spread(at: Float64Array): void {
  for (let first = 0; first < at.length;) {
    let next = first + 1;
    while (next < at.length && at[next] === at[first]) next++;
    const count = next - first;
    for (let turn = 1; turn < count; turn++) at[first + turn]! += turn / count;
    first = next;
  }
}

/** The place of the first event after a moment. */
export function placeAfter(at: Float64Array, moment: number): number {
  let [low, high] = [0, at.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (at[middle]! <= moment) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Where messages and operations began that are under way just before the event at a place. */
export function underWay({ end, lastEnds }: Columns, place: number): number[] {
  const found = [];
  for (let first = 0; first < place; first += BLOCK) {
    if (lastEnds[first / BLOCK]! < place) continue;
    const next = Math.min(place, first + BLOCK);
    for (let i = first; i < next; i++) if (end[i]! >= place) found.push(i);
  }
  return found;
}
