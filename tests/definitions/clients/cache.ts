/** "Policies" in docs/operations/cache.md. */

import { covers } from '../../../src/hash-table/data/record';
import { cacheOf } from '../../../src/scenario/parts/client-cache';
import { allOf, type Answer, eventsOf, type Log, passIf } from '../definition';
import { hadClockFault } from '../model/clocks';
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
  if (read.values.length === 0)
    return (
      required.length === 0 ||
      fresh.some((write) => isDelete(write) || mayHaveExpired(log, write, read))
    );
  const hasExpired = (write: Operation) =>
    precedes(write, read) &&
    write.end!.time + write.ttl < read.start.time &&
    !hadClockFault(log, read.end.time);
  const stores = (write: Operation) =>
    write.operation === 'increment'
      ? write.outcome !== 'ok' || write.end!.data.value === read.values[0]
      : !isDelete(write) && write.value === read.values[0];
  return fresh.some((write) => stores(write) && !hasExpired(write));
}

export function cacheCoherent(log: Log): Answer {
  return allOf(readsOf(log).map((read) => passIf(isCoherent(log, read))));
}
