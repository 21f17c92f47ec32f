/**
 * With `lsm` storage, the `snapshot` file holds no records. It states the WAL sequence number that
 * the table must have reached, so a lost or outdated table is detected. Its format version makes
 * `log` storage refuse the directory.
 */

import type { ChunkedFile } from '../chunked-file';
import { INSTALL_SNAPSHOT } from '../compaction';
import { type DiskTask, inOrder } from '../disk-task';
import { encodeHeader, TABLE_FORMAT_VERSION } from '../file-header';
import { NEW_SNAPSHOT } from '../file-names';
import { encodeTrailer, openSnapshot } from '../snapshot-format';
import { concatBytes } from '../wal-format';

/** Returns false if the disk is full. */
export function writeCheckpoint(number: number): DiskTask<boolean> {
  const trailer = encodeTrailer({ number, count: 0 }, true);
  const bytes = concatBytes([encodeHeader(TABLE_FORMAT_VERSION), trailer]);
  return inOrder([
    { kind: 'writeFile', file: NEW_SNAPSHOT, bytes },
    { kind: 'fsync', file: NEW_SNAPSHOT },
    ...INSTALL_SNAPSHOT,
  ]);
}

/** Returns the checkpoint's sequence number, or undefined if the file is corrupt. */
export function* readCheckpoint(file: ChunkedFile): DiskTask<number | undefined> {
  return (yield* openSnapshot(file, true)).trailer?.number;
}
