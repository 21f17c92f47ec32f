/**
 * The state of `lsm` storage: the records are in a table, which is durable only up to its last
 * flush. A snapshot is therefore a checkpoint: it flushes the table and deletes the old WAL.
 */

import type { Host } from '../../../host/host';
import type { StoredRecord } from '../../../host/stored-record';
import { TABLE, type TableFailure } from '../../../host/table';
import { REMOVE_OLD_WAL } from '../compaction';
import { recalledEvent } from '../storage-events';
import { type DiskTask, inOrder } from '../disk-task';
import { abortOnDiskError, type DiskTaskRunner } from '../disk-task-runner';
import { TABLE_FORMAT_VERSION } from '../file-header';
import { findNewerFormat, type NewerFormat, openFiles } from '../recovery';
import type { FileDamage, StoredFiles } from '../replay';
import type { WalEntry } from '../wal-format';
import type { Recovery, WalState } from '../wal-state';
import type { WalStorageOptions } from '../wal-storage';
import { BufferedTable } from './buffered-table';
import { writeCheckpoint } from './checkpoint-file';
import { TableRecords, type TableRecordsOptions } from './table-records';
import { TableRecovery } from './table-recovery';
import { TableWriter } from './table-writer';
import { recordEvent } from '../../../host/base/events';
import { knob } from '../../../host/knob';

const MIB = 1024 * 1024;
/** The write buffer is written to the table at this size, or after `snapshotEvery / 4` changes. */
const BATCH_BYTES = knob('tableBatchBytes', MIB / 4, 512);
/** Commits wait while the write buffer holds more than this many batches. */
const BUFFER_BATCHES_MAX = knob('tableBufferedBatches', 16, 1, 'causesErrors');
/** A checkpoint starts when the WAL reaches this size, which bounds the time of a restart. */
const CHECKPOINT_LOG_BYTES = knob('tableCheckpointLogBytes', 16 * MIB, 1024);
/** Commits wait for a running checkpoint while the WAL is larger than this. */
const LOG_BYTES_MAX = knob('tableLogBytes', 48 * MIB, 1024, 'causesErrors');
/** The table is fully compacted once deletes have freed this much plus a quarter of the live data. */
const FREED_BYTES_MIN = knob('tableFreedBytes', 4 * MIB, 64);

export interface TableStateOptions extends WalStorageOptions, TableRecordsOptions {
  readonly reportsRecovered: boolean;
}

export class TableState implements WalState {
  readonly records: TableRecords;
  /** Whether recovery has finished. Until then, the records must not be read. */
  isRecovered = false;
  private readonly writer: TableWriter;
  private unwrittenChanges = 0;
  private isWriting = false;
  private isCheckpointing = false;
  private isCompacting = false;
  private hasRotationFailed = false;

  /** @param onProgress called when a commit that had to wait may be able to start, or must fail */
  constructor(
    private readonly host: Host,
    private readonly options: TableStateOptions,
    private readonly disk: DiskTaskRunner,
    private readonly onProgress: () => void,
  ) {
    const rows = new BufferedTable(host.disk.table!, (failure) => this.fail(failure));
    this.records = new TableRecords(rows, options, host);
    this.writer = new TableWriter(this.records, onProgress);
  }

  get size(): number {
    return this.records.index.size;
  }

  findNewerFormat(files: StoredFiles): NewerFormat | undefined {
    return findNewerFormat(files, TABLE_FORMAT_VERSION);
  }

  *recover(files: StoredFiles): DiskTask<Recovery | FileDamage> {
    const { host, records, writer, options } = this;
    const outcome = yield* new TableRecovery(host, records, writer, options.checksum).run(files);
    if ('file' in outcome) return outcome;
    // Read everything before recovery is reported, because a read can still find damage.
    const recalled = options.reportsRecovered ? [...records.clientRecords()] : [];
    const loaded = [...records.systemRecords()];
    for (const { prefix } of records.summary.collections)
      loaded.push(records.systemRecords(prefix).next().value!);
    this.isRecovered = true;
    return { ...outcome, keys: this.size, records: this.load(recalled, loaded) };
  }

  *startEmpty(): DiskTask<Recovery> {
    this.records.clear();
    const outcome = yield* this.recover(yield* openFiles(false));
    return 'file' in outcome ? this.host.abort() : outcome;
  }

  apply({ key, record, number }: WalEntry): void {
    this.records.set(key, record);
    this.records.summary.number = number;
    this.unwrittenChanges++;
    this.hasRotationFailed = false;
    this.writeIfDue();
  }

  admission(logBytes: number): 'commit' | 'wait' | 'full' {
    const isLogTooLong = this.isCheckpointing && logBytes > LOG_BYTES_MAX.on(this.host);
    const bytesMax = BUFFER_BATCHES_MAX.on(this.host) * BATCH_BYTES.on(this.host);
    if (!isLogTooLong && this.records.rows.bytes <= bytesMax) return 'commit';
    // Recovery fills the buffer without `apply`, so no write may have started yet.
    this.writeIfDue();
    return this.writer.isFull ? 'full' : 'wait';
  }

  needsSnapshot(logBytes: number, isUnfinished: boolean): boolean {
    // If the disk is too full to rotate the WAL, try again only after the next commit.
    if (this.hasRotationFailed) return false;
    return isUnfinished || logBytes >= CHECKPOINT_LOG_BYTES.on(this.host) || this.isCompactionDue;
  }

  hasChangesForSnapshot(changes: number): boolean {
    return changes >= this.options.snapshotEvery;
  }

  onSnapshotBegun(): void {
    this.isCheckpointing = true;
  }

  *snapshot(number: number): DiskTask<boolean> {
    const { renameBeforeTruncate } = this.options;
    if (!renameBeforeTruncate) yield REMOVE_OLD_WAL;
    yield* this.writer.flush();
    yield* this.writer.untilDone(() => writeCheckpoint(number));
    if (renameBeforeTruncate) yield* this.writer.untilDone(() => inOrder([REMOVE_OLD_WAL]));
    return true;
  }

  onSnapshotEnded(ok: boolean): void {
    this.isCheckpointing = false;
    this.hasRotationFailed = !ok;
    if (ok && this.isCompactionDue) this.compact();
  }

  private *load(
    recalled: readonly (readonly [string, StoredRecord])[],
    loaded: readonly (readonly [string, StoredRecord])[],
  ): Generator<readonly [string, StoredRecord], void> {
    for (const [key, record] of recalled)
      recordEvent(this.host, recalledEvent(key, record, this.options.checksum));
    yield* loaded;
  }

  private writeIfDue(): void {
    const hasChanges = 4 * this.unwrittenChanges >= this.options.snapshotEvery;
    if (this.isWriting || !(hasChanges || this.records.rows.bytes >= BATCH_BYTES.on(this.host)))
      return;
    this.isWriting = true;
    this.unwrittenChanges = 0;
    this.disk.start(this.writer.writeBatch(), () => {
      this.isWriting = false;
      this.writeIfDue();
      this.onProgress();
    });
  }

  /** The engine compacts only as it receives writes, so deletes alone would not free disk space. */
  private get isCompactionDue(): boolean {
    const { freedBytes, liveBytes } = this.records.summary;
    return !this.isCompacting && freedBytes >= FREED_BYTES_MIN.on(this.host) + liveBytes / 4;
  }

  private compact(): void {
    const { summary } = this.records;
    const { freedBytes } = summary;
    this.isCompacting = true;
    this.disk.start(this.writer.compact(), () => {
      this.isCompacting = false;
      summary.freedBytes -= freedBytes;
      this.onProgress();
    });
  }

  /**
   * Stops the node in the middle of a handler, because it cannot know what the table contains. A
   * damaged table is set aside first, so the next boot finds its data missing and rebuilds it.
   */
  private fail(failure: TableFailure): never {
    const { host } = this;
    if (failure === 'failed') return abortOnDiskError(host, 'readFile', TABLE);
    if (!host.disk.table!.setAside()) return abortOnDiskError(host, 'rename', TABLE);
    recordEvent(this.host, { kind: 'tableDamaged' });
    host.reboot?.();
    return host.abort();
  }
}
