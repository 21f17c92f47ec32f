/** Moves buffered changes into the table, and retries operations while the disk is full. */

import type { TableOperation } from '../../../host/table';
import type { DiskTask } from '../disk-task';
import type { TableRecords } from './table-records';

/** The limits of the pause between two attempts to compact, in backoff intervals. */
const COMPACTION_BACKOFFS = { min: 25, max: 1_500 };

export class TableWriter {
  /** The number of operations that are waiting for disk space. */
  private blocked = 0;

  /** @param onFull called when an operation finds the disk full */
  constructor(
    private readonly records: TableRecords,
    private readonly onFull: () => void,
  ) {}

  get isFull(): boolean {
    return this.blocked > 0;
  }

  /** Writes all changes that are buffered now. */
  writeBatch(): DiskTask<void> {
    return this.untilDone(() => this.tryBatch());
  }

  /** Makes all changes that are buffered now durable. */
  *flush(): DiskTask<void> {
    yield* this.writeBatch();
    yield* this.untilDone(() => this.attempt({ kind: 'tableFlush' }));
  }

  /** Compacts the table once the disk has space for that. Writes continue meanwhile. */
  *compact(): DiskTask<void> {
    // The caller counts all deletes so far as compacted, so none of them may remain in the buffer.
    yield* this.writeBatch();
    const { min, max } = COMPACTION_BACKOFFS;
    for (let backoffs = min; ; backoffs = Math.min(2 * backoffs, max)) {
      const { liveBytes } = this.records.summary;
      if (yield* this.attempt({ kind: 'tableCompact', liveBytes })) return;
      for (let i = 0; i < backoffs; i++) yield 'backoff';
    }
  }

  /** Returns false if the disk is full. */
  *tryBatch(): DiskTask<boolean> {
    const batch = this.records.takeBatch();
    const ok = yield* this.attempt({ kind: 'tableWrite', changes: batch.changes });
    if (ok) this.records.rows.release(batch);
    return ok;
  }

  /** Returns false if the disk is full. */
  *attempt(operation: TableOperation): DiskTask<boolean> {
    const result = yield operation;
    if (!result.ok && result.reason === 'damaged') this.records.rows.fail('damaged');
    return result.ok;
  }

  /** Repeats a task until the disk has space for it. */
  *untilDone(task: () => DiskTask<boolean>): DiskTask<void> {
    if (yield* task()) return;
    this.blocked++;
    this.onFull();
    do yield 'backoff';
    while (!(yield* task()));
    this.blocked--;
  }
}
