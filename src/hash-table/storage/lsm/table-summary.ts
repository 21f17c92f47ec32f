/** The totals of a table. Every batch stores them, so recovery does not have to read the records. */

import { counter, listOf, struct, text } from '../../../host/base/fields';
import { NO_VERSION, storageKeyField, versionField } from '../../data/record';
import type { Version } from '../../../host/stored-record';

export interface CollectionSize {
  /** The prefix that the names of the collection's records share. */
  readonly prefix: string;
  count: number;
}

export interface TableSummary {
  /** The WAL sequence number of the last change in the table. */
  number: number;
  tombstones: number;
  /** The number of values that have a TTL. */
  expiring: number;
  /** The total size of all keys and records. */
  liveBytes: number;
  /** By how much deletes and overwrites have reduced `liveBytes` since the last full compaction. */
  freedBytes: number;
  /** The highest version that was ever stored. */
  newest: Version;
  /** The collections that are not empty. */
  collections: readonly CollectionSize[];
  /** During a migration, a fingerprint of the files that are being imported; otherwise empty. */
  source: string;
  /** During a migration, the number of entries imported so far. */
  imported: number;
}

export const summaryField = struct<TableSummary>({
  number: counter,
  tombstones: counter,
  expiring: counter,
  liveBytes: counter,
  freedBytes: counter,
  newest: versionField,
  collections: listOf(struct<CollectionSize>({ prefix: storageKeyField, count: counter }), 0xffff),
  source: text(200),
  imported: counter,
});

export function emptySummary(): TableSummary {
  return {
    number: 0,
    tombstones: 0,
    expiring: 0,
    liveBytes: 0,
    freedBytes: 0,
    newest: NO_VERSION,
    collections: [],
    source: '',
    imported: 0,
  };
}
