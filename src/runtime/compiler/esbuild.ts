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

/** What needs a plug-in of esbuild. Both tables have absolute paths. */
export interface Overrides {
  /** What to read in place of some files. */
  readonly texts: Readonly<Record<string, string>>;
  /** The file for each exact name. That file's own import of the name gets the original. */
  readonly modules: Readonly<Record<string, string>>;
}

const BUILD_WITH_OVERRIDES = `const { path, options, texts, modules } = JSON.parse(require('fs').readFileSync(0));
  const load = ({ path, suffix }) => texts[path + suffix] && { contents: texts[path + suffix], loader: 'default' };
  const replace = ({ path, importer }) =>
    Object.hasOwn(modules, path) && modules[path] !== importer ? { path: modules[path] } : undefined;
  const setup = (build) => {
    if (Object.keys(texts).length > 0) build.onLoad({ filter: /./ }, load);
    if (Object.keys(modules).length > 0) build.onResolve({ filter: /^[^.]/ }, replace);
  };
  require(path).build({ ...options, plugins: [{ name: 'ringsim', setup }] }).catch((error) => error).then(({ errors, metafile, outputFiles }) =>
    console.log(JSON.stringify({ errors, metafile, outputFiles: outputFiles?.map(({ text }) => ({ text })) })));`;

/** Builds in memory. Only an asynchronous build can have overrides, so that runs in a child. */
export function buildInMemory(given: BuildOptions, { texts, modules }: Overrides): Built {
  const options = { ...given, write: false, metafile: true } as const;
  if (Object.keys({ ...texts, ...modules }).length === 0) return loadEsbuild().buildSync(options);
  const input = JSON.stringify({ path: require.resolve('esbuild'), options, texts, modules });
  const output = execFileSync(process.execPath, ['-e', BUILD_WITH_OVERRIDES], {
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
