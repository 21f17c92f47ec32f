/** What reads may return, from "Checks of clients" in docs/reference/results.md. */

import { compareVersions, covers, NO_VERSION } from '../../../src/hash-table/data/record';
import { allOf, type Answer, eventsOf, type Log, passIf } from '../definition';
import { hadClockFault } from '../model/clocks';
import {
  isDelete,
  isSameRequest,
  mayHaveExpired,
  type Operation,
  precedes,
  type Read,
  readsOf,
  writesOf,
} from '../model/operations';
import { isPurged, mayBePurged, supersedes } from '../model/writes';

/** The writes and deletes that may have taken effect when a read ended. */
function visibleTo(log: Log, read: Read): Operation[] {
  return writesOf(log).filter(
    ({ key, start, outcome }) => key === read.key && start.id < read.end.id && outcome !== 'fail',
  );
}

function acknowledgedBefore(log: Log, read: Read, kind: 'delete' | 'value'): Operation[] {
  return visibleTo(log, read).filter(
    (write) => precedes(write, read) && isDelete(write) === (kind === 'delete'),
  );
}

/** A pass needs a read that follows an acknowledged delete, or an acknowledged write of a value. */
function readsAfter(
  log: Log,
  kind: 'delete' | 'value',
  isRight: (log: Log, read: Read) => boolean,
): Answer {
  if (!readsOf(log).every((read) => isRight(log, read))) return 'fail';
  return readsOf(log).some((read) => acknowledgedBefore(log, read, kind).length > 0)
    ? 'pass'
    : 'unknown';
}

/** The values that a write is based on, or undefined if it has no context. */
function contextOf(log: Log, write: Operation): readonly string[] | undefined {
  if (write.start.data.options?.context === undefined) return undefined;
  const { operations } = log.run.plan;
  const isBasis = ({ client, request }: Read) =>
    client !== 0 || operations[request - 1]!.id === operations[write.request - 1]!.basedOn;
  const reads = readsOf(log).filter(
    (read) =>
      read.client === write.client &&
      read.key === write.key &&
      precedes(read, write) &&
      isBasis(read),
  );
  return reads.sort((a, b) => a.end.id - b.end.id).at(-1)?.values ?? [];
}

function hasVectors(log: Log): boolean {
  return log.scenario.cluster.store!.clock === 'vector';
}

function replaces(log: Log, later: Operation, write: Operation): boolean {
  const wasRead = (read: Read) =>
    read.key === write.key &&
    precedes(read, later) &&
    read.values.includes(write.value) &&
    writersOf(log, read, write.value).length === 1;
  if (!hasVectors(log)) return precedes(write, later) || readsOf(log).some(wasRead);
  const context = contextOf(log, later);
  return context === undefined
    ? precedes(write, later)
    : write.outcome === 'ok' && context.includes(write.value);
}

function writersOf(log: Log, read: Read, value: string): Operation[] {
  return visibleTo(log, read).filter((write) => !isDelete(write) && write.value === value);
}

/** A read returns an acknowledged value, unless it has expired or a later write saw it. */
function isKept(log: Log, read: Read, write: Operation): boolean {
  if (read.values.includes(write.value) || mayHaveExpired(log, write, read)) return true;
  return visibleTo(log, read).some((later) => {
    const context = contextOf(log, later);
    if (later.start === write.start || !(context?.includes(write.value) ?? !precedes(later, write)))
      return false;
    if (isDelete(later) || mayHaveExpired(log, later, read)) return true;
    if (precedes(later, read) && (context !== undefined || precedes(write, later))) return true;
    return readsOf(log).some(
      (other) =>
        other.key === read.key &&
        other.end.id <= read.end.id &&
        other.values.includes(later.value) &&
        (hadClockFault(log, read.end.time) ||
          (other.end.id > write.start.id && !other.values.includes(write.value))),
    );
  });
}

function returnsReplaced(log: Log, read: Read, by: 'delete' | 'value'): boolean {
  const acknowledged = visibleTo(log, read).filter((write) => precedes(write, read));
  const isReplaced = (write: Operation) =>
    acknowledged.some((later) => replaces(log, later, write)) &&
    acknowledgedBefore(log, read, by).some(
      (later) => replaces(log, later, write) || precedes(write, later),
    );
  const isRejected = ({ key, value, outcome }: Operation) =>
    key === read.key && outcome === 'fail' && read.values.includes(value);
  if (!hasVectors(log) && writesOf(log).filter(isRejected).some(isReplaced)) return true;
  return read.values
    .map((value) => writersOf(log, read, value))
    .some((writers) => writers.length > 0 && writers.every(isReplaced));
}

function losesNothing(log: Log, read: Read): boolean {
  return acknowledgedBefore(log, read, 'value').every((write) => isKept(log, read, write));
}

function seesWrites(log: Log, read: Read): boolean {
  if (returnsReplaced(log, read, 'value')) return false;
  if (hasVectors(log)) return losesNothing(log, read);
  if (read.values.length > 0) return writersOf(log, read, read.values[0]!).length > 0;
  const acknowledged = acknowledgedBefore(log, read, 'value');
  const emptying = visibleTo(log, read).filter(
    (write) => isDelete(write) || mayHaveExpired(log, write, read),
  );
  return (
    acknowledged.length === 0 ||
    emptying.some((write) => !acknowledged.some((later) => precedes(write, later)))
  );
}

export function isStale(log: Log, read: Read): boolean {
  return !seesWrites(log, read) || returnsReplaced(log, read, 'delete');
}

export function acknowledgedWritesSurvive(log: Log): Answer {
  return readsAfter(log, 'value', seesWrites);
}

export function noLostUpdates(log: Log): Answer {
  return readsAfter(log, 'value', losesNothing);
}

export function deletesStayDeleted(log: Log): Answer {
  return readsAfter(log, 'delete', (_, read) => !returnsReplaced(log, read, 'delete'));
}

export function readsWereWritten(log: Log): Answer {
  const writes = eventsOf(log, 'invoked').filter(
    ({ data }) => !['read', 'delete'].includes(data.operation),
  );
  return allOf(
    readsOf(log).map(({ key, end, values }) =>
      passIf(
        values.every((value) =>
          writes.some(({ id, data }) => id < end.id && data.key === key && data.value === value),
        ),
      ),
    ),
  );
}

/** The version that the coordinator reported or, for a cache hit, that the cache was filled with. */
function versionOf(log: Log, read: Read) {
  const past = eventsOf(log, 'completed', 'cacheFilled').filter(
    ({ id, data }) => id <= read.end.id && data.key === read.key,
  );
  const own = past.findLast(
    ({ data }) =>
      data.kind === 'completed' &&
      isSameRequest(data, read) &&
      data.outcome === read.outcome &&
      data.value === read.end.data.value,
  );
  return (
    (own ?? past.findLast(({ kind, node }) => kind === 'cacheFilled' && node === read.end.node))
      ?.data.version ?? NO_VERSION
  );
}

export function readsAreMonotone(log: Log): Answer {
  const reads = readsOf(log).map((read) => ({ ...read, version: versionOf(log, read) }));
  return allOf(
    reads.flatMap((read) =>
      reads
        .filter(
          (earlier) =>
            earlier.key === read.key &&
            precedes(earlier, read) &&
            !covers(NO_VERSION, earlier.version),
        )
        .map((earlier) => {
          if (
            !(compareVersions(read.version, earlier.version) < 0 || supersedes(earlier, read)) ||
            read.values.length + earlier.values.length === 0
          )
            return 'pass';
          const isGone =
            isPurged(log, earlier, read.end.time) || mayBePurged(log, earlier, read.end.time);
          return read.values.length === 0 && isGone ? 'excused' : 'fail';
        }),
    ),
  );
}
