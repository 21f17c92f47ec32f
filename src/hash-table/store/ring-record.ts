/**
 * Persists the state of an operator-managed ring, so that a restarted node never uses an older ring
 * version and honors its earlier votes.
 */

import {
  type PersistedRing,
  decodePersistedRing,
  encodePersistedRing,
  RING_KEY,
} from '../ring/consensus/persisted-ring';
import { NO_VERSION } from '../data/record';
import type { StoredRecord } from '../../host/stored-record';
import type { SystemRecords, StoredCallback } from '../storage/system-records';

export class RingRecord {
  /** The ring state found during recovery, if any. */
  recovered: PersistedRing | undefined;

  constructor(private readonly systemRecords: SystemRecords) {}

  /**
   * Writes the ring state to storage, then calls `then` with true on success or false on failure.
   */
  persist(ring: PersistedRing, then: StoredCallback): void {
    this.systemRecords.put(
      RING_KEY,
      { version: NO_VERSION, deleted: false, value: encodePersistedRing(ring) },
      then,
    );
  }

  /** Loads the ring state during recovery. Returns false for any other record. */
  onRecovered(name: string, { value }: StoredRecord): boolean {
    if (name !== RING_KEY) return false;
    this.recovered = decodePersistedRing(value);
    return true;
  }
}
