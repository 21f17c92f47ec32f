/** Merges the replies to a read, and finds the replicas that need read repair. */

import type { Address } from '../../base/address';
import type { ConflictResolution } from '../../conflicts/conflict-resolution';
import { covers, type StoredRecord } from '../../data/record';
import type { ReplicaReply } from '../../messages/store-messages';

/** The first reply that a replica or fallback node sent to a request. */
export interface ReceivedReply {
  readonly from: Address;
  readonly reply: ReplicaReply;
}

export function mergeFound(
  conflicts: ConflictResolution,
  replies: readonly ReceivedReply[],
): StoredRecord | undefined {
  let found: StoredRecord | undefined;
  for (const { reply } of replies) {
    const record = reply.found[0];
    if (record !== undefined) found = conflicts.merge(found, record);
  }
  return found;
}

/**
 * Returns the nodes whose reply contained no record, or one older than `record`. Excludes nodes
 * that have no record because they purged a tombstone at least as new as `record`.
 */
export function findStaleNodes(
  conflicts: ConflictResolution,
  replies: readonly ReceivedReply[],
  record: StoredRecord,
): Address[] {
  const stale = replies.filter(({ reply: { reason, found, replaced } }) => {
    if (reason === 'wrong epoch') return false;
    if (found[0] !== undefined) return conflicts.adds(record, found[0]);
    const forgotten = replaced?.[0];
    return forgotten === undefined || !covers(forgotten.version, record.version);
  });
  return stale.map(({ from }) => from);
}
