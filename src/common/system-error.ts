/** Converts operating system errors into short messages for the user. */

import { InputError } from '../common/input-error';

/** Node.js decodes invalid UTF-8 in a path to this character, so the original name is lost. */
const REPLACEMENT_CHARACTER = '\ufffd';
const NOT_UTF8 = 'a file or directory name in the path is not valid UTF-8; rename it';

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EISDIR: 'is a directory',
  ENOTDIR: 'part of the path is not a directory',
  EEXIST: 'a file with that name already exists',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
  EFBIG: 'the file is too large',
  EMFILE: 'too many open files',
};

/** Throws if a file name was not valid UTF-8. */
export function requireUtf8Name(name: string): void {
  if (name.includes(REPLACEMENT_CHARACTER)) throw new Error(NOT_UTF8);
}

/**
 * Returns a short description of a failed system call, such as `permission denied`.
 * @param named the path that was accessed, used if the error does not include one
 */
export function describeSystemError(error: unknown, named = ''): string {
  const { code = '', path = named } = error as NodeJS.ErrnoException;
  if (code === '' && error instanceof Error) return error.message;
  if (code === 'ENOENT' && path.includes(REPLACEMENT_CHARACTER)) return NOT_UTF8;
  return REASONS[code] ?? code;
}

export function unreadable(path: string, error: unknown): InputError {
  return new InputError(path, `cannot be read: ${describeSystemError(error)}`);
}

/** Converts the error of a failed write, unless it already names its cause for the user. */
export function unwritable(place: string, error: unknown): InputError {
  if (error instanceof InputError) return error;
  return new InputError(place, `cannot be written: ${describeSystemError(error)}`);
}
