/**
 * Writes a set of output files through temporary files, which are renamed into place together on
 * commit. If the run fails or is interrupted, existing files are left unchanged.
 */

import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join, normalize, resolve } from 'node:path';
import { InputError } from '../../common/input-error';
import { onExit } from '../../os/exit-hooks';
import { describeSystemError, requireUtf8Name } from '../../common/system-error';
import { removeLeftovers, temporaryPath } from './temporary-files';

/** Number of characters to buffer for each file before writing them to disk. */
const CHUNK = 1 << 16;

/** Sets of output files that have been neither committed nor discarded. */
const unfinished = new Set<OutputFiles>();

function discardUnfinished(): void {
  for (const files of unfinished) files.discard();
}

interface OutputFile {
  readonly path: string;
  readonly temporary: string;
  readonly descriptor: number;
  buffered: string;
}

export class OutputFiles {
  private readonly files = new Map<string, OutputFile>();
  /** Paths of leftover output files from an earlier run. They are deleted on commit. */
  private readonly stale: readonly string[];

  /**
   * Opens the named files in a directory, creating the directory if needed.
   * @param flag the flag that named the directory, for error messages
   * @param inputs input files, which must not be overwritten
   * @param stale names of stale files to delete on commit
   * @param mode the mode of the files, before the umask is applied
   * @throws InputError if the files cannot be written
   */
  constructor(
    directory: string,
    names: readonly string[],
    private readonly flag = `--out ${directory}`,
    inputs: readonly string[] = [],
    stale: readonly string[] = [],
    mode?: number,
  ) {
    this.stale = stale.map((name) => join(directory, name));
    onExit(discardUnfinished);
    unfinished.add(this);
    this.attempt(() => {
      makeDirectory(normalize(directory));
      // Check up front, so that a commit does not fail after replacing only some of the files.
      for (const name of [...names, ...stale]) requireReplaceable(name, join(directory, name));
      this.requireNoInput(
        names.map((name) => join(directory, name)),
        inputs,
      );
      removeLeftovers(directory, [...names, ...stale]);
      for (const name of names) {
        const path = followLinks(join(directory, name));
        const temporary = temporaryPath(dirname(path), name);
        const descriptor = openSync(temporary, 'w', mode);
        this.files.set(name, { path, temporary, descriptor, buffered: '' });
      }
    });
  }

  /** Whether `path` refers to one of the output files in this set. */
  has(path: string): boolean {
    return [...this.files.values()].some(
      (file) => resolveRealPath(file.path) === resolveRealPath(path),
    );
  }

  /** Appends to the named file. Does nothing if that file was not opened. */
  write(name: string, text: string): void {
    const file = this.files.get(name);
    if (file === undefined) return;
    file.buffered += text;
    if (file.buffered.length >= CHUNK) this.flush(file);
  }

  /** Renames all temporary files into place. */
  commit(): void {
    this.attempt(() => {
      for (const file of this.files.values()) this.close(file);
      for (const path of this.stale) rmSync(path, { force: true });
      for (const { path, temporary } of this.files.values()) renameSync(temporary, path);
      unfinished.delete(this);
    });
  }

  /** Like `commit`, but syncs the files first, so that a power failure cannot leave partial ones. */
  commitDurably(): void {
    const files = [...this.files.values()];
    this.attempt(() => {
      for (const file of files) {
        this.flush(file);
        fsyncSync(file.descriptor);
      }
      this.commit();
      for (const { path } of files) syncDirectory(dirname(path));
    });
  }

  /** Removes the temporary files. Does nothing after `commit`. */
  discard(): void {
    if (!unfinished.delete(this)) return;
    for (const { temporary } of this.files.values()) rmSync(temporary, { force: true });
  }

  private requireNoInput(paths: readonly string[], inputs: readonly string[]): void {
    const read = new Set(inputs.map(resolveRealPath));
    const found = paths.find((path) => read.has(resolveRealPath(path)));
    if (found === undefined) return;
    throw new InputError(
      this.flag,
      `the output would overwrite the input file ${found}; choose a different path`,
    );
  }

  private close(file: OutputFile): void {
    this.flush(file);
    closeSync(file.descriptor);
  }

  private flush(file: OutputFile): void {
    const text = Buffer.from(file.buffered);
    file.buffered = '';
    this.attempt(() => {
      for (let done = 0; done < text.length;) done += writeSync(file.descriptor, text, done);
    });
  }

  private attempt(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.discard();
      if (error instanceof InputError) throw error;
      throw new InputError(this.flag, `cannot be written: ${describeSystemError(error)}`);
    }
  }
}

function syncDirectory(directory: string): void {
  // Windows cannot sync a directory.
  if (process.platform === 'win32') return;
  const descriptor = openSync(directory, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Resolves symlinks in a path, even if the file does not exist yet. */
function resolveRealPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    const directory = dirname(resolve(path));
    return directory === resolve(path)
      ? directory
      : join(resolveRealPath(directory), basename(path));
  }
}

/** Returns the file that a write to `path` would change or create. A rename would replace a link. */
function followLinks(path: string): string {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
  const target = statSync(path, { throwIfNoEntry: false });
  if (target === undefined)
    return followLinks(resolve(realpathSync(dirname(path)), readlinkSync(path)));
  if ([fstatSync(1), fstatSync(2)].some(({ dev, ino }) => dev === target.dev && ino === target.ino))
    throw new Error(
      `${basename(path)} is a link to this command's own output; name a file instead`,
    );
  return realpathSync.native(path);
}

function directoryExists(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/**
 * Throws unless the path is missing or is a writable regular file. Renaming over a directory would
 * fail, and renaming over a device file would destroy it.
 */
function requireReplaceable(name: string, path: string): void {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) {
    requireUtf8Name(name);
    return;
  }
  if (stats.isDirectory()) throw new Error(`${name} is a directory`);
  if (!stats.isFile()) throw new Error(`${name} is not a regular file`);
  if (!isWritable(path, stats.mode)) throw new Error(`${name} is read-only`);
}

const WRITE_BITS = 0o222;

/**
 * Whether a file is writable. Also checks the mode bits, because `access` always succeeds for root.
 */
function isWritable(path: string, mode: number): boolean {
  try {
    accessSync(path, constants.W_OK);
    return (mode & WRITE_BITS) !== 0;
  } catch {
    return false;
  }
}

/**
 * Creates a directory and its parents. Node's recursive mkdir is avoided because it loops forever
 * if mkdir keeps failing with ENOENT, as it does under /proc.
 */
function makeDirectory(directory: string): void {
  if (directoryExists(directory)) return;
  if (dirname(directory) !== directory) makeDirectory(dirname(directory));
  requireUtf8Name(basename(directory));
  mkdirSync(directory);
}
