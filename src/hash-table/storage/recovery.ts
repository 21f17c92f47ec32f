/** Rebuilds the records from the snapshot and the WAL. */

import { HashTrie } from '../../host/base/hash-trie';
import { INTERNAL_KEY_PREFIX } from '../data/record';
import type { StoredRecord } from '../../host/stored-record';
import type { KnobSource } from '../../host/knob';
import { ChunkedFile } from './chunked-file';
import type { DiskTask } from './disk-task';
import { FORMAT_VERSION } from './file-header';
import { type LogFile, OLD_WAL } from './file-names';
import type { WalEntry } from './wal-format';
import { type FileDamage, Replay, type ReplayResult, type StoredFiles } from './replay';
import { readWatermark } from './watermark';

export interface RecoveredState extends ReplayResult {
  readonly records: HashTrie<StoredRecord>;
  /** The number of client keys, which excludes system records. */
  readonly keys: number;
}

/** A file whose format version is too new for this release to read. */
export interface NewerFormat {
  readonly file: LogFile;
  readonly version: number;
}

/** @param hasWatermark whether to read the watermark too */
export function* openFiles(hasWatermark = true): DiskTask<StoredFiles> {
  return {
    snapshot: yield* ChunkedFile.open('snapshot'),
    oldLog: yield* ChunkedFile.open(OLD_WAL),
    log: yield* ChunkedFile.open('log'),
    watermark: hasWatermark ? yield* readWatermark() : 0,
  };
}

/**
 * The first file whose format version is too new for this release, if any.
 * @param alsoReadable a higher format version that the caller can read
 */
export function findNewerFormat(
  { snapshot, oldLog, log }: StoredFiles,
  alsoReadable?: number,
): NewerFormat | undefined {
  for (const [file, { version }] of [
    ['snapshot', snapshot],
    ['log', oldLog],
    ['log', log],
  ] as const) {
    if (version !== undefined && version > FORMAT_VERSION && version !== alsoReadable)
      return { file, version };
  }
  return undefined;
}

/** @param isChecked whether to verify checksums */
export function* recoverRecords(
  files: StoredFiles,
  isChecked: boolean,
  host: KnobSource = {},
): DiskTask<RecoveredState | FileDamage> {
  const records = new HashTrie<StoredRecord>();
  let keys = 0;
  const onEntry = (entry: WalEntry) => {
    const before = records.size;
    apply(records, entry);
    if (!entry.key.startsWith(INTERNAL_KEY_PREFIX)) keys += records.size - before;
  };
  const result = yield* new Replay(files, isChecked, onEntry, host).run();
  return 'file' in result ? result : { ...result, records, keys };
}

export function apply(
  records: HashTrie<StoredRecord>,
  { key, record }: Omit<WalEntry, 'number'>,
): void {
  if (record === undefined) records.delete(key);
  else records.set(key, record);
}
