/** Lists the work that a node has not finished. An idle node of a healthy cluster has none. */

import { isExpired } from '../../hash-table/data/record';
import type { StoredRecord } from '../../host/stored-record';
import { retentionOf } from '../../hash-table/replica/expiry';
import type { ActiveNode } from './active-node';
import type { PendingWork } from './cluster-events';

/** Has no side effects. It reads every record, so it is too slow for monitoring a real node. */
export function pendingWorkOf(active: ActiveNode | undefined): PendingWork[] {
  if (active === undefined || active.store.replica.recovering) return [{ work: 'startup' }];
  const { store, repairs, replica, calls } = active.store;
  const isPending = {
    request: active.isBusy || calls.size > 0,
    write: replica.isWriting,
    promise: (store.promises?.size ?? 0) > 0,
    stream: repairs.streams.size > 0,
    rebuild: store.recovery.isRebuilding,
    offer: repairs.offers.size > 0,
    hint: repairs.hints?.isEmpty === false,
    memory: replica.memory.spareBytes === 0 || repairs.exchange.isMemoryExhausted,
  };
  const kinds = Object.keys(isPending) as (keyof typeof isPending)[];
  return [
    ...kinds.filter((work) => isPending[work]).map((work) => ({ work })),
    ...overdueRecords(active),
  ];
}

/** Returns the first expired value and the first tombstone that should have been purged. */
function overdueRecords({ host, node, store: { store, context } }: ActiveNode): PendingWork[] {
  if ((node.status().clock?.state ?? 'ok') !== 'ok') return [];
  const { options } = context;
  const now = host.wallNow();
  const records = Object.entries(store.replica.inspect());
  const first = (
    work: PendingWork['work'],
    test: (record: StoredRecord, key: string) => boolean,
  ) => {
    const [key] = records.find(([name, record]) => test(record, name)) ?? [];
    return key === undefined ? [] : [{ work, key }];
  };
  // Only the primary starts a purge, and only anti-entropy is sure to bring it the tombstone.
  const isCollected = (key: string) =>
    options.antiEntropy !== undefined || store.guard.replicasOf(key)[0] === host.self;
  return [
    ...first('expiry', (record) => !record.deleted && isExpired(record, now)),
    ...first(
      'purge',
      ({ deleted, version }, key) =>
        deleted && version.timestamp + retentionOf(options) <= now && isCollected(key),
    ),
  ];
}
