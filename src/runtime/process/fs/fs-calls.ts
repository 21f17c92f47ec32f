/**
 * The calls of `fs`. Each checks its arguments, and then yields before every system call that
 * Node.js would make. An asynchronous form waits for the disk there, so other work or a crash can
 * come between the steps of a call such as `writeFile`.
 *
 * Unlike in Node.js, even an empty read or write fails if its descriptor does not allow it, a
 * directory has an `nlink` of 1, and `copyFile` from a directory leaves the target unchanged.
 */

import { Buffer } from 'buffer';
import type { DiskError } from '../../../simulation/disk';
import { canWrite, type FileAttributes, type FileStatus } from '../../machine/system-calls';
import { failure, integerOf } from '../node-errors';
import { stderr, stdout } from '../utilities/console';
import { rejectApi, rejectOptions } from '../unsupported';
import { type Call, fileCall, fileError, unless } from './file-call';
import {
  bytesOf,
  flagsOf,
  invalid,
  modeOf,
  type Options,
  optionsOf,
  pathOf,
  sliceOf,
} from './fs-arguments';

export type Steps<T = unknown> = Generator<DiskError, T, undefined>;

const S_IFDIR = 0o040000;
const S_IFREG = 0o100000;
const X_OK = 1;
const COPYFILE_EXCL = 1;
const OUTPUTS = [undefined, stdout, stderr];

const join = (...paths: string[]) =>
  (require('path-browserify') as { join(...paths: string[]): string }).join(...paths);

class Typed {
  readonly #isDirectory: boolean;

  constructor(isDirectory: boolean) {
    this.#isDirectory = isDirectory;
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

/** A directory is read whole when it is opened. */
export class Dir {
  #entries: unknown[] | undefined;

  constructor(
    readonly path: string,
    entries: unknown[],
  ) {
    this.#entries = entries.reverse();
  }

  readSync(): unknown {
    if (!this.#entries) throw failure('ERR_DIR_CLOSED', 'Directory handle was closed');
    return this.#entries.pop() ?? null;
  }

  closeSync(): void {
    this.readSync();
    this.#entries = undefined;
  }

  [Symbol.dispose](): void {
    this.#entries = undefined;
  }

  [Symbol.asyncDispose](): Promise<void> {
    this[Symbol.dispose]();
    return Promise.resolve();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator {
    try {
      for (let entry; (entry = this.readSync());) yield await Promise.resolve(entry);
    } finally {
      this.closeSync();
    }
  }
}

export class Stats extends Typed {
  constructor(status: FileStatus) {
    const { isDirectory, size, ino, nlink, mode, atimeMs, mtimeMs, ctimeMs, birthtimeMs } = status;
    super(isDirectory);
    const type = isDirectory ? S_IFDIR : S_IFREG;
    const fixed = { uid: 0, gid: 0, rdev: 0, blksize: 4096 };
    const sizes = { size, blocks: 8 * Math.ceil(size / 4096) };
    const times = { atimeMs, mtimeMs, ctimeMs, birthtimeMs };
    Object.assign(this, { dev: 1, mode: type | mode, nlink }, fixed, { ino }, sizes, times);
  }
}

// A date becomes an own field, which a copy or JSON includes, only once it has been read.
for (const name of ['atime', 'mtime', 'ctime', 'birthtime']) {
  const flags = { enumerable: true, configurable: true };
  Object.defineProperty(Stats.prototype, name, {
    ...flags,
    get(this: Record<string, unknown>) {
      return (this[name] = new Date(Math.round(Number(this[`${name}Ms`]))));
    },
    set(this: Stats, value: unknown) {
      Object.defineProperty(this, name, { ...flags, value, writable: true });
    },
  });
}

function statsOf(status: FileStatus, { bigint }: Options): Stats {
  const stats = new Stats(status);
  for (const [name, value] of bigint ? Object.entries(stats) : []) {
    if (typeof value !== 'number') continue;
    Reflect.set(stats, name, BigInt(Math.floor(value)));
    if (name.endsWith('Ms'))
      Reflect.set(stats, name.replace('Ms', 'Ns'), BigInt(Math.floor(value * 1000)) * 1000n);
  }
  return stats;
}

/** Checks the path of a call, and waits for the disk. */
function* begin(operation: DiskError, syscall: string, given: unknown): Steps<[string, Call]> {
  const path = pathOf(given);
  yield operation;
  return [path, [syscall, path]];
}

/** Checks the descriptor of a call, and waits for the disk. */
function* opened(operation: DiskError, syscall: string, fd: number): Steps<Call> {
  integerOf(fd, 'fd');
  yield operation;
  return [syscall];
}

function* existing(syscall: string, given: unknown): Steps<FileStatus> {
  const [path, call] = yield* begin('read', syscall, given);
  return fileCall(call, 'stat', path);
}

export function requireNotAborted({ signal }: Options): void {
  if (!signal?.aborted) return;
  const error = new Error('The operation was aborted', { cause: signal.reason });
  throw Object.assign(error, { code: 'ABORT_ERR', name: 'AbortError' });
}

const encodeName = (name: string, { encoding }: Options) =>
  encoding === 'buffer' ? Buffer.from(name) : Buffer.from(name).toString(encoding ?? 'utf8');

function* open(given: unknown, flag?: unknown, givenMode?: unknown): Steps<number> {
  const flags = flagsOf(flag ?? 'r');
  const mode = modeOf(givenMode ?? 0o666);
  const [path, call] = yield* begin(canWrite(flags) ? 'write' : 'read', 'open', given);
  return fileCall(call, 'open', path, flags, mode);
}

function* close(fd: number): Steps<void> {
  if (OUTPUTS[integerOf(fd, 'fd')]) return;
  yield 'read';
  fileCall(['close'], 'close', fd);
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
  return fileCall(yield* opened('read', 'read', fd), 'read', fd, length, position);
}

function* read(fd: number, buffer: unknown, ...args: unknown[]): Steps<number> {
  if (typeof buffer === 'string') invalid('TYPE', 'buffer', 'a Buffer or a typed array');
  const [target, position] = sliceOf(buffer, args, true);
  const bytes = yield* readBytes(fd, target.length, position);
  target.set(bytes);
  return bytes.length;
}

function* write(fd: number, data: unknown, ...args: unknown[]): Steps<number> {
  const [bytes, position] = sliceOf(data, args);
  const output = OUTPUTS[fd];
  output?.write(Buffer.from(bytes));
  if (output) return bytes.length;
  const call = yield* opened('write', 'write', fd);
  const { count, needsSync } = fileCall(call, 'write', fd, bytes, position);
  if (needsSync) yield* fsync(fd, 'write');
  return count;
}

function* fsync(fd: number, syscall = 'fsync'): Steps<void> {
  if (!OUTPUTS[fd]) fileCall(yield* opened('sync', syscall, fd), 'fsync', fd);
}

function* ftruncate(fd: number, given: unknown = 0): Steps<void> {
  const size = integerOf(typeof given === 'number' ? Math.max(0, given) : given, 'len');
  fileCall(yield* opened('write', 'ftruncate', fd), 'truncate', fd, size);
}

function* readFile(file: unknown, given?: unknown): Steps<Buffer | string> {
  const options = optionsOf(given);
  rejectOptions('fs.readFile', options, ['buffer']);
  requireNotAborted(options);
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
    const count = yield* write(fd, bytes);
    // The write of the rest reports why the first one was short.
    if (count < bytes.length) fileCall(['write'], 'write', fd, bytes.subarray(count), undefined);
    if (options.flush) yield* fsync(fd);
  });
}

function* copyFile(source: unknown, target: unknown, mode = 0): Steps<void> {
  const call = ['copyfile', pathOf(source), pathOf(target)] as const;
  yield 'read';
  const from = fileCall(call, 'stat', call[1]);
  const hasSlash = call[2].endsWith('/');
  const old = hasSlash ? undefined : unless(/ENOENT/, () => fileCall(call, 'stat', call[2]));
  if (!old) fileCall(call, 'stat', `${call[2].replace(/[^/]*\/*$/, '')}.`);
  if (old && mode & COPYFILE_EXCL) throw fileError('EEXIST', call);
  if (hasSlash || from.isDirectory || old?.isDirectory) throw fileError('EISDIR', call);
  if (old?.ino !== from.ino) yield* writeFile(target, yield* readFile(source), { mode: from.mode });
  if (old && old.mode !== from.mode) fileCall(call, 'setattr', call[2], { mode: from.mode });
}

function* rename(source: unknown, target: unknown): Steps<void> {
  const call = ['rename', pathOf(source), pathOf(target)] as const;
  yield 'write';
  fileCall(call, 'rename', call[1], call[2]);
}

function* mkdir(given: unknown, mode?: unknown): Steps<string | undefined> {
  const options: Options = typeof mode === 'object' ? optionsOf(mode) : { mode: mode as number };
  const permissions = modeOf(options.mode ?? 0o777);
  const [path, call] = yield* begin('write', 'mkdir', given);
  const first = fileCall(call, 'mkdir', path, permissions, Boolean(options.recursive));
  return options.recursive ? first : undefined;
}

function* mkdtemp(prefix: unknown, options?: unknown): Steps {
  const letter = () => Math.floor(Math.random() * 36).toString(36);
  const path = pathOf(prefix) + Array.from({ length: 6 }, letter).join('');
  const [, call] = yield* begin('write', 'mkdtemp', `${pathOf(prefix)}XXXXXX`);
  const created = unless(/EEXIST/, () => fileCall(call, 'mkdir', path, 0o700, false));
  return created ? encodeName(path, optionsOf(options)) : yield* mkdtemp(prefix, options);
}

function* unlink(given: unknown): Steps<void> {
  const [path, call] = yield* begin('write', 'unlink', given);
  fileCall(call, 'unlink', path);
}

function* rmdir(given: unknown, options?: Options): Steps<void> {
  if (options?.recursive !== undefined) {
    const message = `The property 'options.recursive' is no longer supported. Received ${options.recursive}`;
    throw failure('ERR_INVALID_ARG_VALUE', message, TypeError);
  }
  const [path, call] = yield* begin('write', 'rmdir', given);
  fileCall(call, 'rmdir', path);
}

function* removeTree(given: unknown): Steps<void> {
  const [path, call] = yield* begin('write', 'rmdir', given);
  for (const [name] of fileCall(call, 'scandir', path))
    yield* rm(`${path}/${name}`, { recursive: true, force: true });
  fileCall(call, 'rmdir', path);
}

function* rm(path: unknown, { force, recursive }: Options = {}): Steps<void> {
  try {
    if (!(yield* existing('lstat', path)).isDirectory) yield* unlink(path);
    else if (recursive) yield* removeTree(path);
    else {
      const message = `Path is a directory: rm returned EISDIR (is a directory) ${pathOf(path)}`;
      const fields = { path: pathOf(path), syscall: 'rm', errno: 21 };
      const info = { code: 'EISDIR', message: 'is a directory', ...fields };
      const error = Object.assign(new Error(message), { code: 'ERR_FS_EISDIR', info }, fields);
      throw Object.defineProperty(error, 'name', { value: 'SystemError', writable: true });
    }
  } catch (error) {
    if (!force || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}

function* readdir(given: unknown, givenOptions?: unknown, syscall = 'scandir'): Steps<unknown[]> {
  const options = optionsOf(givenOptions);
  const [path, call] = yield* begin('read', syscall, given);
  const prefixes: string[] = [''];
  const found: unknown[] = [];
  for (const prefix of prefixes) {
    const parentPath = prefix ? join(path, prefix, '.') : path;
    for (const [name, isDirectory] of fileCall(call, 'scandir', parentPath)) {
      const fields = { name: encodeName(name, options), parentPath };
      if (options.withFileTypes) found.push(Object.assign(new Dirent(isDirectory), fields));
      else found.push(encodeName(prefix + name, options));
      if (options.recursive && isDirectory) prefixes.push(`${prefix}${name}/`);
    }
  }
  return found;
}

function* stat(syscall: string, path: unknown, given?: unknown): Steps {
  const options = optionsOf(given);
  requireNotAborted(options);
  return statsOf(yield* existing(syscall, path), options);
}

function* realpath(syscall: string, path: unknown, options?: unknown): Steps {
  return encodeName((yield* existing(syscall, path)).path, optionsOf(options));
}

/** Each part of the path must exist, but `.`, `..` and a slash may follow even a file. */
function* lenientRealpath(given: unknown, options?: unknown): Steps {
  const path = pathOf(given);
  for (const { index } of path.matchAll(/\/\.\.(?=\/|$)/g))
    yield* existing('lstat', join(path.slice(0, index), '.'));
  return yield* realpath('lstat', join(path, '.'), options);
}

export const nativeRealpath = realpath.bind(undefined, 'realpath');

function timesOf(times: unknown[]): Partial<FileAttributes> {
  const [atimeMs, mtimeMs] = times.map((time) => Number(time) * (time instanceof Date ? 1 : 1000));
  if (!Number.isFinite(atimeMs! + mtimeMs!)) invalid('TYPE', 'time', 'a Date or a time in seconds');
  return { atimeMs: atimeMs!, mtimeMs: mtimeMs! };
}

function* change(
  syscall: string,
  given: unknown,
  attributes: Partial<FileAttributes>,
): Steps<void> {
  const [path, call] = yield* begin('write', syscall, given);
  fileCall(call, 'setattr', path, attributes);
}

/** Every file belongs to the user of the process, so only a call that keeps it so is simulated. */
function requireSameOwner(syscall: string, ids: unknown[]): Partial<FileAttributes> {
  if (!ids.every((id) => id === 0 || id === -1)) rejectApi(`fs.${syscall} to another owner`);
  return {};
}

function* chown(syscall: string, path: unknown, ...ids: unknown[]): Steps<void> {
  yield* existing(syscall, path);
  yield* change(syscall, path, requireSameOwner(syscall, ids));
}

/** A call that is not simulated can still find that its file is missing. */
const onlyMissing = (name: string) =>
  function* (path: unknown): Steps {
    yield* existing(name, path);
    rejectApi(`fs.${name}`);
  };

/** The calls that take a descriptor. */
export const ON_DESCRIPTORS = {
  close,
  read,
  write,
  ftruncate,
  fsync: (fd: number) => fsync(fd),
  fdatasync: (fd: number) => fsync(fd, 'fdatasync'),
  writev: (fd: number, buffers: unknown[], position?: unknown) =>
    write(fd, Buffer.concat(buffers.map((each) => bytesOf(each))), { position }),
  *fstat(fd: number, options?: unknown): Steps {
    return statsOf(fileCall(yield* opened('read', 'fstat', fd), 'stat', fd), optionsOf(options));
  },
  *fchmod(fd: number, mode: unknown): Steps<void> {
    fileCall(yield* opened('write', 'fchmod', fd), 'setattr', fd, { mode: modeOf(mode) });
  },
  *fchown(fd: number, ...ids: unknown[]): Steps<void> {
    fileCall(yield* opened('write', 'fchown', fd), 'setattr', fd, requireSameOwner('fchown', ids));
  },
  *futimes(fd: number, ...times: unknown[]): Steps<void> {
    fileCall(yield* opened('write', 'futime', fd), 'setattr', fd, timesOf(times));
  },
};

/** The calls that `fs/promises` also has. */
export const ON_PATHS = {
  open,
  readFile,
  copyFile,
  rename,
  mkdir,
  mkdtemp,
  unlink,
  rmdir,
  rm,
  readdir,
  writeFile: (file: unknown, data: unknown, options?: unknown) => writeFile(file, data, options),
  appendFile: (file: unknown, data: unknown, options?: unknown) =>
    writeFile(file, data, options, 'a'),
  truncate: (path: unknown, size?: unknown) =>
    withFile(pathOf(path), 'r+', undefined, (fd) => ftruncate(fd, size)),
  stat: stat.bind(undefined, 'stat'),
  lstat: stat.bind(undefined, 'lstat'),
  *access(path: unknown, mode = 0): Steps<void> {
    const status = yield* existing('access', path);
    const isExecutable = status.isDirectory || (status.mode & 0o111) !== 0;
    if (mode & X_OK && !isExecutable) throw fileError('EACCES', ['access', pathOf(path)]);
  },
  realpath: lenientRealpath,
  *readlink(path: unknown): Steps {
    yield* existing('readlink', path);
    throw fileError('EINVAL', ['readlink', pathOf(path)]);
  },
  chmod: (path: unknown, mode: unknown) => change('chmod', path, { mode: modeOf(mode) }),
  utimes: (path: unknown, ...times: unknown[]) => change('utime', path, timesOf(times)),
  lutimes: (path: unknown, ...times: unknown[]) => change('lutime', path, timesOf(times)),
  chown: chown.bind(undefined, 'chown'),
  lchown: chown.bind(undefined, 'lchown'),
  cp: onlyMissing('cp'),
  link: onlyMissing('link'),
  *opendir(path: unknown, options?: unknown): Steps {
    return new Dir(
      pathOf(path),
      yield* readdir(path, { ...optionsOf(options), withFileTypes: true }, 'opendir'),
    );
  },
  *symlink(target: unknown): Steps {
    const [, call] = yield* begin('write', 'symlink', target);
    // This changes nothing, but fails on a read-only disk.
    fileCall(call, 'setattr', '/', {});
    rejectApi('fs.symlink');
  },
};
