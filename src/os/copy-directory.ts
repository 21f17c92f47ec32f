/** Copies a directory tree so that changes to the copy cannot affect the original. */

import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  type Stats,
  statSync,
  utimesSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

const ENTRIES_MAX = 10_000;
const MEGABYTES_MAX = 1000;

/**
 * Copies a directory recursively, following symbolic links. Skips hidden directories (such as
 * `.git`) and special files.
 * @throws Error if the source is unreadable or exceeds the size limits
 */
export function copyDirectory(from: string, to: string): void {
  let entries = 0;
  let bytes = 0;
  /**
   * Copies one file or directory.
   * @param source real path, with symbolic links resolved
   * @param ancestors enclosing directories, used to detect symbolic link cycles
   */
  const copy = (source: string, target: string, ancestors: readonly string[]): void => {
    if (ancestors.includes(source)) return;
    mkdirSync(target);
    for (const name of readdirSync(source)) {
      if (++entries > ENTRIES_MAX)
        throw new Error(
          `the directory exceeds the limit of ${ENTRIES_MAX} files; remove files that the build does not need`,
        );
      const path = join(source, name);
      const stats = statSync(path, { throwIfNoEntry: false });
      if (stats?.isDirectory() === true) {
        if (name.startsWith('.')) continue;
        copy(realpathSync.native(path), join(target, name), [...ancestors, source]);
      } else if (stats?.isFile() === true) {
        bytes += stats.size;
        if (bytes > MEGABYTES_MAX * 1e6)
          throw new Error(
            `the directory exceeds the size limit of ${MEGABYTES_MAX} MB; remove files that the build does not need`,
          );
        copyFile(path, join(target, name), stats);
      }
    }
  };
  // The target may be inside the source, so exclude its parent to avoid endless recursion.
  copy(realpathSync.native(from), to, [realpathSync.native(dirname(to))]);
}

/** Copies a file with its timestamps, which make uses to decide what to rebuild. */
function copyFile(from: string, to: string, { atime, mtime }: Stats): void {
  copyFileSync(from, to);
  utimesSync(to, atime, mtime);
}
