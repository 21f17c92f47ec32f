/** Separates a data directory from its copies that are made of hard links, as by `cp -al`. */

import { createReadStream, statSync } from 'node:fs';
import { join } from 'node:path';
import { WATERMARK } from '../../hash-table/storage/file-names';
import { replaceFile } from './identity-file';

/**
 * Gives the directory its own copies of the files that a node changes in place. Otherwise the other
 * directory's watermark would pass the end of its WAL, and it would count as damaged.
 * @throws InputError if a copy cannot be written
 */
export async function breakHardLinks(directory: string): Promise<void> {
  for (const name of ['log', WATERMARK]) {
    const path = join(directory, name);
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isFile() === true && stats.nlink > 1)
      await replaceFile(directory, name, chunksOf(path));
  }
}

/** Opens the file only once it is read, so that the reader gets any error. */
async function* chunksOf(path: string): AsyncGenerator<Buffer> {
  yield* createReadStream(path);
}
