/** What only `tsc` knows about a TypeScript file: its module format and its decorator metadata. */

import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import type * as TypeScript from 'typescript';
import { InputError } from '../../common/input-error';

const DECORATOR = /(^|[(,{;])\s*@[\w$]/m;

/** Returns the file with this name in the nearest directory above `file` that has one. */
export function nearest(name: string, file: string): string | undefined {
  const found = join(dirname(file), name);
  if (existsSync(found)) return found;
  return dirname(file) === file ? undefined : nearest(name, dirname(file));
}

const says = (file: string | undefined, text: RegExp) =>
  file !== undefined && text.test(readFileSync(file, 'utf8'));

export function compilesToCommonJs(file: string): boolean {
  if (!/\.tsx?$/.test(file)) return file.endsWith('.cts');
  return !says(nearest('package.json', file), /"type"\s*:\s*"module"/);
}

/** Whether an import that has no code has type declarations. */
export function hasDeclarations(name: string, importer: string): boolean {
  const path = resolve(dirname(importer), name).replace(/\.[cm]?js$/, '');
  if (name.startsWith('.'))
    return ['.d.ts', '.d.mts', '.d.cts', '/index.d.ts'].some((end) => existsSync(path + end));
  return [name, `@types/${name}`].some((each) =>
    nearest(`node_modules/${each}/package.json`, resolve(importer)),
  );
}

/**
 * Compiles the files that need `emitDecoratorMetadata` with the project's own TypeScript, because
 * the metadata depends on types.
 * @param files the user's TypeScript files
 * @param bundle the program as esbuild compiles it
 * @returns the code of each such file, with a source map
 */
export function withDecoratorMetadata(files: string[], bundle: string): Record<string, string> {
  const texts: Record<string, string> = {};
  const decorated = bundle.includes('__decorateClass')
    ? files.filter((file) => says(file, DECORATOR))
    : [];
  for (const config of new Set(decorated.flatMap((file) => nearest('tsconfig.json', file) ?? []))) {
    if (!says(config, /"(emitDecoratorMetadata|extends)"/)) continue;
    const ts = typeScriptOf(config);
    if (ts === undefined) {
      // Without a reader, the metadata makes no difference.
      if (
        !bundle.includes('design:') ||
        !says(config, /^[^/\n]*"emitDecoratorMetadata"\s*:\s*true/m)
      )
        continue;
      throw new InputError(
        config,
        '`emitDecoratorMetadata` needs the compiler of TypeScript 6 or older; run `npm install --save-dev typescript@6`',
      );
    }
    const host = {
      ...ts.sys,
      readDirectory: () => [],
      onUnRecoverableConfigFileDiagnostic: () => undefined,
    };
    const { options } = ts.getParsedCommandLineOfConfigFile(config, {}, host) ?? {};
    if (!options?.emitDecoratorMetadata) continue;
    const own = (file: string) => nearest('tsconfig.json', file) === config;
    const kept = Object.entries(options).filter(([key]) => !OUTPUT_OPTION.test(key));
    const program = ts.createProgram(files.filter(own), {
      ...Object.fromEntries(kept),
      inlineSourceMap: true,
    });
    // The metadata keeps imports that esbuild took for types, so this finds more files.
    for (const source of program.getSourceFiles()) {
      const file = resolve(source.fileName);
      if (source.isDeclarationFile || !own(file) || !DECORATOR.test(source.text)) continue;
      program.emit(source, (_, text) => (texts[file] = text));
    }
  }
  return texts;
}

/** The options that say whether and where `tsc` writes files. */
const OUTPUT_OPTION =
  /^(noEmit|out|declaration|emitDeclarationOnly|composite|incremental|tsBuildInfo|sourceMap|(map|source)Root)/;

function typeScriptOf(config: string): typeof TypeScript | undefined {
  if (nearest('node_modules/typescript', config) === undefined) return undefined;
  const ts = createRequire(config)('typescript') as typeof TypeScript;
  return 'createProgram' in ts ? ts : undefined;
}
