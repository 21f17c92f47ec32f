/** Conflict resolution that keeps only the write with the highest version. */

import type { ReplicaRequest } from '../messages/store-messages';
import { compareRecords, compareVersions, isAlive, tombstone } from '../data/record';
import type { StoredRecord } from '../../host/stored-record';
import type { ConflictResolution, KeyState, WriteDecision } from './conflict-resolution';

export class LastWriteWins implements ConflictResolution {
  /** @param rejectsStale whether a write that loses is rejected instead of silently discarded */
  constructor(private readonly rejectsStale: boolean) {}

  adds(incoming: StoredRecord, present: StoredRecord): boolean {
    return compareRecords(incoming, present) > 0;
  }

  merge(present: StoredRecord | undefined, incoming: StoredRecord): StoredRecord {
    return present === undefined || this.adds(incoming, present) ? incoming : present;
  }

  decide(
    { operation, version, options }: ReplicaRequest,
    { latest, now, isLate }: KeyState,
  ): WriteDecision {
    const order = latest === undefined ? 1 : compareVersions(version, latest.version);
    const isBlind = options?.isBlind === true;
    // An equal version means that this write is already stored, by a repair or before a restart. It
    // must not be rejected as a conflict with itself. A blind write is also complete once a newer
    // version has overwritten it.
    if (order === 0 || (isBlind && order < 0)) return 'applied';
    const exists = isAlive(latest, now);
    if (!isBlind && operation !== 'put' && exists === (operation === 'create'))
      return exists ? 'exists' : 'no such key';
    return this.rejectsStale && (order < 0 || isLate) ? 'stale' : 'store';
  }

  expire({ version }: StoredRecord): StoredRecord {
    return tombstone(version);
  }

  afterPurge(): undefined {
    return undefined;
  }

  siblingsOf(): undefined {
    return undefined;
  }
}

/**
 * Of two writes with the same timestamp, keeps the one that arrives last. Replicas can diverge, so
 * this is meant for demonstrations.
 */
export class LastArrivalWins extends LastWriteWins {
  override adds(incoming: StoredRecord, present: StoredRecord): boolean {
    return incoming.version.timestamp >= present.version.timestamp;
  }
}
