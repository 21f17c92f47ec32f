/** Paths, descriptors and attributes, on top of the files of the running boot's disk. */

import { Buffer } from 'buffer';
import type { HostWithFiles, ProgramDisk } from './hardware';
import { program } from '../process/current-realm';
import { callHost } from '../process/execution';
import { DIRECTORY } from '../process/process';
import type { DiskError, StorageResult } from '../../simulation/disk';
import { Directory, type Entry, SimulatedFile } from '../../simulation/file-system';
import { type Boot, current, fatalErrors } from '../../plugins/async/boot';

const ERRORS = {
  ENOENT: [-2, 'no such file or directory'],
  EIO: [-5, 'i/o error'],
  EBADF: [-9, 'bad file descriptor'],
  EACCES: [-13, 'permission denied'],
  EEXIST: [-17, 'file already exists'],
  ENOTDIR: [-20, 'not a directory'],
  EISDIR: [-21, 'illegal operation on a directory'],
  EINVAL: [-22, 'invalid argument'],
  EMFILE: [-24, 'too many open files'],
  ENOSPC: [-28, 'no space left on device'],
  ENOTEMPTY: [-39, 'directory not empty'],
} as const;

/** A system call and its paths, as an error names them. */
export type Call = readonly [syscall: string, path?: string, dest?: string];

export function systemError(code: keyof typeof ERRORS, [syscall, path, dest]: Call): Error {
  const [errno, text] = ERRORS[code];
  const paths = [path, dest].flatMap((each) => (each === undefined ? [] : ` '${each}'`));
  const error = new Error(`${code}: ${text}, ${syscall}${paths.join(' ->')}`);
  const fields = { ...(path !== undefined && { path }), ...(dest !== undefined && { dest }) };
  return Object.assign(error, { errno, code, syscall }, fields);
}

export function fail(code: keyof typeof ERRORS, call: Call): never {
  throw systemError(code, call);
}

export const disk = (): ProgramDisk => (current.host as unknown as HostWithFiles).programDisk();

/** Throws if a disk fault makes an operation fail. */
export function requireDisk(
  operation: DiskError,
  call: Call,
  file = call[1]!,
  result: StorageResult | undefined = disk().faults?.attempt(operation),
): void {
  if (result?.ok !== false) return;
  const error = systemError(result.reason === 'full' ? 'ENOSPC' : 'EIO', call);
  const failed = disk();
  fatalErrors.set(error, () => {
    failed.exit?.(operation, file);
  });
  throw error;
}

/** These are not part of the model of durability, so a power failure leaves them as they are. */
interface Attributes {
  readonly ino: number;
  mode: number;
  atimeMs: number;
  mtimeMs: number;
  readonly birthtimeMs: number;
  /** The path among the project's files, until the content has been copied from there. */
  source: string | undefined;
}

const attributes = new WeakMap<Entry, Attributes>();
const lastInodes = new WeakMap<Directory, number>();

export const attributesOf = (entry: Entry): Attributes => attributes.get(entry)!;
export const isDirectory = (entry: Entry | undefined): entry is Directory =>
  entry !== undefined && 'names' in entry;

export function touch(entry: Entry): void {
  attributesOf(entry).mtimeMs = Date.now();
}

const UMASK = 0o022;

function register(entry: Entry, mode: number, source?: string): Entry {
  const { root } = disk().files;
  const ino = (lastInodes.get(root) ?? 0) + 1;
  const now = source === undefined ? Date.now() : 0;
  lastInodes.set(root, ino);
  const times = { atimeMs: now, mtimeMs: now, birthtimeMs: now };
  attributes.set(entry, { ino, mode: mode & ~UMASK, ...times, source });
  return entry;
}

/** Copies a file or a directory of the project to the disk, durably, when it is first used. */
export function filled<T extends Entry | undefined>(entry: T): T {
  const source = entry && attributesOf(entry).source;
  if (entry === undefined || source === undefined) return entry;
  const { known, read } = program.plugin!.project;
  const content = (known[source] ??= callHost(() => {
    if (read === undefined) throw new Error(`this page has no copy of ${source}`);
    return read(source);
  }));
  attributesOf(entry).source = undefined;
  if (!isDirectory(entry)) {
    entry.append(Buffer.from(content, 'base64'));
    entry.sync();
    return entry;
  }
  for (const listed of content.match(/[^\0]+/g) ?? []) {
    const name = listed.replace('/', '');
    if (entry.names.has(name)) continue;
    const child = name === listed ? new SimulatedFile() : new Directory();
    entry.names.set(name, register(child, name === listed ? 0o666 : 0o777, source + listed));
    entry.durable.set(name, child);
  }
  return entry;
}

export interface Place {
  /** The directories above it, from the root on. */
  readonly ancestors: readonly Directory[];
  readonly parent: Directory;
  readonly name: string;
  readonly entry: Entry | undefined;
  readonly absolute: string;
}

/** Resolves a path, of which only the last name may be missing. */
export function locate(path: string, call: Call): Place {
  const { root } = disk().files;
  if (!attributes.has(root)) filled(register(root, 0o777, '/'));
  if (path === '') fail('ENOENT', call);
  const [ancestors, names]: [Directory[], string[]] = [[], []];
  let entry: Entry | undefined = root;
  for (const name of (path.startsWith('/') ? path : `${DIRECTORY}/${path}`).split('/')) {
    if (name === '' && entry === undefined) continue;
    if (!isDirectory(entry)) fail(entry === undefined ? 'ENOENT' : 'ENOTDIR', call);
    if (name === '..') {
      entry = ancestors.pop() ?? root;
      names.pop();
    } else if (name !== '' && name !== '.') {
      ancestors.push(entry);
      names.push(name);
      entry = filled(entry.names.get(name));
    }
  }
  const [parent, name] = [ancestors.at(-1) ?? root, names.at(-1) ?? ''];
  return { ancestors, parent, name, entry, absolute: `/${names.join('/')}` };
}

export function find(path: string, call: Call): Place & { readonly entry: Entry } {
  const { entry, ...place } = locate(path, call);
  return { ...place, entry: entry ?? fail('ENOENT', call) };
}

/** Atomically puts each entry in its place, or empties the place. */
export function changeNames(call: Call, ...changes: (readonly [Place, Entry?])[]): void {
  requireDisk('write', call);
  disk().files.changeNames(
    ...changes.map(([{ parent, name }, entry]) => [parent, name, entry] as const),
  );
  for (const [{ parent }] of changes) touch(parent);
}

export function create(call: Call, place: Place, entry: Entry, mode: number): Entry {
  changeNames(call, [place, register(entry, mode)]);
  return entry;
}

export interface OpenFile {
  readonly entry: Entry;
  readonly path: string;
  readonly flags: number;
  position: number;
}

/** Node.js uses the lower numbers itself. */
const FIRST_DESCRIPTOR = 17;
const OPEN_FILES_MAX = 16_384;
const descriptors = new WeakMap<Boot, (OpenFile | undefined)[]>();

/** Returns the lowest free descriptor. */
export function addDescriptor(file: OpenFile, call: Call): number {
  const open = descriptors.get(current) ?? [];
  const free = open.indexOf(undefined);
  const index = free < 0 ? open.length : free;
  if (index === OPEN_FILES_MAX) fail('EMFILE', call);
  open[index] = file;
  descriptors.set(current, open);
  return FIRST_DESCRIPTOR + index;
}

export function openFile(fd: number, syscall: string): OpenFile {
  return descriptors.get(current)?.[fd - FIRST_DESCRIPTOR] ?? fail('EBADF', [syscall]);
}

export function removeDescriptor(fd: number): void {
  openFile(fd, 'close');
  descriptors.get(current)![fd - FIRST_DESCRIPTOR] = undefined;
}
