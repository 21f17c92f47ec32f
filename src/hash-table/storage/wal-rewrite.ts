/**
 * Rewrites the WAL during recovery to make sure that it is on disk. If an fsync failed before the
 * restart, the page cache may return data that was never written, and another fsync would not write
 * it.
 */

import type { FileOperation } from '../../host/host';
import { CHUNK_BYTES, type ChunkedFile } from './chunked-file';
import { type DiskTask, inOrder, SYNC_DIRECTORY, untilDone } from './disk-task';
import { NEW_WAL } from './file-names';

/**
 * Rewrites the first `size` bytes of the WAL and discards the rest. Uses a temporary file, or
 * overwrites in place if the disk is full.
 */
export function* rewriteWal(log: ChunkedFile, size: number): DiskTask<void> {
  const isCopied = yield* writeChunks(log, size, (bytes, offset) => {
    return { kind: offset === 0 ? 'writeFile' : 'append', file: NEW_WAL, bytes };
  });
  const rename: FileOperation = { kind: 'rename', file: NEW_WAL, to: log.name };
  if (isCopied && (yield* inOrder([{ kind: 'fsync', file: NEW_WAL }, rename, SYNC_DIRECTORY])))
    return;
  yield* untilDone(() => overwrite(log, size));
}

function* overwrite(log: ChunkedFile, size: number): DiskTask<boolean> {
  const file = log.name;
  return (
    (yield { kind: 'unlink', file: NEW_WAL }).ok &&
    (yield* writeChunks(log, size, (bytes, offset) => ({
      kind: 'writeAgain',
      file,
      bytes,
      offset,
    }))) &&
    (yield* inOrder([{ kind: 'truncate', file, size }, { kind: 'fsync', file }, SYNC_DIRECTORY]))
  );
}

function* writeChunks(
  source: ChunkedFile,
  size: number,
  write: (bytes: Uint8Array, offset: number) => FileOperation,
): DiskTask<boolean> {
  for (let offset = 0; offset === 0 || offset < size; offset += CHUNK_BYTES) {
    const bytes = yield* source.read(offset, Math.min(CHUNK_BYTES, size - offset));
    if (!(yield write(bytes, offset)).ok) return false;
  }
  return true;
}
