/**
 * Persists the state of an operator-managed ring, so that a restarted node never uses an older ring
 * version and honors its earlier votes.
 */

import { type KeptRing, keptOf, keptText } from '../ring/ring-text';
import { INTERNAL_KEY_PREFIX, NO_VERSION, type StoredRecord } from './record';
import type { SideRecords, Then } from './side-records';

const RING = `${INTERNAL_KEY_PREFIX}ring`;

export class RingRecord {
  /** The ring state found during recovery, if any. */
  recovered: KeptRing | undefined;

  constructor(private readonly side: SideRecords) {}

  /** @param then receives whether the state was stored */
  keep(ring: KeptRing, then: Then): void {
    this.side.put(RING, { version: NO_VERSION, deleted: false, value: keptText(ring) }, then);
  }

  /** Returns false if the record is not the ring record. */
  onRecovered(name: string, { value }: StoredRecord): boolean {
    if (name !== RING) return false;
    this.recovered = keptOf(value);
    return true;
  }
}
