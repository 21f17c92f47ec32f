/** Definitions of the checks of what a read may return. */

import { compareVersions, covers } from '../../../src/hash-table/data/record';
import type { Answer, Log } from '../definition';
import {
  eventsOf,
  forAll,
  isAnswer,
  isDelete,
  isSameRequest,
  readsOf,
  writesOf,
} from './operations';
import { mayHaveExpired, Registers } from './registers';
import { Siblings } from './siblings';

function hasSiblings(log: Log): boolean {
  return log.scenario.cluster.store?.clock === 'vector';
}

export function acknowledgedWritesSurvive(log: Log): Answer {
  if (hasSiblings(log)) {
    const all = new Siblings(log);
    return all.reads.some((read) => all.returnsReplaced(read, false)) ? 'fail' : noLostUpdates(log);
  }
  const all = new Registers(log);
  const answers = all.reads.flatMap((read): Answer[] => {
    const writes = all.acknowledgedBefore(read).filter((write) => !isDelete(write));
    const current = all.notSuperseded(all.begunBy(read), writes, read);
    if (writes.length === 0)
      return read.values.length > 0 && all.explaining(read).length === 0 ? ['fail'] : [];
    if (all.explaining(read).some((write) => current.includes(write))) return ['pass'];
    const mayBeEarly =
      read.values.length === 0 &&
      all.mayBeSkewed(read.end.id) &&
      current.some((write) => mayHaveExpired(write, Infinity));
    return [mayBeEarly ? 'unknown' : 'fail'];
  });
  return (['fail', 'unknown', 'pass'] as const).find((each) => answers.includes(each)) ?? 'unknown';
}

export function deletesStayDeleted(log: Log): Answer {
  const all = new Siblings(log);
  const reads = all.reads.filter((read) => all.acknowledgedBefore(read).some(isDelete));
  return forAll(reads, (read) => {
    if (hasSiblings(log)) return !all.returnsReplaced(read, true);
    const sources = all.explaining(read);
    const deletes = all.acknowledgedBefore(read).filter(isDelete);
    if (sources.length > 0) return all.notSuperseded(sources, deletes, read).length > 0;
    // Only a write that was reported as failed can have stored the value.
    return !writesOf(log).some(
      ({ end }) =>
        end?.key === read.end.key &&
        end.value === read.values[0] &&
        end.id < deletes.at(-1)!.end!.id,
    );
  });
}

export function noLostUpdates(log: Log): Answer {
  const all = new Siblings(log);
  const losses = all.reads
    .filter((read) => !all.acknowledgedBefore(read).every(isDelete))
    .map((read) => ({ read, lost: all.lostIn(read) }))
    .filter(
      ({ read, lost }) => lost.length === 0 || !lost.every((write) => all.isExcused(write, read)),
    );
  return forAll(losses, ({ lost }) => lost.length === 0);
}

export function readsWereWritten(log: Log): Answer {
  const writes = eventsOf(log, 'invoked').filter(
    ({ operation }) => !['read', 'delete'].includes(operation),
  );
  return forAll(readsOf(log), ({ values, end }) =>
    values.every((value) =>
      writes.some((each) => each.key === end.key && each.value === value && each.id < end.id),
    ),
  );
}

/** Returns each read with the version that its coordinator found, or that its client had cached. */
function versionedReadsOf(log: Log) {
  const [attempts, fills] = [eventsOf(log, 'completed'), eventsOf(log, 'cacheFilled')];
  return readsOf(log).flatMap(({ start, end }) => {
    const source =
      attempts.find(
        (each) => isSameRequest(each, end) && isAnswer(each) && each.value === end.value,
      ) ??
      fills.findLast(({ node, key, id }) => node === end.node && key === end.key && id < end.id);
    return source ? { start, end, version: source.version, isValue: end.outcome === 'ok' } : [];
  });
}

export function readsAreMonotone(log: Log): Answer {
  const grace = log.scenario.cluster.store!.graceTicks ?? Infinity;
  const starts = eventsOf(log, 'invoked');
  const purgeable = eventsOf(log, 'completed', 'purged').map((event) => {
    if (event.kind === 'purged') return { ...event, from: event.time };
    const ttl = starts.find((start) => isSameRequest(start, event))?.options?.ttlTicks ?? 0;
    const lifetime = event.operation === 'delete' ? 0 : ttl || Infinity;
    return { ...event, from: event.version.timestamp + Math.max(lifetime, grace) };
  });
  const reads = versionedReadsOf(log);
  const results = reads.flatMap(({ start, end, version, isValue }) => {
    const earlier = reads.filter(
      (each) => each.end.key === end.key && each.end.id < start.id && each.version.timestamp > 0,
    );
    const newer = earlier.filter(
      (each) =>
        compareVersions(version, each.version) < 0 ||
        (covers(each.version, version) && !covers(version, each.version)),
    );
    const newest = newer.sort((a, b) => compareVersions(b.version, a.version))[0];
    if (earlier.length === 0) return [];
    if (newest === undefined || (!isValue && !newest.isValue)) return true;
    const mayBePurged = purgeable.some(
      (each) =>
        each.key === end.key &&
        each.id < end.id &&
        each.from <= end.time &&
        compareVersions(each.version, newest.version) >= 0,
    );
    return !isValue && mayBePurged ? [] : false;
  });
  return forAll(results, Boolean);
}
