/** Compiles a user's TypeScript or JavaScript module, with its imports, into one script. */

import { dirname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { BuildFailure, BuildOptions, Message } from 'esbuild';
import { InputErrors } from '../common/input-error';

/** Maximum number of compiler errors to report. */
const ERRORS_MAX = 10;

/**
 * Compiles a module without checking its types. The result is the source of a function expression
 * that takes `module`, `exports` and `require`, as a CommonJS module does. For Node.js, it ends with
 * a source map.
 * @throws InputErrors with one `file:line:column: problem` line for each error
 */
export function compileModule(path: string, platform: 'node' | 'browser'): string {
  const file = resolve(path);
  const { buildSync } = loadEsbuild();
  const forNode: BuildOptions = { sourcemap: 'inline', sourcesContent: false };
  try {
    const { outputFiles } = buildSync({
      entryPoints: [file],
      absWorkingDir: process.cwd(),
      // Nothing is written. The source map's paths are relative to this directory.
      outdir: dirname(file),
      write: false,
      bundle: true,
      external: ['ringsim'],
      format: 'cjs',
      platform,
      target: 'node20',
      banner: { js: '(function (module, exports, require) { "use strict";' },
      footer: { js: `})\n//# sourceURL=${pathToFileURL(file).href}.js` },
      logLevel: 'silent',
      ...(platform === 'node' ? forNode : {}),
    });
    return outputFiles![0]!.text;
  } catch (error) {
    const purpose = platform === 'browser' ? ' for the viewer, which runs in a browser' : '';
    throw compilerErrors(error, path, purpose);
  }
}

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
