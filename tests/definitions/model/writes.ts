/** The writes that coordinators have acknowledged, with their versions. */

import { covers, isSameVersion } from '../../../src/hash-table/data/record';
import type { Version } from '../../../src/host/stored-record';
import { eventsOf, type Log, memoized } from '../definition';
import { isSameRequest } from './operations';

interface Versioned {
  readonly key: string;
  readonly version: Version;
}

export interface Write extends Versioned {
  /** The event of the acknowledgment. */
  readonly id: number;
  readonly time: number;
  /** The tick from which the write leaves no value: 0 for a delete, and Infinity without a TTL. */
  readonly goneAt: number;
}

export const acknowledgedOf = memoized((log: Log): Write[] => {
  const proposalOf = (key: string, version: Version) =>
    eventsOf(log, 'proposed').find(
      ({ data }) => data.key === key && isSameVersion(data.ballot, version),
    )?.data;
  /** A round without changes keeps the record of an earlier write. */
  const originOf = (key: string, version: Version): Version => {
    const proposal = proposalOf(key, version);
    return proposal?.changes === 0 ? originOf(key, proposal.base) : version;
  };
  const writes = eventsOf(log, 'completed', 'roundEnded').flatMap(({ id, time, data }) => {
    const { key } = data;
    if (data.kind === 'roundEnded') {
      const version = originOf(key, data.ballot);
      const effect = proposalOf(key, version)?.effects.findLast(({ isApplied }) => isApplied);
      if (data.reason !== '' || effect === undefined) return [];
      return {
        id,
        time,
        key,
        version,
        goneAt: effect.after === undefined ? 0 : effect.expiresAt || Infinity,
      };
    }
    const { operation, outcome } = data;
    const version = originOf(key, data.version);
    if (version !== data.version && operation !== 'put') return [];
    if (operation === 'read' || outcome !== 'ok' || proposalOf(key, version) !== undefined)
      return [];
    const { ttlTicks = 0, expiresAt = 0 } =
      eventsOf(log, 'invoked').findLast((each) => each.id < id && isSameRequest(each.data, data))
        ?.data.options ?? {};
    const expiry = ttlTicks === 0 ? Infinity : expiresAt || version.timestamp + ttlTicks;
    return { id, time, key, version, goneAt: operation === 'delete' ? 0 : expiry };
  });
  return writes.filter(
    (write) =>
      write.version.vector !== undefined ||
      write ===
        writes.find(
          ({ key, version }) => key === write.key && isSameVersion(version, write.version),
        ),
  );
});

export function supersedes(a: Versioned, b: Versioned): boolean {
  return a.key === b.key && covers(a.version, b.version) && !covers(b.version, a.version);
}

/** Whether a node has purged a tombstone with this version or a newer one. */
export function isPurged(log: Log, { key, version }: Versioned, tick: number): boolean {
  return eventsOf(log, 'purged').some(
    ({ time, data }) => time <= tick && data.key === key && covers(data.version, version),
  );
}

/** Whether a delete or expired value with this version or a newer one has outlived `tombstoneGrace`. */
export function mayBePurged(log: Log, { key, version }: Versioned, tick: number): boolean {
  const { graceTicks = Infinity } = log.scenario.cluster.store!;
  const stored = eventsOf(log, 'tombstoned').map(({ time, data }) => ({
    ...data,
    time,
    goneAt: 0,
  }));
  return [...stored, ...acknowledgedOf(log)].some(
    (each) =>
      each.key === key &&
      covers(each.version, version) &&
      Math.max(each.time, each.goneAt, each.version.timestamp + graceTicks) <= tick,
  );
}

function hasSiblings({ version: { vector = [] } }: Write): boolean {
  return vector.some(({ hasSibling }) => hasSibling);
}

/** With vector clocks, a value is required until those written during its life have expired too. */
function sharedExpiryOf(write: Write, all: readonly Write[]): number {
  if (write.version.vector === undefined) return write.goneAt;
  return all
    .filter(({ key, id }) => key === write.key && id > write.id)
    .reduce((end, { time, goneAt }) => (time < end ? Math.max(end, goneAt) : end), write.goneAt);
}

/** Each acknowledged write, with the tick at which it is replaced or, with vector clocks, its key is empty. */
const lifetimesOf = memoized((log: Log) =>
  acknowledgedOf(log).map((write, _, all) => {
    const purges = eventsOf(log, 'purged').filter(
      ({ data }) => data.key === write.key && covers(data.version, write.version),
    );
    const ends = [
      ...all.filter((later) => supersedes(later, write) && !hasSiblings(later)),
      ...purges,
    ];
    const until = Math.min(...ends.map(({ time }) => time));
    return { ...write, until, goneAt: sharedExpiryOf(write, all) };
  }),
);

/** With vector clocks, the tick at which a later write finds the key empty, and so replaces this one. */
export const renewalOf = memoized((log: Log) =>
  memoized((write: Write): number => {
    const writes = lifetimesOf(log).filter(({ key }) => key === write.key);
    const findsEmpty = (later: Write) =>
      writes.every(
        (each) =>
          each.id >= later.id ||
          (Math.min(each.goneAt, each.until) <= later.time && !covers(each.version, later.version)),
      );
    const renewal = writes.find((later) => later.id > write.id && findsEmpty(later));
    return write.version.vector === undefined ? Infinity : (renewal?.time ?? Infinity);
  }),
);

/** Returns the writes that a key's replicas must hold: none if it is deleted or has expired. */
export function requiredAt(log: Log, key: string, tick: number): Write[] {
  const writes = lifetimesOf(log).filter((write) => write.key === key && write.time <= tick);
  const current = writes.filter((write) => tick < Math.min(write.until, renewalOf(log)(write)));
  if (current.every(({ goneAt }) => goneAt <= tick)) return [];
  return writes.filter((write) =>
    write.version.vector !== undefined
      ? current.includes(write)
      : tick < write.goneAt && !isPurged(log, write, tick),
  );
}

/** The ticks at which the required writes can change without any node storing a record. */
export function writeTicksOf(log: Log): number[] {
  return acknowledgedOf(log).flatMap(({ time, goneAt }) => [time, goneAt]);
}
