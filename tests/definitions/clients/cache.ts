/** "Policies" in docs/operations/cache.md. */

import { covers } from '../../../src/hash-table/data/record';
import { cacheOf } from '../../../src/scenario/sections/client-cache';
import { allOf, type Answer, eventsOf, type Log, passIf } from '../definition';
import { expiryTolerance } from '../model/clocks';
import {
  clientsOf,
  isDelete,
  mayHaveExpired,
  type Operation,
  precedes,
  type Read,
  readsOf,
  writesOf,
} from '../model/operations';

/** Whether a read used an entry more than 3 s after the node that tracks it stored a newer version. */
function missedInvalidation(log: Log, { start, key, request }: Read): boolean {
  const hit = eventsOf(log, 'cacheRead').find(
    ({ node, data }) => node === start.node && data.request === request && data.result !== 'miss',
  );
  if (hit === undefined) return false;
  const entry = eventsOf(log, 'cacheFilled').findLast(
    ({ id, node, data }) => id < hit.id && node === hit.node && data.key === key,
  )!.data;
  return eventsOf(log, 'served', 'copied').some(
    ({ node, time, data }) =>
      node === entry.from &&
      data.key === key &&
      !covers(entry.version, data.version) &&
      time + 3000 < start.time,
  );
}

function isCoherent(log: Log, read: Read): boolean {
  const { policy = 'validate', ttlTicks = 0 } = cacheOf(clientsOf(log), read.client) ?? {};
  if (policy === 'invalidate' && missedInvalidation(log, read)) return false;
  const writes = writesOf(log).filter(
    ({ key, start, end, outcome }) =>
      key === read.key && start.id < read.end.id && (outcome !== 'fail' || end!.id > read.end.id),
  );
  const required = writes.filter(
    (write) =>
      precedes(write, read) &&
      (policy === 'validate' ||
        write.client === read.client ||
        write.end!.time + ttlTicks < read.start.time),
  );
  const fresh = writes.filter((write) => !required.some((later) => precedes(write, later)));
  const isIncrement = ({ operation }: Operation) => operation === 'increment';
  const isDone = ({ outcome, end }: Operation) => outcome === 'ok' && end!.id < read.end.id;
  /** An increment may keep the TTL of any write that it can have found. */
  const expired = new Set(writes.filter((write) => mayHaveExpired(log, write, read)));
  for (const found of expired)
    for (const write of writes.filter(isIncrement).filter(isDone))
      if (
        !precedes(write, found) &&
        !writes.some((each) => precedes(found, each) && precedes(each, write))
      )
        expired.add(write);
  const mayBeMissing =
    required.length === 0 || fresh.some((write) => isDelete(write) || expired.has(write));
  const [value] = read.values;
  if (value === undefined) return mayBeMissing;
  const hasExpired = (write: Operation) =>
    isDone(write) &&
    write.end!.time + write.ttl + expiryTolerance(log, read.end.time) < read.start.time;
  const open = writes.filter((write) => isIncrement(write) && !isDone(write));
  const stored = fresh
    .filter((write) => !isDelete(write) && !hasExpired(write) && !open.includes(write))
    .map((write) => (isIncrement(write) ? write.end!.data : write).value);
  const sums = [...stored, ...(mayBeMissing ? ['0'] : [])].flatMap((base) =>
    open.map((_, i) => `${Number(base) + i + 1}`),
  );
  return [...stored, ...sums].includes(value);
}

export function cacheCoherent(log: Log): Answer {
  return allOf(readsOf(log).map((read) => passIf(isCoherent(log, read))));
}
