/** The system record that tells lost storage from an empty store. `IdentityRecord` maintains it. */

import { INTERNAL_KEY_PREFIX, NO_VERSION } from './record';
import type { StoredRecord } from '../../host/stored-record';

export const IDENTITY_KEY = `${INTERNAL_KEY_PREFIX}identity`;
/** The value of the data loss marker on a node that has never lost its storage. */
export const MARKER_INTACT = 'whole';
/** The value of the data loss marker while the node needs a rebuild. */
export const MARKER_DATA_MISSING = 'lacking';

/**
 * @param isDamaged whether the missing data was in this data directory, and the operator has not
 * accepted its loss. It is stored in the version.
 */
export function lossMarker(value: string, isDamaged = false): StoredRecord {
  return {
    version: isDamaged ? { ...NO_VERSION, timestamp: 1 } : NO_VERSION,
    deleted: false,
    value,
  };
}

export function recordsDamage(marker: StoredRecord): boolean {
  return marker.version.timestamp > 0;
}

/** Whether a node with this stored data loss marker can serve requests without a rebuild. */
export function isDataComplete(marker: StoredRecord | undefined): boolean {
  return marker !== undefined && marker.value !== MARKER_DATA_MISSING;
}
