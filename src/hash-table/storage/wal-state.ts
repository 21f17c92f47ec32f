/** The interface between the WAL and the records that its changes are applied to. */

import type { StoredRecord } from '../../host/stored-record';
import type { DiskTask } from './disk-task';
import type { NewerFormat } from './recovery';
import type { FileDamage, ReplayResult, StoredFiles } from './replay';
import type { WalEntry } from './wal-format';

export interface Recovery extends ReplayResult {
  /** The number of client keys, which excludes system records. */
  readonly keys: number;
  /** The records to pass to the storage's listener. */
  readonly records: Iterator<readonly [string, StoredRecord], void>;
}

export interface WalState {
  /** The number of records, including system records. */
  readonly size: number;
  /** Returns the first file whose format this state cannot read, if any. */
  findNewerFormat(files: StoredFiles): NewerFormat | undefined;
  recover(files: StoredFiles): DiskTask<Recovery | FileDamage>;
  /** Starts without records, after damaged files have been renamed. */
  startEmpty(): DiskTask<Recovery>;
  /**
   * Applies a committed change.
   * @param bytes the size of its WAL entry
   */
  apply(entry: WalEntry, bytes: number): void;
  /** Whether the next commit may start, must wait, or must fail because the disk is full. */
  admission(logBytes: number): 'commit' | 'wait' | 'full';
  /**
   * Whether a snapshot must start before the next commit, to limit disk usage.
   * @param isUnfinished whether the previous snapshot was interrupted
   */
  needsSnapshot(logBytes: number, isUnfinished: boolean): boolean;
  /** Whether enough changes have accumulated for a snapshot. */
  hasChangesForSnapshot(changes: number): boolean;
  /** Called before the WAL is rotated for a snapshot. */
  onSnapshotBegun(): void;
  /** Called when a WAL file of this size has become the old WAL. */
  onRotated?(logBytes: number): void;
  /**
   * Makes all changes up to a sequence number durable, and deletes the old WAL. Returns false if
   * the disk is full.
   */
  snapshot(number: number): DiskTask<boolean>;
  onSnapshotEnded(ok: boolean, logBytes: number): void;
}
