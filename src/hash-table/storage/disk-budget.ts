/**
 * Schedules compactions and throttles writes, so that disk usage stays below three times the size
 * of the live data (L) plus 64 MiB. The bound follows from these rules, ignoring constant terms:
 *
 * - Compaction starts when the snapshot and the WAL together reach 1.5 L.
 * - During compaction, the new WAL (of size W) may grow by one byte for every eight snapshot bytes
 *   written. The new snapshot is at most L + W, so W stays below L / 7.
 * - Recovery makes a temporary copy of the WAL. Peak usage is therefore 1.5 L + (L + W) + 2 W if
 *   the node restarts during a compaction, and 2 * 1.5 L otherwise.
 */

import { knob, type KnobSource } from '../../host/knob';

const MIB = 1024 * 1024;
/** The minimum amount of obsolete data on disk that justifies a compaction. */
const GARBAGE_BYTES_MIN = knob('compactionGarbageBytes', 16 * MIB, 1024);
/** During a compaction, the WAL may grow to this size before writes are throttled. */
const UNTHROTTLED_BYTES = knob('compactionUnthrottledBytes', 8 * MIB, 256, 'causesErrors');
const SNAPSHOT_BYTES_PER_LOG_BYTE = 8;
/**
 * The target size of a group commit, in bytes. Disk usage is checked only between commits, so large
 * commits would overshoot the limit.
 */
export const COMMIT_BYTES = knob('walCommitBytes', 2 * MIB, 1, 'limitsCommits');

export class DiskBudget {
  /** The total encoded size of the latest record of every key, in bytes. */
  liveBytes = 0;
  /** The combined size of the snapshot file and the previous WAL file (`log.old`), in bytes. */
  sealedBytes = 0;
  /** Bytes that the running compaction has written; undefined if none is running. */
  snapshotProgress: number | undefined;
  /**
   * After a compaction fails because the disk is full, the next one waits until the files contain
   * this many bytes of obsolete data.
   */
  private retryAtGarbage = 0;

  constructor(private readonly host: KnobSource) {}

  /**
   * Whether a compaction should start to limit disk usage.
   * @param isUnfinished whether the previous compaction was interrupted
   */
  isCompactionDue(logBytes: number, isUnfinished: boolean): boolean {
    const garbage = this.garbage(logBytes);
    if (garbage < this.retryAtGarbage) return false;
    if (isUnfinished && logBytes > UNTHROTTLED_BYTES.on(this.host)) return true;
    return garbage >= GARBAGE_BYTES_MIN.on(this.host) + this.liveBytes / 2;
  }

  /** Whether writes must wait for the running compaction to advance. */
  isThrottled(logBytes: number): boolean {
    const { snapshotProgress = Infinity } = this;
    return (
      logBytes > UNTHROTTLED_BYTES.on(this.host) + snapshotProgress / SNAPSHOT_BYTES_PER_LOG_BYTE
    );
  }

  /**
   * Called when a compaction ends.
   * @param ok whether it succeeded; false if the disk was full
   */
  onCompactionEnded(ok: boolean, logBytes: number): void {
    if (ok) this.sealedBytes = this.snapshotProgress!;
    this.snapshotProgress = undefined;
    this.retryAtGarbage = ok
      ? 0
      : this.garbage(logBytes) + GARBAGE_BYTES_MIN.on(this.host) + this.liveBytes / 8;
  }

  private garbage(logBytes: number): number {
    return this.sealedBytes + logBytes - this.liveBytes;
  }
}
