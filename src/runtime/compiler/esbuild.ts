/** Loads esbuild on first use, and reports its errors. */

import { execFileSync } from 'node:child_process';
import type { BuildFailure, BuildOptions, BuildResult, Message } from 'esbuild';
import { InputErrors } from '../../common/input-error';

/** Maximum number of compiler errors to report. */
const ERRORS_MAX = 10;

export function loadEsbuild(): typeof import('esbuild') {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
  return require('esbuild') as typeof import('esbuild');
}

export type Built = BuildResult<{ write: false; metafile: true }>;

const BUILD_WITH_TEXTS = `const { path, options, texts } = JSON.parse(require('fs').readFileSync(0));
  const load = ({ path }) => texts[path] && { contents: texts[path], loader: 'default' };
  const plugins = [{ name: 'texts', setup: (build) => build.onLoad({ filter: /./ }, load) }];
  require(path).build({ ...options, plugins }).catch((error) => error).then(({ errors, metafile, outputFiles }) =>
    console.log(JSON.stringify({ errors, metafile, outputFiles: outputFiles?.map(({ text }) => ({ text })) })));`;

/**
 * Builds in memory. Only an asynchronous build can replace a file's text, so that runs in a child.
 * @param texts what to read in place of some files, by absolute path
 */
export function buildInMemory(given: BuildOptions, texts: Record<string, string>): Built {
  const options = { ...given, write: false, metafile: true } as const;
  if (Object.keys(texts).length === 0) return loadEsbuild().buildSync(options);
  const input = JSON.stringify({ path: require.resolve('esbuild'), options, texts });
  const output = execFileSync(process.execPath, ['-e', BUILD_WITH_TEXTS], {
    input,
    maxBuffer: Infinity,
  });
  const built = JSON.parse(output.toString()) as Built;
  if (built.errors.length > 0) throw Object.assign(new Error('the build failed'), built);
  return built;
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
