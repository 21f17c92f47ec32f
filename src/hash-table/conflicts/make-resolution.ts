/** Selects the conflict resolution that `replication.clock` asks for. */

import type { ClockOptions } from '../clock/hybrid-clock';
import type { StoredRecord } from '../../host/stored-record';
import type { ConflictResolution } from './conflict-resolution';
import { LastWriteWins } from './last-write-wins';
import { VectorClocks } from './vector-clocks';

export function conflictResolutionOf({ clock }: ClockOptions): ConflictResolution {
  return clock === 'vector' ? new VectorClocks() : new LastWriteWins(clock === 'hybrid');
}

/** Merges two records of a key without the cluster's settings, which offline tools do not have. */
export function mergeRecords(
  present: StoredRecord | undefined,
  incoming: StoredRecord,
): StoredRecord {
  const clock = incoming.version.vector === undefined ? 'wall' : 'vector';
  return conflictResolutionOf({ clock }).merge(present, incoming);
}
