/** The definition of `cacheCoherent`, for workloads in which each write sets or deletes its key. */

import { covers } from '../../../src/hash-table/data/record';
import { cacheOf } from '../../../src/scenario/parts/client-cache';
import type { Answer, Log } from '../definition';
import { clientsOf, eventsOf, forAll, isAcknowledged, type Operation } from './operations';
import { acknowledgmentOf, Registers } from './registers';

const LEASE_TICKS = 3000;

export function cacheCoherent(log: Log): Answer {
  if (usesInvalidatedEntry(log)) return 'fail';
  const all = new Registers(log);
  return forAll(all.reads, (read) => {
    const { client, time } = read.start;
    const { policy = 'validate', ttlTicks = 0 } = cacheOf(clientsOf(log), client) ?? {};
    const due = all
      .acknowledgedBefore(read)
      .filter(
        ({ start, end }) =>
          policy === 'validate' || start.client === client || end!.time + ttlTicks < time,
      );
    const hasExpired = (write: Operation) => {
      const ttl = write.start.options?.ttlTicks ?? 0;
      return (
        read.values.length > 0 && ttl > 0 && isAcknowledged(write) && write.end.time + ttl < time
      );
    };
    if (read.values.length === 0 && due.length === 0) return true;
    return all
      .explaining(read)
      .some(
        (source) =>
          !hasExpired(source) && due.every(({ start }) => start.id < acknowledgmentOf(source)),
      );
  });
}

/** Once its node has a newer version or is down, an entry lasts until the report, or for 3 s. */
function usesInvalidatedEntry(log: Log): boolean {
  const [fills, reports] = [eventsOf(log, 'cacheFilled'), eventsOf(log, 'cacheInvalidated')];
  const changes = eventsOf(log, 'served', 'copied', 'crashed', 'stopped');
  return eventsOf(log, 'cacheRead').some(({ node, key, id, time, result }) => {
    if (
      result === 'miss' ||
      cacheOf(clientsOf(log), Number(node.slice(1)))?.policy !== 'invalidate'
    )
      return false;
    const isOwn = (each: (typeof fills | typeof reports)[number]) =>
      each.node === node && each.key === key && each.id < id;
    const fill = fills.findLast(isOwn)!;
    const change = changes.find(
      (each) =>
        each.node === fill.from &&
        ('key' in each
          ? each.key === key && !covers(fill.version, each.version)
          : each.id > fill.id),
    );
    if (change === undefined) return false;
    return (
      time > change.time + LEASE_TICKS ||
      reports.some((each) => isOwn(each) && each.from === fill.from && each.id > change.id)
    );
  });
}
