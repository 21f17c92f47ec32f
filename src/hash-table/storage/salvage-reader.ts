/** Reads every valid entry of a damaged snapshot and WAL, and counts what is missing. */

import { HashTrie } from '../../host/base/hash-trie';
import type { StoredRecord } from '../../host/stored-record';
import type { ChunkedFile } from './chunked-file';
import type { DiskTask } from './disk-task';
import { FORMAT_VERSION, TABLE_FORMAT_VERSION } from './file-header';
import { isSnapshot } from './generations';
import type { WalEntry } from './wal-format';
import { WalReader } from './wal-reader';
import { apply } from './recovery';
import { openSnapshot } from './snapshot-format';

export interface FileReport {
  readonly file: string;
  /** The number of entries with a valid checksum. */
  readonly readable: number;
  /** The number of entries known to be missing, based on gaps in the sequence numbers. */
  readonly lost: number;
  readonly unreadableBytes: number;
  /** Whether the end of the file is damaged, so that more entries may be missing. */
  readonly isEndDamaged: boolean;
}

export class SalvageReader {
  readonly records = new HashTrie<StoredRecord>();
  /**
   * The sequence number of the last change read. Undefined if it is unknown because the snapshot's
   * trailer is damaged.
   */
  last: number | undefined = 0;
  /**
   * WAL entries up to this sequence number are skipped, because the snapshot includes them. It is 0
   * if the snapshot is missing or damaged.
   */
  private base = 0;

  /** The sequence number in the checkpoint of `lsm` storage; 0 if there is none or it is damaged. */
  checkpoint = 0;
  /** The sequence number of the first entry in the WAL. */
  private first: number | undefined;
  /** Whether the snapshot is one of `log` storage, or an `lsm` checkpoint that precedes all changes. */
  private isSelfContained = false;

  /** The sequence number that a table must have reached to complete these files. */
  get tableNumber(): number {
    return this.checkpoint > 0 ? this.checkpoint : (this.first ?? 1) - 1;
  }

  /** Whether a table may hold records that these files lack. */
  get needsTable(): boolean {
    return this.checkpoint > 0 || (!this.isSelfContained && this.first !== 1);
  }

  /**
   * Reads the valid entries of one file. Call it for a snapshot and then its WAL files, oldest
   * first.
   */
  read(file: ChunkedFile): DiskTask<FileReport> {
    return isSnapshot(file.name) ? this.readSnapshot(file) : this.readLog(file);
  }

  private *readSnapshot(file: ChunkedFile): DiskTask<FileReport> {
    const { reader, trailer } = yield* openSnapshot(file, true);
    const counts = yield* scan(reader, (entry) => {
      apply(this.records, entry);
    });
    const lost = (trailer?.count ?? reader.last ?? 0) - counts.readable;
    this.last = trailer?.number;
    this.isSelfContained =
      file.version === FORMAT_VERSION || counts.readable > 0 || this.last === 0;
    if (file.version === TABLE_FORMAT_VERSION) this.checkpoint = this.last ?? 0;
    if (lost === 0) this.base = this.last ?? 0;
    return { file: file.name, ...counts, lost, isEndDamaged: trailer === undefined };
  }

  private *readLog(file: ChunkedFile): DiskTask<FileReport> {
    const reader = new WalReader(file, true);
    let lost = 0;
    const counts = yield* scan(reader, (entry) => {
      this.first ??= entry.number;
      const { last = entry.number } = this;
      lost += Math.max(0, entry.number - last - 1);
      this.last = Math.max(last, entry.number);
      if (entry.number > this.base) apply(this.records, entry);
    });
    return { file: file.name, ...counts, lost, isEndDamaged: reader.end < file.size };
  }
}

function* scan(
  reader: WalReader,
  onEntry: (entry: WalEntry) => void,
): DiskTask<Pick<FileReport, 'readable' | 'unreadableBytes'>> {
  const counts = { readable: 0, unreadableBytes: 0 };
  for (;;) {
    for (let entry = yield* reader.read(); entry !== undefined; entry = yield* reader.read()) {
      counts.readable++;
      onEntry(entry);
    }
    const from = reader.end;
    const hasMore = yield* reader.skipDamage();
    counts.unreadableBytes += (hasMore ? reader.end : reader.limit) - from;
    if (!hasMore) return counts;
  }
}
