/** Resolves a program's imports, and bundles it as one ES module. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { builtinModules, createRequire, isBuiltin } from 'node:module';
import { basename, dirname, join, resolve } from 'node:path';
import type { BuildFailure, BuildOptions, Message } from 'esbuild';
import { PLUGIN_REPLACE_ADVICE } from '../process-types';
import { loadEsbuild } from './esbuild';
import { REQUIRE_MAIN, RESERVED_NAMES } from './instrument';
import { SIMULATED_MODULES, simulatedModulePath } from './runtime-bundles';

/** @param replacements the absolute path of the file that replaces each module */
export function bundleProgram(
  entry: string,
  base: string,
  replacements: Record<string, string>,
  isPlugin: boolean,
) {
  const build = (missing: string[]) =>
    loadEsbuild().buildSync({
      ...bundleOptions(entry, base, isPlugin),
      alias: aliasesFor(replacements),
      external: ['ringsim:process', '*.node', ...(isPlugin ? ['ringsim'] : []), ...missing],
      write: false,
      metafile: true,
    });
  try {
    return build([]);
  } catch (error) {
    // A synchronous build has no plug-ins, so only a failure reveals the missing modules.
    const errors = (error as Partial<BuildFailure>).errors ?? [];
    const missing = errors.flatMap(missingAtRunTime);
    if (missing.length > 0 && missing.length === errors.length) return build(missing);
    errors.splice(0, Infinity, ...errors.filter((each) => missingAtRunTime(each).length === 0));
    for (const each of errors) {
      if (
        /^Could not resolve "[^.]/.test(each.text) ||
        each.location?.file.includes('node_modules')
      )
        each.text += isPlugin
          ? `. ${PLUGIN_REPLACE_ADVICE}`
          : '; to use a file of your own instead of a module, list it under `replace`';
    }
    throw error;
  }
}

/** Returns the module that a `require` or `import()` cannot find, if that is the error. */
function missingAtRunTime({ text, location }: Message): string[] {
  const name = /^Could not resolve "([^"]+)"$/.exec(text)?.[1];
  if (name === undefined || location === null) return [];
  const before = Buffer.from(location.lineText).toString('utf8', 0, location.column);
  if (/\b(from|import)\s*$/.test(before)) return [];
  return [name.startsWith('.') ? resolve(dirname(location.file), name) : name];
}

function aliasesFor(replacements: Record<string, string>): Record<string, string> {
  const aliases: Record<string, string> = {};
  // An alias also applies to subpaths, but `fs` and `fs/promises` are different modules.
  const subpaths = builtinModules.filter((name) => name.includes('/'));
  const unchanged = subpaths.map((name) => [name, name] as const);
  for (const [specifier, target] of [...unchanged, ...Object.entries(replacements)]) {
    const name = specifier.replace(/^node:/, '');
    aliases[specifier] = target;
    if (isBuiltin(name)) aliases[name] = aliases[`node:${name}`] = target;
  }
  for (const name of SIMULATED_MODULES) aliases[`ringsim/${name}`] = simulatedModulePath(name);
  return aliases;
}

/** Returns the names of the packages that any of the files could import. */
export function installedPackages(files: readonly string[]): string[] {
  const directories = new Set(
    files.flatMap((file) => createRequire(file).resolve.paths('_') ?? []),
  );
  const namesIn = (directory: string): string[] =>
    (existsSync(directory) ? readdirSync(directory) : []).flatMap((name) =>
      name.startsWith('@') ? namesIn(join(directory, name)).map((each) => `${name}/${each}`) : name,
    );
  return [...directories].flatMap(namesIn);
}

function bundleOptions(entry: string, base: string, isPlugin: boolean): BuildOptions {
  const file = JSON.stringify(`./${basename(entry)}`);
  // Importing CommonJS would define a getter for each member, on every boot.
  const exported = /\bexport\b/.test(readFileSync(entry, 'utf8'))
    ? `import * as all from ${file}; $sim.exported(all)`
    : `$sim.exported(require(${file}))`;
  const start = isPlugin ? exported : `import ${file}`;
  return {
    // Importing the entry file keeps its exports out of the bundle. The bundler renames any
    // variable that has the name of a global in use, which reserves names for the instrumentation.
    stdin: {
      contents: `${start}; () => [${RESERVED_NAMES}]`,
      resolveDir: dirname(entry),
    },
    absWorkingDir: process.cwd(),
    // Nothing is written. The source map's paths are relative to this file.
    outfile: resolve(base, 'ringsim-program.js'),
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'es2023',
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
