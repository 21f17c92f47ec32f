/**
 * Writes a set of output files through temporary files, which are renamed into place together on
 * commit. If the run fails or is interrupted, existing files are left unchanged.
 */

import {
  accessSync,
  closeSync,
  constants,
  fchmodSync,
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
import { PRIVATE_FILE } from '../../os/file-modes';
import { requireUtf8Name, unwritable } from '../../common/system-error';
import { removeLeftovers, temporaryPath } from './temporary-files';
import { mayOverwrite, type OutputFormat, requireMayOverwrite } from '../../outputs/overwrite-rule';

/** Number of characters to buffer for each file before writing them to disk. */
const CHUNK = 1 << 16;
const PERMISSION_BITS = 0o777;

/** Sets of output files that have been neither committed nor discarded. */
const unfinished = new Set<OutputFiles>();

function discardUnfinished(): void {
  for (const files of unfinished) files.discard();
}

/** The format of each file in a directory, by name. */
export type Outputs = Readonly<Record<string, OutputFormat>>;

interface OutputFile {
  readonly path: string;
  readonly format: OutputFormat;
  readonly temporary: string;
  readonly descriptor: number;
  buffered: string;
}

export class OutputFiles {
  private readonly files = new Map<string, OutputFile>();
  private usualMode: number | undefined;

  /**
   * Opens the named files in a directory, creating the directory if needed.
   * @param flag the flag that named the directory, for error messages
   * @param inputs input files, which must not be overwritten
   * @param stale files of an earlier run to delete on commit, if they could be overwritten
   * @param mode the mode of the files, before the umask is applied
   * @throws InputError if the files cannot be written
   */
  constructor(
    private readonly directory: string,
    outputs: Outputs,
    private readonly flag = `--out ${directory}`,
    inputs: readonly string[] = [],
    private readonly stale: Outputs = {},
    mode?: number,
  ) {
    onExit(discardUnfinished);
    unfinished.add(this);
    this.attempt(() => {
      makeDirectory(normalize(directory));
      // Check up front, so that a commit does not fail after replacing only some of the files.
      requireWritable(directory, outputs, flag, inputs);
      removeLeftovers(directory, Object.keys({ ...outputs, ...stale }));
      for (const [name, format] of Object.entries(outputs)) {
        const path = followLinks(join(directory, name));
        const temporary = temporaryPath(dirname(path), name);
        const descriptor = openSync(temporary, 'w', mode);
        this.files.set(name, { path, format, temporary, descriptor, buffered: '' });
      }
    });
  }

  /** Whether `path` refers to one of the output files in this set. */
  has(path: string): boolean {
    return [...this.files.values()].some(
      (file) => resolveRealPath(file.path) === resolveRealPath(path),
    );
  }

  isOpen(name: string): boolean {
    return this.files.has(name);
  }

  /** Appends to the named file. Does nothing if that file was not opened. */
  write(name: string, text: string): void {
    const file = this.files.get(name);
    if (file === undefined) return;
    file.buffered += text;
    // A seal covers the whole text.
    if (file.buffered.length >= CHUNK && file.format.seal === undefined) this.flush(file);
  }

  /** Like `write`, but first drops what has been written to the file. */
  replace(name: string, text: string): void {
    const file = this.files.get(name)!;
    this.attempt(() => {
      closeSync(file.descriptor);
      this.files.set(name, { ...file, descriptor: openSync(file.temporary, 'w'), buffered: text });
    });
  }

  /** Lets only the owner read the files until `setMode`, because they may turn out to hold secrets. */
  keepPrivate(): void {
    const [first] = this.files.values();
    this.usualMode ??= first && fstatSync(first.descriptor).mode & PERMISSION_BITS;
    this.setMode(PRIVATE_FILE);
  }

  /** Changes the mode of the files. Without one, they get the mode with which they were created. */
  setMode(mode = this.usualMode): void {
    if (mode === undefined) return;
    this.attempt(() => {
      for (const { descriptor } of this.files.values()) fchmodSync(descriptor, mode);
    });
  }

  /** Renames all temporary files into place. */
  commit(): void {
    this.attempt(() => {
      for (const file of this.files.values()) {
        // The user may have edited the file while the command ran.
        requireMayOverwrite(this.flag, file.path, file.format);
        this.close(file);
      }
      for (const [name, format] of Object.entries(this.stale)) {
        const path = join(this.directory, name);
        if (mayOverwrite(path, format) && isWritable(path)) rmSync(path);
      }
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

  private close(file: OutputFile): void {
    file.buffered = file.format.seal?.(file.buffered) ?? file.buffered;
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
      throw unwritable(this.flag, error);
    }
  }
}

/**
 * Checks the files that already exist, without creating anything.
 * @throws InputError if an output would destroy one of them, or could not replace it
 */
export function requireWritable(
  directory: string,
  outputs: Outputs,
  flag: string,
  inputs: readonly string[],
): void {
  const read = new Set(inputs.map(resolveRealPath));
  const paths = Object.keys(outputs).map((name) => join(directory, name));
  const input = paths.find((path) => read.has(resolveRealPath(path)));
  if (input !== undefined) {
    throw new InputError(
      flag,
      `the output would overwrite the input file ${input}; choose a different path`,
    );
  }
  try {
    for (const name of Object.keys(outputs)) requireReplaceable(name, join(directory, name));
  } catch (error) {
    throw unwritable(flag, error);
  }
  for (const [name, format] of Object.entries(outputs))
    requireMayOverwrite(flag, join(directory, name), format);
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
  if (!isWritable(path)) throw new Error(`${name} is read-only`);
}

const WRITE_BITS = 0o222;

/**
 * Whether a file is writable. Also checks the mode bits, because `access` always succeeds for root.
 */
function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return (statSync(path).mode & WRITE_BITS) !== 0;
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
