/**
 * Resolves a program's imports, and bundles it as one ES module.
 *
 * If one file cannot resolve a package, other files may fail to load it too.
 */

import { existsSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { basename, dirname, resolve } from 'node:path';
import type { Program } from 'acorn';
import type { BuildFailure, BuildOptions, Message } from 'esbuild';
import { replaceAdvice } from '../process-types';
import { buildInMemory, type Built } from './esbuild';
import { TYPESCRIPT } from './external-imports';
import { REQUIRE_MAIN, RESERVED_NAMES } from './instrument';
import { NODE_RESOLUTION, PRELUDE } from './resolution';
import { SIMULATED_MODULES, simulatedModulePath } from './runtime-bundles';
import { isSloppy } from './sloppy-modules';
import { disguised } from './sloppy-syntax';
import { aroundTestFile, testAliases } from './test-file';
import { hasDeclarations } from './typescript';

/** esbuild bundles every file that a computed path could name, and fails if there is no directory. */
const ABSENT_DIRECTORY = /^Could not resolve (require|import)\(/;

/**
 * @param replacements the absolute path of the file that replaces each module
 * @param given what to read in place of some files
 */
export function bundleProgram(
  entry: string,
  base: string,
  replacements: Record<string, string>,
  isPlugin: boolean,
  given: Record<string, string> = {},
  isTest = false,
): Built {
  const simulated = SIMULATED_MODULES.map(
    (name) => [`ringsim/${name}`, simulatedModulePath(name)] as const,
  );
  const alias = { ...Object.fromEntries(simulated), ...(isTest && testAliases(entry)) };
  const build = (missing: string[], texts = given) =>
    buildInMemory(
      {
        ...bundleOptions(entry, base, isPlugin, entry + PRELUDE in given, isTest),
        alias,
        external: ['ringsim:process', '*.node', ...(isPlugin ? ['ringsim'] : []), ...missing],
      },
      { texts, modules: withBothSpellings(replacements) },
    );
  try {
    return build([]);
  } catch (error) {
    // A synchronous build has no plug-ins, so only a failure reveals the missing modules.
    const errors = (error as Partial<BuildFailure>).errors ?? [];
    const absent = errors.filter(({ text }) => ABSENT_DIRECTORY.test(text));
    const fatal = errors.filter((each) => !absent.includes(each) && !missingAtRunTime(each)[0]);
    const sloppy = disguisedFiles(fatal, given);
    if (Object.keys(sloppy).length > 0)
      return bundleProgram(entry, base, replacements, isPlugin, { ...given, ...sloppy }, isTest);
    if (errors.length > 0 && fatal.length === 0)
      return build(errors.flatMap(missingAtRunTime), withFailingImports(absent, given));
    errors.splice(0, Infinity, ...fatal);
    for (const each of errors) {
      each.text = each.text.replace(
        /with the "esm" output format due to strict mode$/,
        'in the simulation; rename the variable',
      );
      each.text = each.text.replace(
        /^No loader is configured for ".node" files: (.*)/,
        'the native add-on $1 cannot be simulated',
      );
      const [, name] =
        /^Could not resolve "([^./][^"]*)"/.exec(each.text) ??
        /.*node_modules\/((@[^/]+\/)?[^/]+)/.exec(each.location?.file ?? '') ??
        [];
      if (name !== undefined && !/^ringsim\b/.test(name))
        each.text += `. ${replaceAdvice(name, isPlugin)}`;
    }
    throw error;
  }
}

/** Returns a new text for each file whose errors may only be those of strict mode. */
function disguisedFiles(errors: readonly Message[], given: Record<string, string>) {
  const texts: Record<string, string> = {};
  for (const file of new Set(errors.map(({ location }) => resolve(location?.file ?? '<none>')))) {
    if (!existsSync(file)) continue;
    const source = readFileSync(file, 'utf8');
    const program = isSloppy(file, source) ? parseCommonJs(source) : undefined;
    const text = program && disguised(source, program);
    if (text !== undefined && text !== given[file]) texts[file] = text;
  }
  return texts;
}

/** Returns the module that an error is about, if only running the code shows whether it matters. */
function missingAtRunTime({ text, location }: Message): string[] {
  if (location === null) return [];
  const before = Buffer.from(location.lineText).toString('utf8', 0, location.column);
  // A computed path also matches files that are not code.
  const [, other] = /^No loader is configured for .* files: (.+)/.exec(text) ?? [];
  const isComputed = /^(`[^`]*\$\{|(["']).*?\2\s*\+)/.test(location.lineText.slice(before.length));
  if (other !== undefined && isComputed) return [resolve(other)];
  const name = /^Could not resolve "([^"]+)"$/.exec(text)?.[1];
  if (name === undefined) return [];
  const mayBeTypes = TYPESCRIPT.test(location.file) && hasDeclarations(name, location.file);
  if ((mayBeTypes ? /\bimport\s*$/ : /\b(from|import)\s*$/).test(before)) return [];
  return [name.startsWith('.') ? resolve(dirname(location.file), name) : name];
}

/** Returns the text of each file that has such errors, with calls that fail at run time instead. */
function withFailingImports(errors: readonly Message[], given: Record<string, string>) {
  const texts = { ...given };
  // Errors are in order of position, and an edit moves only what follows it.
  for (const { location } of errors.toReversed()) {
    const file = resolve(location!.file);
    const lines = (texts[file] ?? readFileSync(file, 'utf8')).split('\n');
    const rest = Buffer.from(lines[location!.line - 1]!)
      .subarray(location!.column)
      .toString();
    const text = lines.join('\n');
    const end = lines.slice(0, location!.line).join('\n').length - rest.length;
    texts[file] =
      text.slice(0, end).replace(/.*\b(?=(require|import)\s*\()/s, '$&$$sim.absent.') +
      text.slice(end);
  }
  return texts;
}

function withBothSpellings(replacements: Record<string, string>): Record<string, string> {
  const modules = { ...replacements };
  for (const [specifier, target] of Object.entries(replacements)) {
    const name = specifier.replace(/^node:/, '');
    if (isBuiltin(name)) modules[name] = modules[`node:${name}`] = target;
  }
  return modules;
}

function parseCommonJs(source: string): Program | undefined {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- only programs need it
  const { parse } = require('acorn') as typeof import('acorn');
  try {
    return parse(source, { ecmaVersion: 'latest', sourceType: 'commonjs' });
  } catch {
    return undefined;
  }
}

function bundleOptions(
  entry: string,
  base: string,
  isPlugin: boolean,
  hasPrelude: boolean,
  isTest: boolean,
): BuildOptions {
  const source = readFileSync(entry, 'utf8');
  const file = JSON.stringify(`./${basename(entry)}`);
  // Importing CommonJS would define a getter for each member, on every boot.
  const exported = /\bexport\b/.test(source)
    ? `import * as all from ${file}; $sim.exported(all)`
    : `$sim.exported(require(${file}))`;
  // The bundler would take an imported file that exports nothing for an ES module, which is strict.
  const start = isPlugin
    ? exported
    : isSloppy(entry, source) && parseCommonJs(source)
      ? `require(${file})`
      : `import ${file}`;
  const prelude = hasPrelude ? `import ${JSON.stringify(`./${basename(entry)}${PRELUDE}`)};` : '';
  return {
    // Importing the entry file keeps its exports out of the bundle. The bundler renames any
    // variable that has the name of a global in use, which reserves names for the instrumentation.
    stdin: {
      contents: `${prelude}${isTest ? aroundTestFile(start) : start}; () => [${RESERVED_NAMES}]`,
      resolveDir: dirname(entry),
    },
    absWorkingDir: process.cwd(),
    // Nothing is written. The source map's paths are relative to this file.
    outfile: resolve(base, 'ringsim-program.js'),
    bundle: true,
    format: 'esm',
    platform: 'node',
    ...NODE_RESOLUTION,
    target: 'es2025',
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
