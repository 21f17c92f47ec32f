/** The system record that tells lost storage from an empty store. `IdentityRecord` maintains it. */

import { INTERNAL_KEY_PREFIX, type StoredRecord } from './record';

export const IDENTITY_KEY = `${INTERNAL_KEY_PREFIX}identity`;
/** The value of the data loss marker on a node that has never lost its storage. */
export const MARKER_INTACT = 'whole';
/** The value of the data loss marker while the node needs a rebuild. */
export const MARKER_DATA_MISSING = 'lacking';

/** Whether a node with this stored data loss marker can serve requests without a rebuild. */
export function isDataComplete(marker: StoredRecord | undefined): boolean {
  return marker !== undefined && marker.value !== MARKER_DATA_MISSING;
}
