/** Loads esbuild on first use, and reports its errors. */

import type { BuildFailure, Message } from 'esbuild';
import { InputErrors } from '../../common/input-error';

/** Maximum number of compiler errors to report. */
const ERRORS_MAX = 10;

export function loadEsbuild(): typeof import('esbuild') {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
  return require('esbuild') as typeof import('esbuild');
}

/** Converts a failure of esbuild to InputErrors. Any other error is returned unchanged. */
export function compilerErrors(error: unknown, path: string, purpose: string): unknown {
  const { errors } = error as Partial<BuildFailure>;
  if (errors === undefined) return error;
  const lines = errors.slice(0, ERRORS_MAX).map((each) => formatError(each, path));
  return new InputErrors([`${path}: cannot be compiled${purpose}`, ...lines]);
}

function formatError({ location, text }: Message, path: string): string {
  if (location === null) return `${path}: ${text}`;
  return `${location.file}:${location.line}:${location.column + 1}: ${text}`;
}
