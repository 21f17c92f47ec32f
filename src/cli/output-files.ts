/**
 * The files of a run. They are written beside their places and take them, all together, when the
 * run is complete: until then, and where it fails or is interrupted, earlier ones stay as they are.
 */

import {
  accessSync,
  closeSync,
  constants,
  mkdirSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join, normalize, resolve } from 'node:path';
import { InputError } from '../scenario/input-error';
import { beforeEnding } from './ending';
import { reasonOf, requireUtf8Name } from './system-error';
import { removeLeftovers, temporaryPath } from './temporary-files';

/** Text kept back until there is this much of it. */
const CHUNK = 1 << 16;

/** Every temporary file there is. */
const unfinished = new Set<OutputFiles>();

/** Whatever is half-written when the program ends is removed. */
function discardUnfinished(): void {
  for (const files of unfinished) files.discard();
}

interface OutputFile {
  readonly path: string;
  readonly temporary: string;
  readonly descriptor: number;
  kept: string;
}

export class OutputFiles {
  private readonly files = new Map<string, OutputFile>();
  /** What an earlier run has left in the folder and this one does not write. */
  private readonly outdated: readonly string[];

  /**
   * Opens files of these names in a folder, which is made if it is not there.
   * @param flag what the folder was given by, for messages
   * @param inputs files that are read, and must not be written over
   * @param outdated names of files that go when these come
   * @throws InputError where that is not possible
   */
  constructor(
    folder: string,
    names: readonly string[],
    private readonly flag = `--out ${folder}`,
    inputs: readonly string[] = [],
    outdated: readonly string[] = [],
  ) {
    this.outdated = outdated.map((name) => join(folder, name));
    beforeEnding(discardUnfinished);
    unfinished.add(this);
    this.attempt(() => {
      makeFolder(normalize(folder));
      // Found out now, not when the other files have taken their places.
      for (const name of [...names, ...outdated]) requireReplaceable(name, join(folder, name));
      this.requireNoInput(
        names.map((name) => join(folder, name)),
        inputs,
      );
      removeLeftovers(folder, [...names, ...outdated]);
      for (const name of names) {
        const temporary = temporaryPath(folder, name);
        const descriptor = openSync(temporary, 'w');
        this.files.set(name, { path: join(folder, name), temporary, descriptor, kept: '' });
      }
    });
  }

  /** True where this path is the place of one of them. */
  has(path: string): boolean {
    return [...this.files.values()].some((file) => realPathOf(file.path) === realPathOf(path));
  }

  /** Adds to the file of this name, if there is one. */
  write(name: string, text: string): void {
    const file = this.files.get(name);
    if (file === undefined) return;
    file.kept += text;
    if (file.kept.length >= CHUNK) this.flush(file);
  }

  /** Puts all files in their places. */
  commit(): void {
    this.attempt(() => {
      for (const file of this.files.values()) this.close(file);
      for (const path of this.outdated) rmSync(path, { force: true });
      for (const { path, temporary } of this.files.values()) renameSync(temporary, path);
      unfinished.delete(this);
    });
  }

  /** Removes what was written so far; does nothing after `commit`. */
  discard(): void {
    if (!unfinished.delete(this)) return;
    for (const { temporary } of this.files.values()) rmSync(temporary, { force: true });
  }

  private requireNoInput(paths: readonly string[], inputs: readonly string[]): void {
    const read = new Set(inputs.map(realPathOf));
    const found = paths.find((path) => read.has(realPathOf(path)));
    if (found === undefined) return;
    throw new InputError(this.flag, `would overwrite ${found}, an input file`);
  }

  private close(file: OutputFile): void {
    this.flush(file);
    closeSync(file.descriptor);
  }

  private flush(file: OutputFile): void {
    const text = Buffer.from(file.kept);
    file.kept = '';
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
      throw new InputError(this.flag, `cannot be written: ${reasonOf(error)}`);
    }
  }
}

/** Where a path leads, links followed; of a file that is not there, where it will be. */
function realPathOf(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    const folder = dirname(resolve(path));
    return folder === resolve(path) ? folder : join(realPathOf(folder), basename(path));
  }
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** What takes the place of a folder would fail, and that of a device would harm the machine. */
function requireReplaceable(name: string, path: string): void {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) {
    requireUtf8Name(name);
    return;
  }
  if (stats.isDirectory()) throw new Error(`${name} is a folder`);
  if (!stats.isFile()) throw new Error(`${name} is not a regular file`);
  if (!isWritable(path, stats.mode)) throw new Error(`${name} is read-only`);
}

const WRITE_BITS = 0o222;

/** The bits count for the administrator, too, whom the system lets write everywhere. */
function isWritable(path: string, mode: number): boolean {
  try {
    accessSync(path, constants.W_OK);
    return (mode & WRITE_BITS) !== 0;
  } catch {
    return false;
  }
}

/** Node's own recursive mkdir never ends where the system refuses with ENOENT, as below /proc. */
function makeFolder(folder: string): void {
  if (isFolder(folder)) return;
  if (dirname(folder) !== folder) makeFolder(dirname(folder));
  requireUtf8Name(basename(folder));
  mkdirSync(folder);
}

export { reasonOf };
