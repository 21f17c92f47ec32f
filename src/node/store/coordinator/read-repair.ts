/** Finds the newest record among the replies to a read, and the replicas that need read repair. */

import type { Address } from '../../address';
import { compareRecords, compareVersions, newest, type StoredRecord } from '../record';
import type { ReplicaReply } from '../messages';

/** The first reply that a replica or fallback node sent to a request. */
export interface ReceivedReply {
  readonly from: Address;
  readonly reply: ReplicaReply;
}

export function newestFound(replies: readonly ReceivedReply[]): StoredRecord | undefined {
  let found: StoredRecord | undefined;
  for (const { reply } of replies) found = newest(found, reply.found[0]);
  return found;
}

/**
 * Returns the nodes whose reply contained no record, or one older than `record`. Excludes nodes
 * that have no record because they purged a tombstone at least as new as `record`.
 */
export function findStaleNodes(replies: readonly ReceivedReply[], record: StoredRecord): Address[] {
  const stale = replies.filter(({ reply: { reason, found, replaced } }) => {
    if (reason === 'wrong epoch') return false;
    if (found[0] !== undefined) return compareRecords(found[0], record) < 0;
    const forgotten = replaced?.[0];
    return forgotten === undefined || compareVersions(forgotten.version, record.version) < 0;
  });
  return stale.map(({ from }) => from);
}
