/** Makes a file call, and turns its failure into the error of Node.js. */

import type { FileCalls } from '../../machine/system-calls';
import { systemCall } from '../system-call';

const ERRORS = {
  ENOENT: [-2, 'no such file or directory'],
  EIO: [-5, 'i/o error'],
  EBADF: [-9, 'bad file descriptor'],
  EACCES: [-13, 'permission denied'],
  EBUSY: [-16, 'resource busy or locked'],
  EEXIST: [-17, 'file already exists'],
  ENOTDIR: [-20, 'not a directory'],
  EISDIR: [-21, 'illegal operation on a directory'],
  EINVAL: [-22, 'invalid argument'],
  EMFILE: [-24, 'too many open files'],
  ENOSPC: [-28, 'no space left on device'],
  EROFS: [-30, 'read-only file system'],
  ENAMETOOLONG: [-36, 'name too long'],
  ENOTEMPTY: [-39, 'directory not empty'],
} as const;

/** A system call and its paths, as an error names them. */
export type Call = readonly [syscall: string, path?: string, dest?: string];

export function fileError(code: keyof typeof ERRORS, [syscall, path, dest]: Call): Error {
  const [errno, text] = ERRORS[code];
  const paths = [path, dest].flatMap((each) => (each === undefined ? [] : ` '${each}'`));
  const error = new Error(`${code}: ${text}, ${syscall}${paths.join(' ->')}`);
  const fields = { ...(path !== undefined && { path }), ...(dest !== undefined && { dest }) };
  return Object.assign(error, { errno, code, syscall }, fields);
}

export function fileCall<Name extends keyof FileCalls>(
  call: Call,
  name: Name,
  ...args: Parameters<FileCalls[Name]>
): ReturnType<FileCalls[Name]> {
  const result = systemCall((machine) => machine.file(name, ...args));
  if ('value' in result) return result.value;
  throw fileError(result.code, call);
}

/** Returns undefined if the call fails with one of these codes. */
export function unless<T>(codes: RegExp, call: () => T): T | undefined {
  try {
    return call();
  } catch (error) {
    if (codes.test(String((error as NodeJS.ErrnoException).code))) return undefined;
    throw error;
  }
}
