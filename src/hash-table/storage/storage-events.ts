/** Events that storage records in a run's history. */

import { counter, flag, oneOf, optional, text } from '../../host/base/fields';
import type { DiskOperation } from '../../host/host';
import { Catalog } from '../../host/base/message';
import { keyField, valueField, versionField } from '../data/record';
import type { StoredRecord, Version } from '../../host/stored-record';
import { FILES, type LogFile } from './file-names';

export type StorageEvent =
  /**
   * Recovery finished reading the disk and found `records` client keys. A `recalled` event follows
   * for each of them.
   */
  | { readonly kind: 'recovered'; readonly records: number }
  /** Recovery found this version of a key on disk. */
  | {
      readonly kind: 'recalled';
      readonly key: string;
      readonly version: Version;
      readonly deleted?: boolean | undefined;
      readonly value?: string | undefined;
    }
  /** A key's removal was submitted to the WAL, so the key may be absent after a restart. */
  | { readonly kind: 'removing'; readonly key: string }
  /** Recovery truncated `bytes` bytes of an incomplete write at this offset of the WAL. */
  | { readonly kind: 'tornTail'; readonly offset: number; readonly bytes: number }
  /**
   * Recovery found corruption at this offset, other than an incomplete last write. The node renames
   * all storage files as damaged and starts empty.
   */
  | { readonly kind: 'storageDamaged'; readonly file: LogFile; readonly offset: number }
  /** A file's format version is too new for this release. The node stops. */
  | { readonly kind: 'storageNewer'; readonly file: LogFile; readonly version: number }
  /** A disk operation failed, and the node stops. `file` is empty if the operation has no file. */
  | {
      readonly kind: 'diskFailed';
      readonly operation: DiskOperation['kind'];
      readonly file: string;
      /** The operating system's error code, such as EIO. Simulated disks have none. */
      readonly code?: string | undefined;
    }
  /** A real disk rejected an operation for lack of space. The node keeps running. */
  | {
      readonly kind: 'diskFull';
      readonly operation: DiskOperation['kind'];
      readonly file: string;
      readonly code: string;
    }
  /** The node found corruption in its table, has set the table aside, and restarts. */
  | { readonly kind: 'tableDamaged' }
  /**
   * A migration from `log` to `lsm` storage has imported this many entries. `percent` is 0 when it
   * starts or resumes, and 100 when it has finished.
   */
  | { readonly kind: 'migrating'; readonly entries: number; readonly percent: number }
  /** Compaction started. `records` is the number of records stored at that time. */
  | { readonly kind: 'snapshotBegun'; readonly records: number }
  /** Compaction finished: a snapshot has replaced the old WAL. */
  | { readonly kind: 'snapshotTaken'; readonly records: number };

const OPERATIONS: readonly DiskOperation['kind'][] = [
  'write',
  'remove',
  'scan',
  'append',
  'writeFile',
  'readFile',
  'fsync',
  'unlink',
  'truncate',
  'rename',
  'fsyncNames',
  'writeAgain',
  'tableOpen',
  'tableWrite',
  'tableFlush',
  'tableCompact',
];

/** Reports the value only without checksums, when the version does not vouch for it. */
export function recalledEvent(
  key: string,
  { version, deleted, value }: StoredRecord,
  isChecked: boolean,
): StorageEvent {
  if (!isChecked && !deleted) return { kind: 'recalled', key, version, deleted, value };
  return { kind: 'recalled', key, version, deleted: deleted || undefined };
}

const failedOperation = { operation: oneOf(...OPERATIONS), file: text(100) };

export const storageEvents = Catalog.of<StorageEvent>({
  recovered: { number: 96, fields: { records: counter } },
  recalled: {
    number: 97,
    fields: {
      key: keyField,
      version: versionField,
      deleted: optional(flag),
      value: optional(valueField),
    },
  },
  tornTail: { number: 98, fields: { offset: counter, bytes: counter } },
  storageDamaged: { number: 99, fields: { file: oneOf<LogFile>(...FILES), offset: counter } },
  snapshotBegun: { number: 100, fields: { records: counter } },
  snapshotTaken: { number: 101, fields: { records: counter } },
  removing: { number: 102, fields: { key: keyField } },
  storageNewer: { number: 103, fields: { file: oneOf<LogFile>(...FILES), version: counter } },
  diskFailed: { number: 104, fields: { ...failedOperation, code: optional(text(100)) } },
  diskFull: { number: 105, fields: { ...failedOperation, code: text(100) } },
  tableDamaged: { number: 106, fields: {} },
  migrating: { number: 107, fields: { entries: counter, percent: counter } },
});
