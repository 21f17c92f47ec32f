/** Finds and opens the files that `--record` writes. */

import { closeSync, openSync, readdirSync, readSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { InputError } from '../common/input-error';
import { RECORDING_EXTENSION } from '../recording/format/blocks';
import { describeEnding, Recording, type RecordingFile } from '../recording/recording';
import { describeSystemError } from '../common/system-error';

/** `cluster --record` gives each node a subdirectory. */
const SEARCH_DEPTH = 2;

export interface OpenedRecordings {
  /** At least one, in the order of their file names within each directory. */
  readonly recordings: readonly Recording[];
  /** A sentence for each file that ends or is damaged before its first step. */
  readonly unreadable: readonly string[];
}

/** Whether a path is a recording, or a directory that contains recordings. */
export function isRecordingPath(path: string): boolean {
  try {
    return path.endsWith(RECORDING_EXTENSION) || findIn(path, SEARCH_DEPTH).length > 0;
  } catch {
    return false;
  }
}

/**
 * Opens the given recordings, and those in the given directories and their subdirectories.
 * @throws InputError if a path has no recordings, or none can be read
 */
export function openRecordings(paths: readonly string[]): OpenedRecordings {
  const byRealPath = new Map(
    paths.flatMap(filesOf).map((path) => [orInputError(path, () => realpathSync(path)), path]),
  );
  const recordings: Recording[] = [];
  const unreadable: string[] = [];
  for (const real of [...byRealPath.keys()].sort()) {
    const path = byRealPath.get(real)!;
    const opened = Recording.open(openFile(path, dirname(real)));
    if (opened instanceof Recording) recordings.push(opened);
    else unreadable.push(`${path} ${describeEnding(opened)}, before its first input.`);
  }
  if (recordings.length > 0) return { recordings, unreadable };
  throw new InputError(paths[0] ?? 'recordings', ['nothing can be read.', ...unreadable].join(' '));
}

function filesOf(path: string): string[] {
  const files = orInputError(path, () =>
    statSync(path).isFile() ? [path] : findIn(path, SEARCH_DEPTH),
  );
  if (files.length > 0) return files;
  throw new InputError(path, 'contains no recordings; pass a directory written by --record');
}

function findIn(directory: string, depth: number): string[] {
  return readdirSync(directory).flatMap((name) => {
    const path = join(directory, name);
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory() === true) return depth > 1 ? findIn(path, depth - 1) : [];
    return stats?.isFile() === true && name.endsWith(RECORDING_EXTENSION) ? [path] : [];
  });
}

function openFile(path: string, directory: string): RecordingFile {
  const read = (offset: number, length: number) => {
    const descriptor = openSync(path, 'r');
    try {
      const bytes = new Uint8Array(length);
      return bytes.subarray(0, readSync(descriptor, bytes, 0, length, offset));
    } finally {
      closeSync(descriptor);
    }
  };
  return {
    path,
    directory,
    size: orInputError(path, () => statSync(path).size),
    read: (offset, length) => orInputError(path, () => read(offset, length)),
  };
}

function orInputError<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw new InputError(path, describeSystemError(error, path));
  }
}
