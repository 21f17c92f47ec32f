/** Reads and checks the entries of the snapshot and the WAL, in chunks to limit memory use. */

import type { ChunkedFile } from './chunked-file';
import type { DiskTask } from './disk-task';
import type { LogFile } from './file-names';
import { openSnapshot } from './snapshot-format';
import type { WalEntry } from './wal-format';
import { WalReader } from './wal-reader';
import { knob, type KnobSource } from '../../host/knob';

/** The number of entries to replay before yielding to other events: a few milliseconds of work. */
export const ENTRIES_PER_BATCH = knob('recoveryEntriesPerBatch', 1_000, 1);

export interface StoredFiles {
  readonly snapshot: ChunkedFile;
  /** The previous WAL file. It exists only if a compaction was interrupted. */
  readonly oldLog: ChunkedFile;
  readonly log: ChunkedFile;
  /** A sequence number that the snapshot or the WAL must reach. */
  readonly watermark: number;
}

/** The result of successfully replaying the snapshot and the WAL. */
export interface ReplayResult {
  /** The sequence number of the last replayed change. */
  readonly number: number;
  /** The offset just after the last valid WAL entry. */
  readonly end: number;
  readonly tornBytes: number;
  /**
   * The number of bytes at the start of the WAL file to keep. Recovery discards the rest of the
   * file.
   */
  readonly logBytes: number;
  /** The number of changes in the WAL that the snapshot does not include. */
  readonly changes: number;
}

/** A corrupt file, and the offset at which the corruption starts. */
export interface FileDamage {
  readonly file: LogFile;
  readonly offset: number;
}

export class Replay {
  /** The snapshot includes every change up to this sequence number. */
  private base = 0;
  private last = 0;
  private changes = 0;
  private reads = 0;

  /**
   * @param isChecked whether to verify checksums
   * @param apply receives the snapshot's records, then the later changes in order
   */
  constructor(
    private readonly files: StoredFiles,
    private readonly isChecked: boolean,
    private readonly apply: (entry: WalEntry, source: LogFile) => void,
    private readonly host: KnobSource = {},
  ) {}

  *run(): DiskTask<ReplayResult | FileDamage> {
    return (yield* this.readSnapshot()) ?? (yield* this.runAfter(this.base));
  }

  /**
   * Ignores the snapshot, and replays only the changes after a sequence number.
   * @param checkpoint the sequence number up to which WAL files may have been deleted
   */
  *runAfter(base: number, checkpoint = base): DiskTask<ReplayResult | FileDamage> {
    this.base = this.last = base;
    const { oldLog, log, watermark } = this.files;
    const oldReader = new WalReader(oldLog, this.isChecked);
    const reader = new WalReader(log, this.isChecked);
    const damage =
      // Treat a torn write in the old WAL as corruption, because that file was synced before the
      // current WAL was created.
      (yield* this.replay(oldReader, false)) ?? (yield* this.replay(reader, true));
    if (damage !== undefined) return damage;
    if (Math.max(checkpoint, oldReader.last ?? 0, reader.last ?? 0) < watermark)
      return { file: 'log', offset: reader.end };
    const { last: number, changes } = this;
    const { end, last = number } = reader;
    // Discard a WAL that is older than the snapshot, because appending to it would leave a gap in
    // its sequence numbers.
    const logBytes = last < number ? 0 : end;
    return { number, end, tornBytes: log.size - end, logBytes, changes };
  }

  private *readSnapshot(): DiskTask<FileDamage | undefined> {
    const { snapshot } = this.files;
    if (!snapshot.exists) return undefined;
    const { reader, trailer } = yield* openSnapshot(snapshot, this.isChecked);
    if (snapshot.version === undefined || trailer === undefined)
      return { file: 'snapshot', offset: 0 };
    this.base = trailer.number;
    for (;;) {
      if (this.countRead()) yield 'pause';
      const entry = yield* reader.read();
      if (entry === undefined) break;
      this.apply(entry, 'snapshot');
    }
    const isComplete = reader.end === reader.limit && (reader.last ?? 0) === trailer.count;
    return isComplete ? undefined : { file: 'snapshot', offset: reader.end };
  }

  private *replay(reader: WalReader, mayBeTorn: boolean): DiskTask<FileDamage | undefined> {
    for (;;) {
      if (this.countRead()) yield 'pause';
      const entry = yield* reader.read();
      if (entry === undefined) break;
      // A gap in the sequence numbers means that changes are missing between the previous file and
      // this one.
      if (entry.number > this.last + 1) return { file: 'log', offset: 0 };
      this.last = Math.max(this.last, entry.number);
      if (entry.number <= this.base) continue;
      this.apply(entry, 'log');
      this.changes++;
    }
    const rest = yield* reader.classifyTail(this.last);
    const isDamaged = rest === 'damaged' || (rest === 'torn' && !mayBeTorn);
    return isDamaged ? { file: 'log', offset: reader.end } : undefined;
  }

  /** Counts one entry read. Returns true when recovery should yield to other events. */
  private countRead(): boolean {
    const before = this.reads++;
    return before > 0 && before % ENTRIES_PER_BATCH.on(this.host) === 0;
  }
}
