/**
 * Applies a client's write to a record with siblings.
 *
 * A write is identified by its stamp, which all of its attempts share. Two replicas can each give
 * it a dot, so a replaced write leaves a receipt that hides any other sibling with the same stamp.
 * A write replaces only siblings with lower stamps. Two writes therefore never hide each other.
 */

import { byteLength } from '../../host/base/value-encoding';
import type { DottedWrite, Reason } from '../messages/store-messages';
import {
  compareVersions,
  isAlive,
  isExpired,
  laterVersion,
  storedExpiry,
  VALUE_BYTES_MAX,
  visibleSiblings,
} from '../data/record';
import {
  type CausalState,
  joinStates,
  markIfRetried,
  RECEIPTS_KEPT,
  recordFrom,
  stateOf,
} from './vector-clocks';
import { counterOf, joinVectors } from '../data/version-vector';
import type { Dot, Receipt, StoredRecord } from '../../host/stored-record';

export interface SiblingOptions {
  /** With vector clocks, the maximum number of siblings that a write may leave; 32 by default. */
  readonly maxSiblings?: number;
}

const DEFAULT_MAX_SIBLINGS = 32;
/** Counts toward the size limit for each sibling, so that the limit also bounds their number. */
const SIBLING_OVERHEAD_BYTES = 64;

/** Whether a record has the write as a sibling or has a receipt for it. */
export function containsWrite(record: StoredRecord | undefined, { stamp }: DottedWrite): boolean {
  const { siblings, receipts } = stateOf(record);
  return [...siblings, ...receipts].some((each) => compareVersions(each.stamp, stamp) === 0);
}

/**
 * Returns the record after a repeated attempt of a write that it contains. Another attempt may have
 * given the write a second dot elsewhere, so it is marked as retried, and its receipt is kept longer.
 * @param next an unused dot, which changes the record's version so that the mark is replicated
 */
export function repeatWrite(record: StoredRecord, write: DottedWrite, next: Dot): StoredRecord {
  const { stamp, vector, siblings, receipts } = stateOf(record);
  const isMarked = [...siblings, ...receipts].some(
    (each) => each.isRetry && compareVersions(each.stamp, write.stamp) === 0,
  );
  if (isMarked || !write.isRetry) return record;
  return recordFrom({
    stamp,
    vector: joinVectors(vector, [{ ...next, usedAt: stamp.timestamp, hasSibling: false }]),
    siblings: siblings.map((sibling) => markIfRetried(sibling, [write])),
    receipts: receipts.map((receipt) => markIfRetried(receipt, [write])),
  });
}

/**
 * Returns the record after a write that it does not contain yet, or the reason to reject the write.
 * @param next the replica's actor and its next unused counter
 * @param now siblings that have expired by this time are discarded
 */
export function applyWrite(
  record: StoredRecord | undefined,
  write: DottedWrite,
  next: Dot,
  now: number,
  { maxSiblings = DEFAULT_MAX_SIBLINGS }: SiblingOptions,
): StoredRecord | Reason {
  const { operation, stamp, value, context, isRetry, isBlind } = write;
  const before = stateOf(record);
  if (isStale(before, write)) return 'stale';
  const exists = isAlive(record, now);
  if (!isBlind && operation !== 'put' && exists === (operation === 'create'))
    return exists ? 'exists' : 'no such key';
  const known = joinStates(before, stateOf(context));
  const kept = visibleSiblings(known.siblings, known.receipts)
    .filter((sibling) => context !== undefined || compareVersions(sibling.stamp, stamp) > 0)
    .filter((sibling) => !isExpired(sibling, now));
  const isDelete = operation === 'delete';
  const values = [write, ...kept];
  if (!isDelete && kept.length > 0) {
    // A write without a context is exempt from the count, because the next one replaces it.
    const isTooMany = context !== undefined && values.length > maxSiblings;
    const bytes = values.reduce((sum, each) => sum + byteLength(each.value), 0);
    if (isTooMany || bytes + SIBLING_OVERHEAD_BYTES * values.length > VALUE_BYTES_MAX)
      return 'too many siblings';
  }
  const { actor } = next;
  const dot = { actor, counter: Math.max(next.counter, counterOf(known.vector, actor) + 1) };
  const newest = laterVersion(known.stamp, stamp);
  // Mark the entries of all siblings as used. If an entry were pruned as soon as its last sibling is
  // replaced, no other replica would learn of the replacement.
  const seen = [...before.vector, ...stateOf(context).vector].filter((each) => each.hasSibling);
  const used = [...seen, dot].map((each) => ({
    ...each,
    usedAt: newest.timestamp,
    hasSibling: true,
  }));
  const own: Receipt = { stamp, isRetry };
  const expiresAt = storedExpiry(write.expiresAt);
  const replaced = before.siblings.filter(
    (sibling) => !kept.some((each) => compareVersions(each.stamp, sibling.stamp) === 0),
  );
  return recordFrom({
    stamp: newest,
    vector: joinVectors(known.vector, used),
    siblings: isDelete ? kept : [...kept, { ...dot, ...own, value, expiresAt }],
    receipts: [...known.receipts, ...replaced, ...(isDelete ? [own] : [])],
  });
}

function isStale(
  { stamp: newest, receipts }: CausalState,
  { stamp, context, isRetry, isBlind }: DottedWrite,
): boolean {
  // The receipt of an earlier attempt may have been pruned, so a retry could be applied twice.
  const oldest = receipts[RECEIPTS_KEPT - 1];
  if (isRetry && oldest !== undefined && compareVersions(stamp, oldest.stamp) < 0) return true;
  if (context !== undefined) return compareVersions(stamp, context.version) <= 0;
  // A blind write was stamped after a quorum read, so any higher stamp is that of a concurrent write.
  return !isBlind && compareVersions(stamp, newest) < 0;
}
