/** Interprets the replies to a quorum call. */

import type { Address } from '../../host/base/address';
import type { ConflictResolution } from '../conflicts/conflict-resolution';
import { compareVersions, covers } from '../data/record';
import type { StoredRecord } from '../../host/stored-record';
import { isTransient, type Outcome, type Reason } from '../messages/store-messages';
import { isRead, type QuorumCall, type ReceivedReply } from './quorum-call';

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
 * Returns the nodes whose reply contained no record, or one older than `record`. A node that
 * has purged a tombstone agrees with that tombstone and older ones, but never with a value.
 */
export function findStaleNodes(
  conflicts: ConflictResolution,
  replies: readonly ReceivedReply[],
  record: StoredRecord,
): Address[] {
  const stale = replies.filter(({ reply: { reason, found, replaced } }) => {
    if (reason === 'wrong epoch' || reason === 'overloaded') return false;
    if (found[0] !== undefined) return conflicts.adds(record, found[0]);
    const forgotten = replaced?.[0];
    return forgotten === undefined || !record.deleted || !covers(forgotten.version, record.version);
  });
  return stale.map(({ from }) => from);
}

/** Whether a quorum returned the record. */
export function isOnQuorum(
  conflicts: ConflictResolution,
  { quorum, replies, acknowledged }: QuorumCall,
  record: StoredRecord,
): boolean {
  const stale = findStaleNodes(conflicts, replies, record);
  return quorum.isMetBy(acknowledged.filter((node) => !stale.includes(node)));
}

/**
 * Returns the record with the lowest version among the write acknowledgments. Every acknowledging
 * replica is guaranteed to have at least that version. The acknowledged versions can differ if the
 * write was retried.
 */
export function oldestWritten(answers: readonly ReceivedReply[]): StoredRecord | undefined {
  let oldest: StoredRecord | undefined;
  for (const { reply } of answers) {
    const made = reply.ok ? reply.found[0] : undefined;
    if (made === undefined) continue;
    if (oldest === undefined || compareVersions(made.version, oldest.version) < 0) oldest = made;
  }
  return oldest;
}

/**
 * Derives the reason to report to the client from the replicas' replies. Returns an empty string if
 * the operation succeeded.
 */
export function reasonOf(call: QuorumCall, outcome: Outcome): Reason {
  const { quorum, replies } = call;
  if (outcome === 'ok') return '';
  const replyMessages = replies.map(({ reply }) => reply);
  // Report transient reasons first, because a retry may succeed.
  const transient = replyMessages.find(({ reason }) => isTransient(reason));
  if (transient !== undefined) return transient.reason;
  if (replyMessages.some(({ reason }) => reason === 'contended') && outcome === 'unknown')
    return 'contended';
  if (replyMessages.some(({ reason }) => reason === 'out of memory')) return 'out of memory';
  if (outcome === 'unknown') {
    // Report `exists` if most replicas rejected the create for that reason. The outcome is still
    // unknown, because a replica that lacked the key may have accepted the create.
    const refusals = replyMessages.filter(({ reason }) => reason === 'exists');
    return 2 * refusals.length > quorum.targets.length ? 'exists' : 'no quorum';
  }
  // A read fails only if the key is missing, deleted or expired.
  if (isRead(call)) return 'no such key';
  const full = replyMessages.filter(({ reason }) => reason === 'full');
  const byState = replyMessages.find(({ reason }) => reason !== 'full');
  return byState === undefined || 2 * full.length >= replyMessages.length ? 'full' : byState.reason;
}

/**
 * The outcome of a call that all nodes have answered without a quorum. A write that is rejected with
 * `wrong epoch` or `clock ahead` may still take effect, because a duplicate of the request can
 * succeed once the replica's ring or clock has caught up. A prepared write is already stored on one
 * replica.
 */
export function outcomeWithoutQuorum(call: QuorumCall): Outcome {
  const { request, acknowledged, replies } = call;
  if (isRead(call) || request.options?.record !== undefined || acknowledged.length > 0)
    return 'unknown';
  const mayBeAcceptedLater = ({ reply: { reason } }: ReceivedReply) =>
    reason === 'wrong epoch' || reason === 'clock ahead';
  return replies.some(mayBeAcceptedLater) ? 'unknown' : 'fail';
}
