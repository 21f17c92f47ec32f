/** What storage that is a log records for the history of a run. */

import { counter, oneOf, optional, text } from '../fields';
import type { DiskOperation } from '../host';
import { Catalogue } from '../message';
import { keyField, type Version, versionField } from '../store/record';
import { FILES, type LogFile } from './log-files';

export type StorageEvent =
  /**
   * Storage was read back after a start: so many records. What a replica stored before, and is not
   * told of as `recalled` now, is lost.
   */
  | { readonly kind: 'recovered'; readonly records: number }
  /** A record that was read back, with its version; each of them right after `recovered`. */
  | { readonly kind: 'recalled'; readonly key: string; readonly version: Version }
  /** The log is to forget a key: from here on it may be gone. */
  | { readonly kind: 'removing'; readonly key: string }
  /** The end of the log, from this offset on, was no whole entry: so many bytes were cut off. */
  | { readonly kind: 'tornTail'; readonly offset: number; readonly bytes: number }
  /**
   * A file does not hold from this offset on what was written, and more than its end is concerned.
   * Nothing of the storage is trusted: its files are set aside, and the node starts with none of it.
   */
  | { readonly kind: 'storageDamaged'; readonly file: LogFile; readonly offset: number }
  /** A file is in a later version of the format than this program knows: the node ends. */
  | { readonly kind: 'storageNewer'; readonly file: LogFile; readonly version: number }
  /** The disk failed to do something, of a file where one is named: the node ends. */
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
  /** A snapshot of so many records is about to be written. */
  | { readonly kind: 'snapshotBegun'; readonly records: number }
  /** A snapshot of so many records has taken the place of the log. */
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
];

const failedOperation = { operation: oneOf(...OPERATIONS), file: text(100) };

export const storageEvents = Catalogue.of<StorageEvent>({
  recovered: { number: 96, fields: { records: counter } },
  recalled: { number: 97, fields: { key: keyField, version: versionField } },
  tornTail: { number: 98, fields: { offset: counter, bytes: counter } },
  storageDamaged: { number: 99, fields: { file: oneOf<LogFile>(...FILES), offset: counter } },
  snapshotBegun: { number: 100, fields: { records: counter } },
  snapshotTaken: { number: 101, fields: { records: counter } },
  removing: { number: 102, fields: { key: keyField } },
  storageNewer: { number: 103, fields: { file: oneOf<LogFile>(...FILES), version: counter } },
  diskFailed: { number: 104, fields: { ...failedOperation, code: optional(text(100)) } },
  diskFull: { number: 105, fields: { ...failedOperation, code: text(100) } },
});
