/** Compiles a user's program, with its dependencies, so that it can run as a virtual process. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { builtinModules, isBuiltin } from 'node:module';
import { basename, dirname, relative, resolve, sep } from 'node:path';
import type { BuildOptions, Metafile } from 'esbuild';
import type { CompiledProgram, SourceSite } from '../../apps/process-types';
import { InputError } from '../../common/input-error';
import { compilerErrors, loadEsbuild } from '../compile-module';
import { unreadable } from '../system-error';
import { instrument, type Origin, REQUIRE_MAIN } from './instrument';
import {
  LOWERED,
  OWN_DIRECTORY,
  runtimeCode,
  SIMULATED_MODULES,
  simulatedModulePath,
} from './runtime-bundles';

/** Matches the directory of the installed package that a path is in. */
const PACKAGE = /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/;

interface SourceMap {
  readonly sources: string[];
}

interface Compilation {
  readonly program: CompiledProgram;
  readonly inputs: readonly string[];
  readonly versions: string;
}

const compilations = new Map<string, Compilation>();

/**
 * Compiles a JavaScript or TypeScript program without checking its types. The result is reused
 * until one of its files changes.
 * @param baseDirectory the directory that `path` and the reported source positions are relative to
 * @throws InputError if the file is missing or cannot be compiled
 */
export function compileProgram(path: string, baseDirectory: string): CompiledProgram {
  const entry = findEntry(path, baseDirectory);
  const base = realpathSync(baseDirectory);
  const key = `${base}\0${entry}`;
  let known = compilations.get(key);
  if (known !== undefined && versionsOf(known.inputs) !== known.versions) known = undefined;
  if (known === undefined) {
    try {
      known = compile(entry, base);
    } catch (error) {
      throw compilerErrors(error, path, '');
    }
    compilations.set(key, known);
  }
  return known.program;
}

function findEntry(path: string, baseDirectory: string): string {
  let entry: string;
  try {
    entry = realpathSync(resolve(baseDirectory, path));
  } catch (error) {
    throw unreadable(path, error);
  }
  if (statSync(entry).isFile()) return entry;
  throw new InputError(path, "is not a file; name the program's entry file");
}

function versionsOf(files: readonly string[]): string {
  const stats = files.map((file) => statSync(file, { throwIfNoEntry: false }));
  return stats.map((stat) => `${stat?.mtimeMs ?? ''} ${stat?.size ?? ''}`).join();
}

function compile(entry: string, base: string): Compilation {
  const esbuild = loadEsbuild();
  // Only an ES module can have a top-level await, and only a function's await can be lowered.
  // The program is therefore bundled first, and lowered once it is a function.
  const { outputFiles, metafile } = esbuild.buildSync({
    ...bundleOptions(entry, base),
    write: false,
    metafile: true,
  });
  const [mapText, bundle] = outputFiles.map(({ text }) => text) as [string, string];
  const map = JSON.parse(mapText) as SourceMap;
  const inputs = map.sources.map((source) => resolve(base, decodeURIComponent(source)));
  const sites: SourceSite[] = [];
  const [misplaced] = importersOf('ringsim', metafile);
  if (misplaced !== undefined)
    throw new InputError(
      displayPath(base, misplaced),
      'imports ringsim, the simulator; a program can import only ringsim/check and ringsim/client',
    );
  const checking = importersOf('ringsim/check', metafile);
  const { script, assertions } = instrument(
    bundle,
    locator(map, inputs, entry, base, sites, checking),
  );
  const { code } = esbuild.transformSync(script, {
    supported: LOWERED,
    minifyWhitespace: true,
    logLevel: 'silent',
  });
  const missing = Object.values(metafile.outputs)
    .flatMap(({ imports }) => imports.map(({ path }) => path))
    .filter((name) => !isBuiltin(name));
  const externals = JSON.stringify({ builtIn: builtinModules, missing });
  const files = Object.keys(metafile.inputs)
    .map((input) => resolve(input))
    .filter((file) => existsSync(file));
  const digests = files.filter((file) => !isOwn(file)).map((file) => sha256(readFileSync(file)));
  const program = {
    file: displayPath(base, entry),
    digest: sha256(digests.join()),
    code: `Object.assign($sim.externals, ${externals});${code}return $main();`,
    sites,
    sources: readSources(sites, base),
    assertions: assertions.map((site) => sites[site]!),
    runtime: runtimeCode(),
  };
  return { program, inputs: files, versions: versionsOf(files) };
}

function readSources(sites: readonly SourceSite[], base: string): Record<string, string> {
  // A source map can name files that do not exist.
  const files = [...new Set(sites.map(({ file }) => file))].filter((file) =>
    existsSync(resolve(base, file)),
  );
  return Object.fromEntries(files.map((file) => [file, readFileSync(resolve(base, file), 'utf8')]));
}

function importersOf(module: string, { inputs }: Metafile): string[] {
  return Object.entries(inputs).flatMap(([file, { imports }]) =>
    imports.some(({ original }) => original === module) ? resolve(file) : [],
  );
}

function bundleOptions(entry: string, base: string): BuildOptions {
  const modules = SIMULATED_MODULES.map(
    (name) => [`ringsim/${name}`, simulatedModulePath(name)] as const,
  );
  return {
    // Importing the entry file keeps its exports out of the bundle.
    stdin: {
      contents: `import ${JSON.stringify(`./${basename(entry)}`)}`,
      resolveDir: dirname(entry),
    },
    absWorkingDir: process.cwd(),
    // Nothing is written. The source map's paths are relative to this file.
    outfile: resolve(base, 'ringsim-program.js'),
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'es2023',
    alias: Object.fromEntries(modules),
    external: ['ringsim:process'],
    define: {
      __filename: 'import.meta.filename',
      __dirname: 'import.meta.dirname',
      'require.main': REQUIRE_MAIN,
    },
    // `"sideEffects": false` in the user's package.json would drop the whole program.
    ignoreAnnotations: true,
    keepNames: true,
    sourcemap: 'external',
    sourcesContent: false,
    logLevel: 'silent',
  };
}

/** Returns a function that maps positions in the bundle to files, and adds sites on demand. */
function locator(
  map: SourceMap,
  inputs: string[],
  entry: string,
  base: string,
  sites: SourceSite[],
  checking: readonly string[],
) {
  const { TraceMap, traceSegment } =
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- only programs need it
    require('@jridgewell/trace-mapping') as typeof import('@jridgewell/trace-mapping');
  const trace = new TraceMap(map as never);
  const files = inputs.map((input) => {
    // The entry file may itself be in a package, as ringsim's examples are.
    const isLibrary = ![undefined, PACKAGE.exec(entry)?.[0]].includes(PACKAGE.exec(input)?.[0]);
    // A library's own source map can name files that do not exist.
    const isUsers = !isLibrary && !isOwn(input) && existsSync(input);
    return {
      file: displayPath(base, input),
      isEntry: input === entry,
      hasChecks: checking.includes(input),
      isUsers,
      ids: [] as number[],
    };
  });
  return (line: number, column: number): Origin | undefined => {
    const segment = traceSegment(trace, line - 1, column);
    if (segment === null || segment.length === 1) return undefined;
    const [, source, row] = segment;
    const { file, isEntry, hasChecks, isUsers, ids } = files[source]!;
    const site = () => (ids[row] ??= sites.push({ file, line: row + 1 }) - 1);
    return { file, isEntry, hasChecks, site: isUsers ? site : undefined };
  };
}

function isOwn(path: string): boolean {
  return path.startsWith(OWN_DIRECTORY + sep);
}

function displayPath(base: string, path: string): string {
  return relative(base, path).replaceAll(sep, '/');
}

function sha256(text: string | Buffer): string {
  return createHash('sha256').update(text).digest('hex');
}
