/** Opens the table and brings it up to date: by WAL replay, or by migration from `log` storage. */

import type { Host } from '../../../host/host';
import { crc32 } from '../../../host/base/crc32';
import { type DiskTask, RESUME } from '../disk-task';
import { abortOnDiskError } from '../disk-task-runner';
import { TABLE_FORMAT_VERSION } from '../file-header';
import { TABLE } from '../../../host/table';
import { type FileDamage, Replay, type ReplayResult, type StoredFiles } from '../replay';
import type { WalEntry } from '../wal-format';
import { readCheckpoint, writeCheckpoint } from './checkpoint-file';
import { ROW } from './row-format';
import type { TableRecords } from './table-records';
import { emptySummary, summaryField } from './table-summary';
import type { TableWriter } from './table-writer';
import { recordEvent } from '../../../host/base/events';
import { knob } from '../../../host/knob';

/** The number of entries that a migration imports between two progress events. */
const ENTRIES_PER_REPORT = 100_000;
/** During recovery, the write buffer is emptied when it has reached this size. */
const BATCH_BYTES = knob('tableRecoveryBatchBytes', 256 * 1024, 1, 'causesErrors');

type Outcome = ReplayResult | FileDamage;

export class TableRecovery {
  private isEmpty = true;

  /** @param isChecked whether to verify the checksums of the WAL */
  constructor(
    private readonly host: Host,
    private readonly records: TableRecords,
    private readonly writer: TableWriter,
    private readonly isChecked: boolean,
  ) {}

  /** If it returns damage, the table has been set aside and `records` must be cleared. */
  *run(files: StoredFiles): DiskTask<Outcome> {
    yield* this.open();
    const hasCheckpoint = files.snapshot.version === TABLE_FORMAT_VERSION;
    const outcome = yield* hasCheckpoint ? this.replay(files) : this.migrate(files);
    if ('file' in outcome && !this.isEmpty) this.setAside();
    return outcome;
  }

  private *open(): DiskTask<void> {
    const { records, writer } = this;
    yield* writer.untilDone(() => writer.attempt({ kind: 'tableOpen' }));
    const summary = records.rows.get(ROW.summary, summaryField);
    this.isEmpty = summary === undefined;
    records.summary = summary ?? emptySummary();
  }

  private *replay(files: StoredFiles): DiskTask<Outcome> {
    const { summary, index } = this.records;
    const checkpoint = yield* readCheckpoint(files.snapshot);
    if (checkpoint === undefined) return { file: 'snapshot', offset: 0 };
    if (summary.number < checkpoint) return { file: TABLE, offset: 0 };
    index.sums.load();
    summary.source = '';
    const replay = new Replay(files, this.isChecked, ({ key, record, number }) => {
      this.records.set(key, record);
      summary.number = number;
    });
    return yield* this.withBatches(replay.runAfter(summary.number, checkpoint));
  }

  /**
   * Imports the files of `log` storage, which a new data directory lacks. They are not modified
   * until the checkpoint replaces the snapshot, so an interrupted migration can resume.
   */
  private *migrate(files: StoredFiles): DiskTask<Outcome> {
    const { records, writer } = this;
    const source = fingerprintOf(files);
    if (!this.isEmpty && records.summary.source !== source) {
      this.setAside();
      yield* this.open();
    }
    const { summary } = records;
    records.index.sums.load();
    summary.source = source;
    let entries = 0;
    const importEntry = ({ key, record }: WalEntry) => {
      if (++entries <= summary.imported) return;
      records.set(key, record);
      summary.imported = entries;
      if (entries % ENTRIES_PER_REPORT === 0) this.report(entries, percentRead(files));
    };
    const hasData = files.snapshot.exists || files.oldLog.exists || files.log.exists;
    if (hasData) this.report(summary.imported, 0);
    const outcome = yield* this.withBatches(new Replay(files, this.isChecked, importEntry).run());
    if ('file' in outcome) return outcome;
    summary.number = outcome.number;
    yield* writer.flush();
    yield* writer.untilDone(() => writeCheckpoint(outcome.number));
    summary.source = '';
    if (hasData) this.report(entries, 100);
    return { ...outcome, changes: 0, logBytes: 0 };
  }

  /** Runs a replay, and writes the buffer to the table between its steps. */
  private *withBatches(replay: DiskTask<Outcome>): DiskTask<Outcome> {
    for (let result = RESUME; ;) {
      const step = replay.next(result);
      if (this.records.rows.bytes >= BATCH_BYTES.on(this.host)) {
        this.isEmpty = false;
        yield* this.writer.writeBatch();
      }
      if (step.done === true) return step.value;
      result = yield step.value;
    }
  }

  private setAside(): void {
    if (!this.host.disk.table!.setAside()) abortOnDiskError(this.host, 'rename', TABLE);
  }

  private report(entries: number, percent: number): void {
    recordEvent(this.host, { kind: 'migrating', entries, percent });
  }
}

/** Any change by `log` storage alters the size or the beginning of a file. */
function fingerprintOf({ snapshot, oldLog, log }: StoredFiles): string {
  return [snapshot, oldLog, log].map(({ size, chunk }) => `${size}:${crc32(chunk)}`).join();
}

function percentRead({ snapshot, oldLog, log }: StoredFiles): number {
  const read = snapshot.start + oldLog.start + log.start;
  return Math.floor((100 * read) / (snapshot.size + oldLog.size + log.size));
}
