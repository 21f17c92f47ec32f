/**
 * The calls of `fs`. Each checks its arguments, and then yields before every system call that
 * Node.js would make. An asynchronous form waits for the disk there, so other work or a crash can
 * come between the steps of a call such as `writeFile`.
 */

import { Buffer } from 'buffer';
import { stderr, stdout } from '../utilities/console';
import { unsupported } from '../execution';
import type { DiskError } from '../../../simulation/disk';
import { Directory, type Entry, SimulatedFile } from '../../../simulation/file-system';
import {
  addDescriptor,
  attributesOf,
  type Call,
  changeNames,
  create,
  disk,
  fail,
  filled,
  find,
  isDirectory,
  locate,
  openFile,
  removeDescriptor,
  requireDisk,
  touch,
} from '../../machine/file-tree';
import {
  bytesOf,
  flagsOf,
  integerOf,
  invalid,
  modeOf,
  O,
  O_DIRECTORY,
  O_DSYNC,
  type Options,
  optionsOf,
  pathOf,
  sliceOf,
} from './fs-arguments';

export type Steps<T = unknown> = Generator<DiskError, T, undefined>;

const FILE_BYTES_MAX = 256 * 1024 * 1024;
const [S_IFDIR, S_IFREG] = [0o040000, 0o100000];
const [X_OK, COPYFILE_EXCL] = [1, 1];
const OUTPUTS = [undefined, stdout, stderr];

class Typed {
  readonly #isDirectory: boolean;

  constructor(entry: Entry) {
    this.#isDirectory = isDirectory(entry);
  }

  isDirectory(): boolean {
    return this.#isDirectory;
  }

  isFile(): boolean {
    return !this.#isDirectory;
  }
}
for (const type of ['SymbolicLink', 'BlockDevice', 'CharacterDevice', 'FIFO', 'Socket'])
  Object.defineProperty(Typed.prototype, `is${type}`, { value: () => false });

export class Dirent extends Typed {}

export class Stats extends Typed {
  constructor(entry: Entry) {
    super(entry);
    const { ino, mode, atimeMs, mtimeMs, birthtimeMs } = attributesOf(entry);
    const [size, type] = isDirectory(entry) ? [4096, S_IFDIR] : [entry.visibleSize, S_IFREG];
    const fixed = { dev: 1, nlink: 1, uid: 0, gid: 0, rdev: 0, blksize: 4096 };
    Object.assign(this, fixed, {
      ino,
      mode: type | mode,
      size,
      blocks: 8 * Math.ceil(size / 4096),
    });
    const times = { atime: atimeMs, mtime: mtimeMs, ctime: mtimeMs, birthtime: birthtimeMs };
    for (const [name, ms] of Object.entries(times))
      Object.assign(this, { [`${name}Ms`]: ms, [name]: new Date(ms) });
  }
}

/** Checks the path of a call, and waits for the disk. */
function* begin(operation: DiskError, syscall: string, given: unknown): Steps<[string, Call]> {
  const path = pathOf(given);
  yield operation;
  return [path, [syscall, path]];
}

function* existing(operation: DiskError, syscall: string, path: unknown): Steps<Entry> {
  return find(...(yield* begin(operation, syscall, path))).entry;
}

function* opened(operation: DiskError, syscall: string, fd: number) {
  integerOf(fd, 'fd');
  yield operation;
  return openFile(fd, syscall);
}

function requireNotAborted({ signal }: Options): void {
  if (!signal?.aborted) return;
  const error = new Error('The operation was aborted', { cause: signal.reason });
  throw Object.assign(error, { code: 'ABORT_ERR', name: 'AbortError' });
}

const encodeName = (name: string, { encoding }: Options) =>
  encoding === 'buffer' ? Buffer.from(name) : Buffer.from(name).toString(encoding ?? 'utf8');

const canWrite = (flags: number) => (flags & (O.WRONLY | O.RDWR)) !== 0;

function* open(given: unknown, flag?: unknown, givenMode?: unknown): Steps<number> {
  const [flags, mode] = [flagsOf(flag ?? 'r'), modeOf(givenMode ?? 0o666)];
  const [path, call] = yield* begin(canWrite(flags) ? 'write' : 'read', 'open', given);
  const place = locate(path, call);
  let { entry } = place;
  if (entry === undefined) {
    if (!(flags & O.CREAT)) fail('ENOENT', call);
    if (path.endsWith('/')) fail('EISDIR', call);
    entry = create(call, place, new SimulatedFile(), mode);
  } else if (flags & O.CREAT && flags & O.EXCL) fail('EEXIST', call);
  else if (isDirectory(entry)) {
    if (canWrite(flags) || flags & O.CREAT) fail('EISDIR', call);
  } else if (flags & O_DIRECTORY) fail('ENOTDIR', call);
  else if (flags & O.TRUNC) resize(entry, 0, call, path);
  return addDescriptor({ entry, path, flags, position: 0 }, call);
}

function* close(fd: number): Steps<void> {
  if (OUTPUTS[integerOf(fd, 'fd')]) return;
  yield 'read';
  removeDescriptor(fd);
}

/** Calls `work` with the descriptor that is given, or with a temporary one for a path. */
function* withFile<T>(file: unknown, flag: unknown, mode: unknown, work: (fd: number) => Steps<T>) {
  if (typeof file === 'number') return yield* work(file);
  const fd = yield* open(file, flag, mode);
  try {
    return yield* work(fd);
  } finally {
    yield* close(fd);
  }
}

function* readBytes(fd: number, length: number, position?: number): Steps<Uint8Array> {
  const file = yield* opened('read', 'read', fd);
  if (file.flags & O.WRONLY) fail('EBADF', ['read']);
  if (isDirectory(file.entry)) fail('EISDIR', ['read']);
  requireDisk('read', ['read'], file.path);
  const bytes = file.entry.read({ offset: position ?? file.position, length });
  if (position === undefined) file.position += bytes.length;
  return bytes;
}

function* read(fd: number, buffer: unknown, ...args: unknown[]): Steps<number> {
  if (typeof buffer === 'string') invalid('TYPE', 'buffer', 'a Buffer or a typed array');
  const [target, position] = sliceOf(buffer, args);
  const bytes = yield* readBytes(fd, target.length, position);
  target.set(bytes);
  return bytes.length;
}

function requireSize(size: number, path: string): void {
  if (size > FILE_BYTES_MAX)
    unsupported(`${path} would exceed 256 MiB, the limit of a simulated file`);
}

function resize(file: SimulatedFile, size: number, call: Call, path: string): void {
  requireSize(size, path);
  requireDisk('write', call, path);
  if (size > file.visibleSize) file.write(size, new Uint8Array(0));
  else file.truncate(size);
  touch(file);
}

function* write(fd: number, data: unknown, ...args: unknown[]): Steps<number> {
  const [bytes, position] = sliceOf(data, args);
  const output = OUTPUTS[fd];
  output?.write(Buffer.from(bytes));
  if (output) return bytes.length;
  const file = yield* opened('write', 'write', fd);
  const { entry, flags, path } = file;
  if (!canWrite(flags) || isDirectory(entry)) fail('EBADF', ['write']);
  if (bytes.length === 0) return 0;
  const at = flags & O.APPEND ? entry.visibleSize : (position ?? file.position);
  requireSize(at + bytes.length, path);
  const store = (written: Uint8Array) => {
    entry.write(at, new Uint8Array(written));
    touch(entry);
    if (position === undefined) file.position = at + written.length;
  };
  const { faults } = disk();
  if (faults === undefined) store(bytes);
  else requireDisk('write', ['write'], path, faults.attemptWrite(bytes, store));
  if (flags & O_DSYNC) yield* fsync(fd, 'write');
  return bytes.length;
}

function* fsync(fd: number, syscall = 'fsync'): Steps<void> {
  if (OUTPUTS[fd]) return;
  const { entry, path } = yield* opened('sync', syscall, fd);
  const { files, faults } = disk();
  const result = faults?.attempt('sync');
  if (result?.ok === false) {
    if (!isDirectory(entry)) entry.failToSync();
    requireDisk('sync', [syscall], path, result);
  } else if (isDirectory(entry)) files.syncDirectory(entry);
  else entry.sync();
}

function* ftruncate(fd: number, given: unknown = 0): Steps<void> {
  const size = integerOf(typeof given === 'number' ? Math.max(0, given) : given, 'len');
  const { entry, flags, path } = yield* opened('write', 'ftruncate', fd);
  if (!canWrite(flags) || isDirectory(entry)) fail('EINVAL', ['ftruncate']);
  resize(entry, size, ['ftruncate'], path);
}

function* readFile(file: unknown, given?: unknown): Steps<Buffer | string> {
  const options = optionsOf(given);
  const bytes = yield* withFile(file, options.flag, undefined, (fd) => readBytes(fd, Infinity));
  requireNotAborted(options);
  const buffer = Buffer.from(bytes.buffer);
  return options.encoding ? buffer.toString(options.encoding as BufferEncoding) : buffer;
}

function* writeFile(file: unknown, data: unknown, given?: unknown, flag = 'w'): Steps<void> {
  const options = optionsOf(given);
  const bytes = bytesOf(data, options.encoding);
  requireNotAborted(options);
  yield* withFile(file, options.flag ?? flag, options.mode, function* (fd) {
    requireNotAborted(options);
    yield* write(fd, bytes);
    if (options.flush) yield* fsync(fd);
  });
}

function* copyFile(source: unknown, target: unknown, mode = 0): Steps<void> {
  const call = ['copyfile', pathOf(source), pathOf(target)] as const;
  yield 'read';
  const [{ entry }, old] = [find(call[1], call), locate(call[2], call).entry];
  if (old && mode & COPYFILE_EXCL) fail('EEXIST', call);
  if (isDirectory(entry) || isDirectory(old)) fail('EISDIR', call);
  if (old !== entry) yield* writeFile(target, yield* readFile(source), attributesOf(entry));
}

function* rename(source: unknown, target: unknown): Steps<void> {
  const call = ['rename', pathOf(source), pathOf(target)] as const;
  yield 'write';
  const [from, to] = [find(call[1], call), locate(call[2], call)];
  if (from.entry === to.entry) return;
  if (to.ancestors.includes(from.entry as Directory)) fail('EINVAL', call);
  if (to.entry && isDirectory(to.entry) !== isDirectory(from.entry))
    fail(isDirectory(to.entry) ? 'EISDIR' : 'ENOTDIR', call);
  if (isDirectory(to.entry) && to.entry.names.size > 0) fail('ENOTEMPTY', call);
  changeNames(call, [from], [to, from.entry]);
}

function* mkdir(given: unknown, mode?: unknown): Steps<string | undefined> {
  const options: Options = typeof mode === 'object' ? optionsOf(mode) : { mode: mode as number };
  const permissions = modeOf(options.mode ?? 0o777);
  const [path, call] = yield* begin('write', 'mkdir', given);
  const parents = options.recursive ? [...path.matchAll(/[^/](?=\/+[^/])/g)] : [];
  let first: string | undefined;
  for (const each of [...parents.map(({ index }) => path.slice(0, index + 1)), path]) {
    const place = locate(each, call);
    if (place.entry === undefined) {
      create(call, place, new Directory(), permissions);
      first ??= each;
    } else if (each === path && !(options.recursive && isDirectory(place.entry)))
      fail('EEXIST', call);
  }
  return options.recursive ? first : undefined;
}

function* mkdtemp(prefix: unknown, options?: unknown): Steps {
  const letter = () => Math.floor(Math.random() * 36).toString(36);
  const path = pathOf(prefix) + Array.from({ length: 6 }, letter).join('');
  const [, call] = yield* begin('write', 'mkdtemp', `${pathOf(prefix)}XXXXXX`);
  const place = locate(path, call);
  if (place.entry) return yield* mkdtemp(prefix, options);
  create(call, place, new Directory(), 0o700);
  return encodeName(path, optionsOf(options));
}

function* unlink(given: unknown): Steps<void> {
  const [path, call] = yield* begin('write', 'unlink', given);
  const place = find(path, call);
  if (isDirectory(place.entry)) fail('EISDIR', call);
  changeNames(call, [place]);
}

function* rmdir(given: unknown, options?: Options): Steps<void> {
  const [path, call] = yield* begin('write', 'rmdir', given);
  const place = find(path, call);
  if (!isDirectory(place.entry)) fail('ENOTDIR', call);
  if (options?.recursive)
    for (const name of [...place.entry.names.keys()])
      yield* rm(`${path}/${name}`, { recursive: true, force: true });
  if (place.entry.names.size > 0) fail('ENOTEMPTY', call);
  // The directory may have moved while its files were being removed.
  if (locate(path, call).entry === place.entry) changeNames(call, [locate(path, call)]);
}

function* rm(path: unknown, { force, recursive }: Options = {}): Steps<void> {
  try {
    if (!isDirectory(yield* existing('read', 'lstat', path))) yield* unlink(path);
    else if (recursive) yield* rmdir(path, { recursive });
    else {
      const message = `Path is a directory: rm returned EISDIR (is a directory) ${pathOf(path)}`;
      const fields = { code: 'ERR_FS_EISDIR', errno: 21, syscall: 'rm', path: pathOf(path) };
      throw Object.assign(new Error(message), fields);
    }
  } catch (error) {
    if (!force || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}

function* readdir(given: unknown, givenOptions?: unknown): Steps<unknown[]> {
  const options = optionsOf(givenOptions);
  const [path, call] = yield* begin('read', 'scandir', given);
  const { entry: top } = find(path, call);
  if (!isDirectory(top)) fail('ENOTDIR', call);
  const [directories, found]: [[string, Directory][], unknown[]] = [[['', top]], []];
  for (const [prefix, { names }] of directories) {
    const parentPath = prefix ? `${path.replace(/\/$/, '')}/${prefix.slice(0, -1)}` : path;
    for (const name of [...names.keys()].sort()) {
      const entry = names.get(name)!;
      const fields = { name: encodeName(name, options), parentPath, path: parentPath };
      if (options.withFileTypes) found.push(Object.assign(new Dirent(entry), fields));
      else found.push(encodeName(prefix + name, options));
      if (options.recursive && isDirectory(entry))
        directories.push([`${prefix}${name}/`, filled(entry)]);
    }
  }
  return found;
}

function* stat(syscall: string, path: unknown, given?: unknown): Steps {
  const { throwIfNoEntry = true } = optionsOf(given);
  try {
    return new Stats(yield* existing('read', syscall, path));
  } catch (error) {
    if (throwIfNoEntry || !/^ENO(ENT|TDIR)$/.test((error as { code: string }).code)) throw error;
    return undefined;
  }
}

function setTimes(entry: Entry, times: unknown[]): void {
  const [atimeMs, mtimeMs] = times.map((time) => Number(time) * (time instanceof Date ? 1 : 1000));
  if (!Number.isFinite(atimeMs! + mtimeMs!)) invalid('TYPE', 'time', 'a Date or a time in seconds');
  Object.assign(attributesOf(entry), { atimeMs, mtimeMs });
}

/** The calls that take a descriptor. */
export const ON_DESCRIPTORS = {
  ...{ close, read, write, ftruncate },
  fsync: (fd: number) => fsync(fd),
  fdatasync: (fd: number) => fsync(fd, 'fdatasync'),
  writev: (fd: number, buffers: unknown[], position?: unknown) =>
    write(fd, Buffer.concat(buffers.map((each) => bytesOf(each))), { position }),
  *fstat(fd: number, options?: unknown): Steps {
    optionsOf(options);
    return new Stats((yield* opened('read', 'fstat', fd)).entry);
  },
  *fchmod(fd: number, mode: unknown): Steps<void> {
    attributesOf((yield* opened('write', 'fchmod', fd)).entry).mode = modeOf(mode);
  },
  *futimes(fd: number, ...times: unknown[]): Steps<void> {
    setTimes((yield* opened('write', 'futime', fd)).entry, times);
  },
};

/** The calls that `fs/promises` also has. */
export const ON_PATHS = {
  ...{ open, readFile, copyFile, rename, mkdir, mkdtemp, unlink, rmdir, rm, readdir },
  writeFile: (file: unknown, data: unknown, options?: unknown) => writeFile(file, data, options),
  appendFile: (file: unknown, data: unknown, options?: unknown) =>
    writeFile(file, data, options, 'a'),
  truncate: (path: unknown, size?: unknown) =>
    withFile(path, 'r+', undefined, (fd) => ftruncate(fd, size)),
  stat: stat.bind(undefined, 'stat'),
  lstat: stat.bind(undefined, 'lstat'),
  *access(path: unknown, mode = 0): Steps<void> {
    const entry = yield* existing('read', 'access', path);
    const isExecutable = isDirectory(entry) || (attributesOf(entry).mode & 0o111) !== 0;
    if (mode & X_OK && !isExecutable) fail('EACCES', ['access', pathOf(path)]);
  },
  *realpath(path: unknown, options?: unknown): Steps {
    return encodeName(find(...(yield* begin('read', 'lstat', path))).absolute, optionsOf(options));
  },
  *readlink(path: unknown): Steps {
    yield* existing('read', 'readlink', path);
    return fail('EINVAL', ['readlink', pathOf(path)]);
  },
  *chmod(path: unknown, mode: unknown): Steps<void> {
    attributesOf(yield* existing('write', 'chmod', path)).mode = modeOf(mode);
  },
  *utimes(path: unknown, ...times: unknown[]): Steps<void> {
    setTimes(yield* existing('write', 'utime', path), times);
  },
};
