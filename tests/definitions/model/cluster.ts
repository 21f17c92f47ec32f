/** The state of the cluster after each event: its live nodes, their views, rings and records. */

import { binarySearch } from '../../../src/common/binary-search';
import { covers, NO_VERSION } from '../../../src/hash-table/data/record';
import { ObservedRing } from '../../../src/hash-table/ring/observed-ring';
import { newOwner, type TokenRing } from '../../../src/hash-table/ring/placement/token-ring';
import type { EventView } from '../../../src/host/base/events';
import type { Version } from '../../../src/host/stored-record';
import { ringPlan, startingNodes } from '../../../src/scenario/model/scenario';
import { eventsOf, type Log, memoized } from '../definition';

export type Opinion = 'alive' | 'suspected' | 'removed';

export interface State {
  /** The event that led to this state. */
  readonly id: number;
  readonly time: number;
  readonly live: readonly number[];
  /** What each live node thinks of each member that it has heard of since its start. */
  readonly opinions: readonly { node: number; member: number; is: Opinion }[];
  /** The newest ring that any node has adopted or, under `ring: auto`, that of the live nodes. */
  readonly ring: TokenRing;
  /** The ring after the change that is in progress, if any. */
  readonly next?: TokenRing | undefined;
  /** What the nodes store, even while they are down. */
  readonly copies: readonly { node: number; key: string; version: Version }[];
}

/** The starts of nodes that have lost their previous disk. */
export const wipesOf = memoized((log: Log) =>
  eventsOf(log, 'started').filter(({ node, id, storageId }, _, all) => {
    const previous = all.findLast((each) => each.node === node && each.id < id);
    return previous !== undefined && previous.storageId !== storageId;
  }),
);

function changeBy(log: Log, state: State, event: EventView): Partial<State> | undefined {
  const { node } = event;
  const isOther = (each: { node: number }) => each.node !== node;
  const thinks = (is: Opinion, ...members: number[]) => ({
    opinions: state.opinions
      .filter((each) => isOther(each) || !members.includes(each.member))
      .concat(members.map((member) => ({ node, member, is }))),
  });
  const stores = (key: string, version = NO_VERSION) => ({
    copies: state.copies
      .filter((each) => isOther(each) || each.key !== key)
      .concat(covers(NO_VERSION, version) ? [] : { node, key, version }),
  });
  switch (event.kind) {
    case 'started':
      return {
        live: [...state.live, node],
        ...(wipesOf(log).includes(event) && { copies: state.copies.filter(isOther) }),
      };
    case 'crashed':
    case 'stopped':
      return {
        live: state.live.filter((each) => each !== node),
        opinions: state.opinions.filter(isOther),
      };
    case 'knewAll':
      return thinks('alive', ...startingNodes(log.scenario.cluster));
    case 'joined':
    case 'returned':
    case 'aliveAgain':
      return thinks('alive', event.data.member);
    case 'suspected':
      return thinks('suspected', event.data.member);
    case 'removed':
    case 'left':
      return thinks('removed', event.data.member);
    case 'served':
    case 'copied':
    case 'recalled':
      return stores(event.data.key, event.data.version);
    case 'handedOff':
    case 'purged':
      return stores(event.data.key);
    case 'recovered':
      return { copies: state.copies.filter(isOther) };
    case 'rebuilt':
    case 'ringChanged':
      return {};
    default:
      return undefined;
  }
}

function ringAfter(
  ring: TokenRing,
  { moving: [node], replacing }: EventView<'ringChanged'>['data'],
) {
  if (node === undefined) return undefined;
  if (ring.ownerOf(node) !== undefined) return ring.withChanges({ left: [node] });
  const left = replacing.filter((each) => each.node === node).map(({ of }) => of);
  const owner = newOwner(node, 0, ring.space.zoneOf(node));
  return ring.withChanges({ left, joined: [{ ...owner, place: left[0] ?? node }] });
}

export const statesOf = memoized((log: Log): State[] => {
  const ring = new ObservedRing(ringPlan(log.scenario.cluster));
  const states: State[] = [
    { id: 0, time: -1, live: [], opinions: [], ring: ring.current, copies: [] },
  ];
  let next: TokenRing | undefined;
  for (const event of log.events) {
    const change = changeBy(log, states.at(-1)!, event);
    if (change === undefined) continue;
    if (change.live !== undefined) ring.onUp(change.live);
    if (event.kind === 'ringChanged' && ring.onRingChanged(event.data))
      next = ringAfter(ring.current, event.data);
    states.push({
      ...states.at(-1)!,
      ...change,
      id: event.id,
      time: event.time,
      ring: ring.current,
      next,
    });
  }
  return states;
});

function lastStateBefore(log: Log, isLater: (state: State) => boolean): State {
  const states = statesOf(log);
  return states[binarySearch(0, states.length, (i) => isLater(states[i]!)) - 1]!;
}

export function stateBefore(log: Log, event: { readonly id: number }): State {
  return lastStateBefore(log, ({ id }) => id >= event.id);
}

/** Returns the state at the end of a tick. */
export function stateAt(log: Log, tick: number): State {
  return lastStateBefore(log, ({ time }) => time > tick);
}

export function opinionOf(state: State, node: number, member: number): Opinion | undefined {
  return state.opinions.find((each) => each.node === node && each.member === member)?.is;
}

export function isInView(state: State, node: number, member: number): boolean {
  return (opinionOf(state, node, member) ?? 'removed') !== 'removed';
}

/** Returns the replicas of a key, or of a position on the ring. */
export function replicasOf({ scenario }: Log, ring: TokenRing, key: string | number): number[] {
  const position = typeof key === 'string' ? ring.positionOf(key) : key;
  return ring
    .preferenceListAt(position, scenario.cluster.store!.replicas)
    .map(({ address }) => address);
}

/** Returns a position in each token range. */
export function positionsOf(...rings: TokenRing[]): number[] {
  return rings.flatMap(({ owners, space }) =>
    owners.flatMap(({ address, place = address }) => [...space.tokensOf(place)]),
  );
}

export function versionOn(state: State, node: number, key: string): Version | undefined {
  return state.copies.find((each) => each.node === node && each.key === key)?.version;
}

/** A node with a newer version counts as holding a write. */
export function holds(
  state: State,
  node: number,
  write: { key: string; version: Version },
): boolean {
  return covers(versionOn(state, node, write.key) ?? NO_VERSION, write.version);
}

/** One execution of a node. It has no `end` if the node is still live. */
export interface Boot {
  readonly node: number;
  readonly start: EventView;
  readonly end: EventView | undefined;
}

export const bootsOf = memoized((log: Log): Boot[] =>
  eventsOf(log, 'started').map((start) => ({
    node: start.node,
    start,
    end: nextOn(log, start, 'crashed', 'stopped'),
  })),
);

export function isDuring({ start, end }: Boot, { id }: { readonly id: number }): boolean {
  return start.id <= id && id < (end?.id ?? Infinity);
}

/** Returns the next event of one of these kinds on the node of `event`. */
export function nextOn(
  log: Log,
  event: { id: number; node: number },
  ...kinds: EventView['kind'][]
): EventView | undefined {
  return eventsOf(log, ...kinds).find(({ id, node }) => id > event.id && node === event.node);
}

export const pausesOf = memoized((log: Log) =>
  eventsOf(log, 'paused').map((pause) => ({
    node: pause.node,
    from: pause.time,
    to: nextOn(log, pause, 'resumed', 'crashed', 'stopped')?.time ?? Infinity,
  })),
);
