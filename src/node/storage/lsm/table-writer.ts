/** Moves buffered changes into the table, and retries operations while the disk is full. */

import type { TableOperation } from '../../table';
import type { DiskTask } from '../disk-task';
import type { TableRecords } from './table-records';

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
