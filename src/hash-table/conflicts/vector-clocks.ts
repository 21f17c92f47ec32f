/**
 * Conflict resolution with dotted version vectors (Preguiça et al., 2010), which keeps concurrent
 * writes as siblings. A record holds the key's whole state, and every write ships the whole record,
 * so a merge needs no other knowledge. `dotted-write.ts` builds the record of a new write.
 */

import type { ReplicaRequest, SiblingSet } from '../messages/store-messages';
import {
  compareVersions,
  covers,
  isExpired,
  laterVersion,
  NO_EXPIRY,
  NO_VERSION,
  RECORD_BYTES_MAX,
  recordField,
  siblingRecord,
  tombstone,
  visibleSiblings,
} from '../data/record';
import type { ConflictResolution, KeyState, WriteDecision } from './conflict-resolution';
import { containsDot, joinVectors, pruneVector } from '../data/version-vector';
import type {
  Receipt,
  Sibling,
  StoredRecord,
  Version,
  VersionVector,
} from '../../host/stored-record';

/** A record keeps the receipts of this many of the newest replaced writes. */
export const RECEIPTS_KEPT = 16;
/**
 * It keeps more for retried writes, which may have a second dot on a replica that is down. After an
 * outage, one write can replace a key's maximum number of siblings, all of them retried.
 */
const RETRY_RECEIPTS_KEPT = 256;

/** A key's state while it is being changed, before its vector and receipts are pruned. */
export interface CausalState {
  /** The highest stamp of any write in the key's history. */
  readonly stamp: Version;
  readonly vector: VersionVector;
  readonly siblings: readonly Sibling[];
  readonly receipts: readonly Receipt[];
}

export class VectorClocks implements ConflictResolution {
  adds(incoming: StoredRecord, present: StoredRecord): boolean {
    if (!covers(present.version, incoming.version)) return true;
    // An expired record and its tombstone have the same version.
    return incoming.deleted && !present.deleted && covers(incoming.version, present.version);
  }

  merge(present: StoredRecord | undefined, incoming: StoredRecord): StoredRecord {
    if (present === undefined) return incoming;
    if (!this.adds(incoming, present)) return present;
    const merged = recordFrom(joinStates(stateOf(present), stateOf(incoming)));
    return recordField.size(merged) <= RECORD_BYTES_MAX ? merged : present;
  }

  decide({ options }: ReplicaRequest, { latest, isLate }: KeyState): WriteDecision {
    if (isLate) return 'stale';
    return latest === undefined || this.adds(options!.record!, latest) ? 'store' : 'applied';
  }

  expire({ version, receipts = [] }: StoredRecord): StoredRecord {
    return siblingRecord(version, [], receipts);
  }

  /** Without its history, a new record would take a delayed copy of a deleted value as a sibling. */
  afterPurge(purged: Version): StoredRecord {
    return tombstone(purged);
  }

  siblingsOf(record: StoredRecord | undefined, now: number): SiblingSet {
    const { siblings, receipts } = stateOf(record);
    return {
      values: visibleSiblings(siblings, receipts)
        .filter((sibling) => !isExpired(sibling, now))
        .map(({ value, expiresAt = NO_EXPIRY }) => ({ value, expiresAt })),
      context: siblingRecord(
        record?.version ?? NO_VERSION,
        [],
        pruneReceipts([...receipts, ...siblings]),
      ),
    };
  }
}

export function stateOf(record: StoredRecord | undefined): CausalState {
  const { version = NO_VERSION, siblings = [], receipts = [] } = record ?? {};
  const { vector = [], ...stamp } = version;
  return { stamp, vector, siblings, receipts };
}

/** A sibling survives unless the other side has seen its dot and no longer has the sibling. */
export function joinStates(a: CausalState, b: CausalState): CausalState {
  const isInB = ({ actor, counter }: Sibling) =>
    b.siblings.some((other) => other.actor === actor && other.counter === counter);
  const retried = [...a.siblings, ...b.siblings].filter(({ isRetry }) => isRetry);
  return {
    stamp: laterVersion(a.stamp, b.stamp),
    vector: joinVectors(a.vector, b.vector),
    siblings: [
      ...a.siblings.filter((sibling) => !containsDot(b.vector, sibling) || isInB(sibling)),
      ...b.siblings.filter((sibling) => !containsDot(a.vector, sibling)),
    ].map((sibling) => markIfRetried(sibling, retried)),
    receipts: [...a.receipts, ...b.receipts].map((receipt) => markIfRetried(receipt, retried)),
  };
}

export function markIfRetried<T extends Receipt>(write: T, retried: readonly Receipt[]): T {
  const isRetry = retried.some((each) => newestFirst(each, write) === 0);
  return isRetry && !write.isRetry ? { ...write, isRetry } : write;
}

export function recordFrom({ stamp, vector, siblings, receipts }: CausalState): StoredRecord {
  return siblingRecord(
    { ...stamp, vector: pruneVector(vector, siblings) },
    siblings.toSorted((a, b) => newestFirst(a, b) || a.actor - b.actor || a.counter - b.counter),
    pruneReceipts(receipts),
  );
}

function pruneReceipts(receipts: readonly Receipt[]): Receipt[] {
  const distinct = receipts
    .toSorted((a, b) => newestFirst(a, b) || Number(b.isRetry) - Number(a.isRetry))
    .filter((receipt, i, all) => i === 0 || newestFirst(receipt, all[i - 1]!) !== 0);
  const retried = distinct.filter(({ isRetry }) => isRetry).slice(0, RETRY_RECEIPTS_KEPT);
  return distinct
    .filter((receipt, i) => i < RECEIPTS_KEPT || retried.includes(receipt))
    .map(({ stamp, isRetry }) => ({ stamp, isRetry }));
}

function newestFirst(a: Receipt, b: Receipt): number {
  return compareVersions(b.stamp, a.stamp);
}
