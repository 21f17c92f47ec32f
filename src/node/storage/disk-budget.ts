/**
 * Keeps the files within three times the live data (L) plus 64 MiB. Leaving constants aside:
 *
 * - Compaction starts when the snapshot and the WAL reach 1.5 L.
 * - While it runs, the new WAL (W) may grow by one byte for every eight snapshot bytes. The new snapshot holds at
 *   most L + W, so W stays below L / 7.
 * - A restart copies the WAL. The peak is 1.5 L + (L + W) + 2 W during a compaction, and 2 * 1.5 L outside one.
 */

const MIB = 1024 * 1024;
/** The minimum amount of obsolete data on disk that justifies a compaction. */
const GARBAGE_BYTES_MIN = 16 * MIB;
/** During a compaction, the WAL may grow to this size before writes are throttled. */
const UNTHROTTLED_BYTES = 8 * MIB;
const SNAPSHOT_BYTES_PER_LOG_BYTE = 8;
/**
 * The target size of a group commit. It bounds how far one commit can exceed the disk usage limits.
 */
export const COMMIT_BYTES = 2 * MIB;

export class DiskBudget {
  /** The encoded size of the current records. */
  liveBytes = 0;
  /** The size of the snapshot and the old WAL. */
  sealedBytes = 0;
  /** Bytes that the running compaction has written; undefined if none is running. */
  snapshotProgress: number | undefined;
  /**
   * After a compaction has failed on a full disk, the number of obsolete bytes at which to try
   * again.
   */
  private retryAtGarbage = 0;

  get isCompacting(): boolean {
    return this.snapshotProgress !== undefined;
  }

  /**
   * Whether a compaction should start to limit disk usage.
   * @param isUnfinished whether the previous compaction was interrupted
   */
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

  /**
   * Called when a compaction ends.
   * @param ok whether it succeeded; false if the disk was full
   */
  onCompactionEnded(ok: boolean, logBytes: number): void {
    if (ok) this.sealedBytes = this.snapshotProgress!;
    this.snapshotProgress = undefined;
    this.retryAtGarbage = ok ? 0 : this.garbage(logBytes) + GARBAGE_BYTES_MIN + this.liveBytes / 8;
  }

  private garbage(logBytes: number): number {
    return this.sealedBytes + logBytes - this.liveBytes;
  }
}
