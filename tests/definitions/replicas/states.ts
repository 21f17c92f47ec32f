/** Reconstructs from a log which nodes were up, what they stored, and what had been acknowledged. */

import { covers, isSameVersion, NO_VERSION } from '../../../src/hash-table/data/record';
import { ObservedRing } from '../../../src/hash-table/ring/observed-ring';
import type { EventView } from '../../../src/host/base/events';
import type { Version } from '../../../src/host/stored-record';
import { ringPlan } from '../../../src/scenario/model/scenario';
import { eventsOf, type Log } from '../definition';

export interface Copy {
  readonly node: number;
  readonly key: string;
  readonly version: Version;
  /** The event that reported it. */
  readonly id: number;
}

export interface Write extends Omit<Copy, 'node'> {
  readonly isValue: boolean;
  readonly expiresAt: number;
  readonly isAcknowledged: boolean;
}

/** The cluster after an event. */
export interface State {
  readonly id: number;
  readonly time: number;
  readonly live: readonly number[];
  readonly copies: readonly Copy[];
  readonly purged: readonly Copy[];
  /** The writes that have been proposed or have ended. */
  readonly writes: readonly Write[];
  readonly replicasOf: (key: string, count?: number) => number[];
}

export function memoized<K extends object, V>(compute: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, V>();
  return (key) => known.get(key) ?? known.set(key, compute(key)).get(key)!;
}

interface OfRequest {
  readonly data: { readonly client: number; readonly request: number };
}

export function isSameRequest({ data: a }: OfRequest, { data: b }: OfRequest): boolean {
  return a.client === b.client && a.request === b.request;
}

export function isOkWrite({ data }: EventView<'served' | 'completed'>): boolean {
  return data.operation !== 'read' && data.outcome === 'ok';
}

/** The starts on another disk than before. */
export const startsOnNewDisk = memoized((log: Log) =>
  eventsOf(log, 'started').filter(({ node, storageId }, i, all) => {
    const before = all.slice(0, i).findLast((start) => start.node === node);
    return before !== undefined && before.storageId !== storageId;
  }),
);

function writesOf(log: Log): Write[] {
  const invocations = eventsOf(log, 'invoked');
  const proposals = eventsOf(log, 'proposed');
  function resultOf(key: string, ballot: Version): Omit<Write, 'id' | 'isAcknowledged'>[] {
    const round = proposals.find(
      ({ data }) => data.key === key && isSameVersion(data.ballot, ballot),
    );
    if (round === undefined) return [];
    if (round.data.changes === 0) return resultOf(key, round.data.base);
    const { after, expiresAt } = round.data.effects.at(-1)!;
    return [
      { key, version: ballot, isValue: after !== undefined, expiresAt: expiresAt || Infinity },
    ];
  }
  return eventsOf(log, 'completed', 'proposed', 'roundEnded').flatMap((event) => {
    const { kind, id, node, data } = event;
    if (kind !== 'completed') {
      const isAcknowledged = kind === 'roundEnded' && data.reason === '';
      return resultOf(data.key, data.ballot).map((write) => ({ ...write, id, isAcknowledged }));
    }
    const { key, version, operation } = data;
    if (operation === 'read') return [];
    const start = invocations.findLast(
      (each) => each.id < id && each.node === node && isSameRequest(each, event),
    );
    const ttlTicks = start?.data.options?.ttlTicks ?? 0;
    const expiresAt = ttlTicks === 0 ? Infinity : version.timestamp + ttlTicks;
    return {
      key,
      version,
      id,
      isValue: operation !== 'delete',
      expiresAt,
      isAcknowledged: isOkWrite(event),
    };
  });
}

export const statesOf = memoized((log: Log): State[] => {
  const { cluster } = log.scenario;
  const ring = new ObservedRing(ringPlan(cluster));
  const writes = writesOf(log);
  let live: number[] = [];
  let copies: Copy[] = [];
  let purged: Copy[] = [];
  const events = eventsOf(
    log,
    ...(['started', 'crashed', 'stopped', 'ringChanged', 'recovered', 'rebuilt'] as const),
    ...([
      'served',
      'copied',
      'recalled',
      'handedOff',
      'purged',
      'completed',
      'roundEnded',
    ] as const),
  );
  return events.map((event) => {
    const { kind, id, time, node, data } = event;
    const without = (key: string) =>
      copies.filter((copy) => copy.node !== node || copy.key !== key);
    if (kind === 'started') live = [...live, node];
    if (kind === 'crashed' || kind === 'stopped') live = live.filter((each) => each !== node);
    if (kind === 'recovered' || (kind === 'started' && startsOnNewDisk(log).includes(event)))
      copies = copies.filter((copy) => copy.node !== node);
    if (kind === 'copied' || kind === 'recalled' || (kind === 'served' && isOkWrite(event)))
      copies = [...without(data.key), { ...data, node, id }];
    if (kind === 'handedOff' || kind === 'purged') copies = without(data.key);
    if (kind === 'purged') purged = [...purged, { ...data, node, id }];
    if (kind === 'ringChanged') ring.onRingChanged(data);
    ring.onUp(live);
    const { current } = ring;
    const replicasOf = (key: string, count = cluster.store!.replicas) =>
      current.preferenceList(key, count).map(({ address }) => address);
    return {
      id,
      time,
      live,
      copies,
      purged,
      replicasOf,
      writes: writes.filter((write) => write.id <= id),
    };
  });
});

/** The states at the ends of the ticks in which something changed. */
export const tickStatesOf = memoized((log: Log) =>
  statesOf(log).filter(({ time }, i, all) => all[i + 1]?.time !== time),
);

export function stateBefore(log: Log, event: { readonly id: number }): State {
  return statesOf(log).findLast(({ id }) => id < event.id)!;
}

export function versionOn({ copies }: State, node: number, key: string): Version {
  return copies.find((copy) => copy.node === node && copy.key === key)?.version ?? NO_VERSION;
}

export function holds(state: State, node: number, { key, version }: Copy | Write): boolean {
  return covers(versionOn(state, node, key), version);
}

export function liveReplicas(state: State, key: string): number[] {
  return state.replicasOf(key).filter((node) => state.live.includes(node));
}

export function supersedes(a: Copy | Write, b: Copy | Write): boolean {
  return a.key === b.key && covers(a.version, b.version);
}

export function isPurged({ purged }: State, write: Copy | Write): boolean {
  return purged.some((tombstone) => supersedes(tombstone, write));
}

/** The acknowledged writes that no other has replaced. A key has several only with vector clocks. */
export const latestWrites = memoized(({ writes }: State) =>
  writes
    .filter(({ isAcknowledged }) => isAcknowledged)
    .reduce<Write[]>(
      (latest, write) =>
        latest.some((each) => supersedes(each, write))
          ? latest
          : [...latest.filter((each) => !supersedes(write, each)), write],
      [],
    ),
);

/** The latest writes that left a value. With vector clocks, earlier values can remain as siblings. */
export const latestValues = memoized((state: State): Write[] => {
  const isEmpty = ({ isValue, version }: Write) =>
    !isValue && version.vector?.some(({ hasSibling }) => hasSibling) !== true;
  const acknowledged = state.writes.filter(
    (write) => write.isAcknowledged && !isPurged(state, write),
  );
  const deletes = acknowledged.filter(isEmpty);
  const values = acknowledged.filter(
    (write) => write.isValue && !deletes.some((each) => supersedes(each, write)),
  );
  return latestWrites(state).flatMap((write) => {
    if (isEmpty(write) || isPurged(state, write)) return [];
    if (write.version.vector === undefined) return write;
    const ends = values.filter(({ key }) => key === write.key).map(({ expiresAt }) => expiresAt);
    return ends.length === 0 ? [] : { ...write, expiresAt: Math.max(...ends) };
  });
});
