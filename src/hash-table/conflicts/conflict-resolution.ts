/**
 * The rules that decide what a key holds after concurrent writes. Replicas, coordinators and hints
 * combine records only through this interface. Repair compares versions with `covers`.
 */

import type { ReplicaRequest, SiblingSet } from '../messages/store-messages';
import type { StoredRecord, Version } from '../../host/stored-record';

/**
 * What a replica does with a write. It must `store` the write, has already `applied` it, or rejects
 * it for the given reason.
 */
export type WriteDecision = 'store' | 'applied' | 'stale' | 'exists' | 'no such key';

/** A key's state on the replica that receives a write. */
export interface KeyState {
  /** The record of the key's latest write in flight, or else its stored record. */
  readonly latest: StoredRecord | undefined;
  /** The replica's wall-clock time. */
  readonly now: number;
  /** Whether the key has no record and the write is older than a tombstone that may be purged. */
  readonly isLate: boolean;
}

export interface ConflictResolution {
  /** Whether `incoming` contains a write that `present` neither contains nor supersedes. */
  adds(incoming: StoredRecord, present: StoredRecord): boolean;
  /**
   * Combines two records of a key. The result must not depend on the order in which records are
   * merged, or replicas would diverge. Returns `present` itself if `incoming` adds nothing, or
   * if the result would exceed `RECORD_BYTES_MAX`.
   */
  merge(present: StoredRecord | undefined, incoming: StoredRecord): StoredRecord;
  decide(write: ReplicaRequest, state: KeyState): WriteDecision;
  /** Returns the tombstone that replaces an expired record. It has the same version. */
  expire(record: StoredRecord): StoredRecord;
  /** Returns the record, if any, that a key continues from after its tombstone has been purged. */
  afterPurge(purged: Version): StoredRecord | undefined;
  /** Returns the concurrent values that a read finds; undefined if a key never has several. */
  siblingsOf(record: StoredRecord | undefined, now: number): SiblingSet | undefined;
}
