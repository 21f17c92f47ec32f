/** The module `fs`: an empty, read-only file system, and the descriptors of stdout and stderr. */

import { stderr, stdout } from '../utilities/console';
import { DIRECTORY } from '../process';
import { timerFunctions } from '../timers';

type Operation = (...args: never[]) => unknown;

const ERRORS = {
  ENOENT: [-2, 'no such file or directory'],
  EBADF: [-9, 'bad file descriptor'],
  EROFS: [-30, 'read-only file system'],
} as const;

function fail(code: keyof typeof ERRORS, syscall: string, target: unknown): never {
  const [[errno, text], path] = [ERRORS[code], String(target)];
  const error = new Error(`${code}: ${text}, ${syscall} '${path}'`);
  throw Object.assign(error, { errno, code, syscall, path });
}

const resolve = (path: unknown) =>
  (require('path-browserify') as typeof import('node:path')).resolve(String(path));
const existsSync = (path: unknown) => ['/', DIRECTORY].includes(resolve(path));
const find = (syscall: string, path: unknown) =>
  existsSync(path) ? resolve(path) : fail('ENOENT', syscall, path);
const outputOf = (fd: number) => [stdout, stderr][fd - 1] ?? fail('EBADF', 'write', fd);

function stat(path: unknown, options?: { throwIfNoEntry?: boolean }): object | undefined {
  if (options?.throwIfNoEntry === false && !existsSync(path)) return undefined;
  find('stat', path);
  return { size: 0, isDirectory: () => true, isFile: () => false, isSymbolicLink: () => false };
}

function write(fd: number, data: string | Uint8Array, offset?: number, length?: number): number {
  const bytes =
    typeof data === 'string' ? Buffer.from(data) : data.subarray(offset).subarray(0, length);
  outputOf(fd).write(bytes);
  return bytes.length;
}

function writeFile(path: unknown, data: string): void {
  write(typeof path === 'number' ? path : fail('EROFS', 'open', path), data);
}

const ON_DESCRIPTORS: Record<string, Operation> = {
  write,
  fsync: (fd: number) => void outputOf(fd),
  close: (fd: number) => void outputOf(fd),
};
const ON_PATHS: Record<string, Operation> = {
  ...{ stat, lstat: stat, writeFile, appendFile: writeFile },
  access: (path) => void find('access', path),
  open: (path, flags) => fail(/^[wa]/.test(flags) ? 'EROFS' : 'ENOENT', 'open', path),
  readdir: (path) => (find('scandir', path) === '/' ? [DIRECTORY.slice(1)] : []),
  readFile: (path) => fail('ENOENT', 'open', path),
  realpath: (path) => find('lstat', path),
};
for (const name of 'chmod chown copyFile cp link opendir readlink truncate utimes'.split(' '))
  ON_PATHS[name] = (path) => fail('ENOENT', name, path);
for (const name of 'mkdir mkdtemp rename rm rmdir symlink unlink'.split(' '))
  ON_PATHS[name] = (path) => fail('EROFS', name, path);

const failingStream = (kind: 'Readable' | 'Writable', flags: string) => (path: unknown) =>
  new (require('stream') as typeof import('node:stream'))[kind]({
    construct: (done: unknown) => fs['open']!(...([path, flags, done] as never[])),
  });

export const fsPromises: Record<string, Operation> = {};
export const fs: Record<string, Operation> = {
  existsSync,
  exists: (path, done) => timerFunctions.setImmediate(done, existsSync(path)),
  createReadStream: failingStream('Readable', 'r'),
  createWriteStream: failingStream('Writable', 'w'),
};
for (const [name, operation] of Object.entries({ ...ON_PATHS, ...ON_DESCRIPTORS })) {
  const later = (...args: never[]) =>
    new Promise((resolve) => {
      resolve(operation(...args));
    }).finally(() => new Promise((done) => timerFunctions.setImmediate(done)));
  if (name in ON_PATHS) fsPromises[name] = later;
  fs[`${name}Sync`] = operation;
  fs[name] = (...args) => {
    const done = (args as unknown[]).pop() as (error: unknown, result?: unknown) => void;
    later(...args).then(done.bind(undefined, null), done);
  };
}
