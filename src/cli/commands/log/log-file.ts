/** Streams log files of any size in chunks. */

import { createReadStream, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { InputError } from '../../../common/input-error';
import { unreadable } from '../../../common/system-error';

const CHUNK_BYTES = 1 << 16;

/**
 * Returns `given` if it is a file, or the dbg.log inside it if it is a directory.
 * @throws InputError if the log does not exist
 */
export function resolveLogPath(given: string): string {
  const path = statsOf(given).isDirectory() ? join(given, 'dbg.log') : given;
  const stats = statsOf(path);
  // Reject devices, which may never reach end of file.
  if (stats.isFile() || stats.isFIFO()) return path;
  throw new InputError(path, 'the log must be a regular file or a pipe');
}

function statsOf(path: string): Stats {
  try {
    return statSync(path);
  } catch (error) {
    throw unreadable(path, error);
  }
}

/**
 * Yields the contents of a file in chunks.
 * @throws InputError if the file cannot be read
 */
export async function* readChunks(path: string): AsyncGenerator<Uint8Array> {
  try {
    yield* createReadStream(path, { highWaterMark: CHUNK_BYTES }) as AsyncIterable<Uint8Array>;
  } catch (error) {
    throw unreadable(path, error);
  }
}
