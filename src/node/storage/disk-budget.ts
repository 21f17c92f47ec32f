/**
 * Keeps the files within three times the live data (L) plus 64 MiB. Leaving constants aside:
 *
 * - Compaction starts when the snapshot and the WAL reach 1.5 L.
 * - While it runs, the new WAL (W) may grow by one byte for every eight snapshot bytes. The new snapshot holds at
 *   most L + W, so W stays below L / 7.
 * - A restart copies the WAL. The peak is 1.5 L + (L + W) + 2 W during a compaction, and 2 * 1.5 L outside one.
 */

const MIB = 1024 * 1024;
/** Less garbage than this is not worth a compaction. */
const GARBAGE_BYTES_MIN = 16 * MIB;
/** During a compaction, the WAL grows this far before any write is delayed. */
const UNTHROTTLED_BYTES = 8 * MIB;
const SNAPSHOT_BYTES_PER_LOG_BYTE = 8;
/** A group commit ends with the entry that reaches this size, which bounds the overshoot of the limits above. */
export const COMMIT_BYTES = 2 * MIB;

export class DiskBudget {
  /** The encoded size of the current records. */
  liveBytes = 0;
  /** The size of the snapshot and the old WAL. */
  sealedBytes = 0;
  /** Bytes that the running compaction has written; undefined if none is running. */
  snapshotProgress: number | undefined;
  /** After a compaction found the disk full, the amount of garbage at which to try again. */
  private retryAtGarbage = 0;

  get isCompacting(): boolean {
    return this.snapshotProgress !== undefined;
  }

  /** @param isUnfinished whether the previous compaction was interrupted */
  isCompactionDue(logBytes: number, isUnfinished: boolean): boolean {
    const garbage = this.garbage(logBytes);
    if (this.isCompacting || garbage < this.retryAtGarbage) return false;
    if (isUnfinished && logBytes > UNTHROTTLED_BYTES) return true;
    return garbage >= GARBAGE_BYTES_MIN + this.liveBytes / 2;
  }

  /** Whether writes must wait for the running compaction to advance. */
  isThrottled(logBytes: number): boolean {
    const { snapshotProgress = Infinity } = this;
    return logBytes > UNTHROTTLED_BYTES + snapshotProgress / SNAPSHOT_BYTES_PER_LOG_BYTE;
  }

  /** @param ok false if the disk was full */
  onCompactionEnded(ok: boolean, logBytes: number): void {
    if (ok) this.sealedBytes = this.snapshotProgress!;
    this.snapshotProgress = undefined;
    this.retryAtGarbage = ok ? 0 : this.garbage(logBytes) + GARBAGE_BYTES_MIN + this.liveBytes / 8;
  }

  private garbage(logBytes: number): number {
    return this.sealedBytes + logBytes - this.liveBytes;
  }
}
