/**
 * The paths and attributes of the files on a machine's disk.
 *
 * Reads do not update `atime`, and a rename does not update `ctime`.
 */

import { bytesOf } from '../../node/redis/protocol/byte-string';
import { Directory, type Entry, type Files, SimulatedFile } from '../../simulation/file-system';
import { WORKING_DIRECTORY } from '../process-types';
import type { Hardware } from './hardware';
import type { FileAttributes, FileFailure } from './system-calls';

/** Unwinds a file call, which then returns it. `stored` counts the bytes of a failed write. */
export class Failure extends Error implements FileFailure {
  constructor(
    readonly code: FileFailure['code'],
    readonly stored = 0,
  ) {
    super(code);
  }
}

export function fail(code: FileFailure['code'], stored?: number): never {
  throw new Failure(code, stored);
}

/** These are not part of the model of durability, so a power failure leaves them as they are. */
interface Attributes extends FileAttributes {
  /** Zero until a file of the project is copied, so that unused files affect nothing. */
  ino: number;
  readonly birthtimeMs: number;
  ctimeMs: number;
  /** The path among the project's files, if it comes from there. */
  readonly source: string | undefined;
}

export interface Place {
  /** The directories above it, from the root on. */
  readonly ancestors: readonly Directory[];
  readonly parent: Directory;
  readonly name: string;
  readonly entry: Entry | undefined;
  readonly absolute: string;
}

const UMASK = 0o022;
const NAME_BYTES_MAX = 255;
const PATH_BYTES_MAX = 4095;

function requireLength(text: string, bytesMax: number): void {
  // A UTF-16 code unit takes at most three bytes, so most texts need no encoding.
  if (text.length * 3 > bytesMax && new TextEncoder().encode(text).length > bytesMax)
    fail('ENAMETOOLONG');
}

const attributes = new WeakMap<Entry, Attributes>();
const lastInodes = new WeakMap<Directory, number>();

export const attributesOf = (entry: Entry): Attributes => attributes.get(entry)!;
export const isDirectory = (entry: Entry | undefined): entry is Directory =>
  entry instanceof Directory;

export class FileTree {
  constructor(
    readonly files: Files,
    private readonly hardware: Pick<Hardware, 'project' | 'wallMs'>,
  ) {
    if (!attributes.has(files.root)) this.filled(this.register(files.root, 0o777, '/'));
  }

  /** Resolves a path, of which only the last name may be missing. Ignores a trailing slash. */
  locate(path: string): Place {
    const { root } = this.files;
    const { directory = WORKING_DIRECTORY } = this.hardware.project;
    if (path === '') fail('ENOENT');
    requireLength(path, PATH_BYTES_MAX);
    const ancestors: Directory[] = [];
    const names: string[] = [];
    let entry: Entry | undefined = root;
    for (const name of (path.startsWith('/') ? path : `${directory}/${path}`).split('/')) {
      if (name === '') continue;
      if (!isDirectory(entry)) fail(entry === undefined ? 'ENOENT' : 'ENOTDIR');
      if (name === '..') {
        entry = ancestors.pop() ?? root;
        names.pop();
      } else if (name !== '.') {
        requireLength(name, NAME_BYTES_MAX);
        ancestors.push(entry);
        names.push(name);
        entry = this.filled(entry.names.get(name));
      }
    }
    const parent = ancestors.at(-1) ?? root;
    const name = names.at(-1) ?? '';
    return { ancestors, parent, name, entry, absolute: `/${names.join('/')}` };
  }

  find(path: string): Place & { readonly entry: Entry } {
    const { entry, ...place } = this.locate(path);
    if (entry && !isDirectory(entry) && path.endsWith('/')) fail('ENOTDIR');
    return { ...place, entry: entry ?? fail('ENOENT') };
  }

  /** Resolves only the directory of a path. Returns the last name if it is `.` or `..`. */
  finalDots(path: string): string | undefined {
    this.locate(path.replace(/[^/]+\/*$/, '.'));
    return /(?:^|\/)(\.\.?)\/*$/.exec(path)?.[1];
  }

  /** Atomically puts each entry in its place, or empties the place. */
  changeNames(...changes: (readonly [Place, Entry?])[]): void {
    this.files.changeNames(
      ...changes.map(([{ parent, name }, entry]) => [parent, name, entry] as const),
    );
    for (const [{ parent }] of changes) this.touch(parent);
  }

  /** Records a change of these attributes, or by default of the content. */
  touch(entry: Entry, changed?: Partial<FileAttributes>): void {
    const own = attributesOf(entry);
    own.ctimeMs = Math.floor(this.hardware.wallMs());
    if (changed) Object.assign(own, changed);
    else own.mtimeMs = own.ctimeMs;
  }

  /** Gives a new entry its attributes. */
  register<T extends Entry>(entry: T, mode: number, source?: string): T {
    const ino = source === undefined ? this.nextInode() : 0;
    const now = source === undefined ? Math.floor(this.hardware.wallMs()) : 0;
    const times = { atimeMs: now, mtimeMs: now, ctimeMs: now, birthtimeMs: now };
    attributes.set(entry, { ino, mode: mode & ~UMASK, ...times, source });
    return entry;
  }

  /** Returns the entries of a directory, all of whose names the run then depends on. */
  list(directory: Directory): ReadonlyMap<string, Entry> {
    const { source } = attributesOf(directory);
    const { known, read } = this.hardware.project;
    if (source !== undefined && read !== undefined) known[`${source}.`] ??= read(`${source}.`);
    return directory.names;
  }

  private nextInode(): number {
    const { root } = this.files;
    const ino = (lastInodes.get(root) ?? 0) + 1;
    lastInodes.set(root, ino);
    return ino;
  }

  /** Copies a file or a directory of the project to the disk, durably, when it is first used. */
  private filled(entry: Entry | undefined): Entry | undefined {
    const source = entry && attributesOf(entry).source;
    if (entry === undefined || source === undefined || attributesOf(entry).ino > 0) return entry;
    const { known, read } = this.hardware.project;
    if (read === undefined && !(source in known))
      throw new Error(`this page has no copy of ${source}`);
    const content = (known[source] ??= read!(source));
    attributesOf(entry).ino = this.nextInode();
    if (!isDirectory(entry)) {
      entry.append(bytesOf(atob(content)));
      entry.sync();
      return entry;
    }
    for (const listed of content.match(/[^\0]+/g) ?? []) {
      const name = listed.replace('/', '');
      if (entry.names.has(name)) continue;
      const child = name === listed ? new SimulatedFile() : new Directory();
      entry.names.set(name, this.register(child, name === listed ? 0o666 : 0o777, source + listed));
      entry.durable.set(name, child);
    }
    return entry;
  }
}
