/** Compiles a user's TypeScript or JavaScript module, with its imports, into one script. */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { unescape } from 'node:querystring';
import { pathToFileURL } from 'node:url';
import type { Format, Metafile } from 'esbuild';
import type { CompiledModule } from './compiled-module';
import { loadEsbuild, compilerErrors } from '../../runtime/compiler/esbuild';
import { bundledPaths } from '../../runtime/compiler/project-files';
import { NODE_RESOLUTION } from '../../runtime/compiler/resolution';

export const PACKAGE_FILE = /(^|[\\/])node_modules[\\/]/;

/**
 * Compiles a module without checking its types. `inputs` lists the files that the code holds.
 * @throws InputErrors with one `file:line:column: problem` line for each error
 */
export function compileModule(
  path: string,
  platform: 'node' | 'browser',
): CompiledModule & { readonly inputs: readonly string[] } {
  const file = resolve(path);
  const { TraceMap, decodedMappings } =
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
    require('@jridgewell/trace-mapping') as typeof import('@jridgewell/trace-mapping');
  try {
    const { outputFiles, metafile } = loadEsbuild().buildSync({
      entryPoints: [file],
      absWorkingDir: process.cwd(),
      // Nothing is written. The source map's paths are relative to this file.
      outfile: `${file}.js`,
      write: false,
      bundle: true,
      external: ['ringsim'],
      format: 'cjs',
      platform,
      ...NODE_RESOLUTION,
      ...(platform === 'browser' && { mainFields: ['browser', 'main'] }),
      // Newer syntax, such as `using`, must also run in the viewer's browser.
      target: 'es2025',
      banner: { js: '"use strict";' },
      // Debuggers read the inline copy.
      sourcemap: platform === 'node' ? 'both' : 'external',
      sourcesContent: false,
      metafile: true,
      logLevel: 'silent',
    });
    const map = new TraceMap(outputFiles[0]!.text);
    return {
      url: `${pathToFileURL(file).href}?compiled`,
      code: outputFiles[1]!.text,
      sources: map.sources.map((source) => resolve(dirname(file), unescape(source!))),
      mappings: decodedMappings(map),
      inputs: [file, ...bundledPaths(metafile.inputs)],
    };
  } catch (error) {
    const purpose = platform === 'browser' ? ' for the viewer, which runs in a browser' : '';
    throw compilerErrors(error, path, purpose);
  }
}

/** Returns the imports of a module and of its local files, or undefined if one cannot be compiled. */
export function importGraphOf(file: string, format: Format): Metafile['inputs'] | undefined {
  try {
    return loadEsbuild().buildSync({
      entryPoints: [file],
      absWorkingDir: process.cwd(),
      write: false,
      bundle: true,
      packages: 'external',
      // `paths` in a tsconfig.json may map this name to ringsim's own sources.
      external: ['ringsim'],
      loader: { '.node': 'empty' },
      format,
      platform: 'node',
      metafile: true,
      logLevel: 'silent',
    }).metafile.inputs;
  } catch {
    return undefined;
  }
}

/** Lists a module and the files that it imports, except for packages. */
export function localFilesOf(file: string): string[] {
  // CommonJS runs without the compiler, even if an unused `require` names a missing file.
  return Object.keys(importGraphOf(file, 'cjs') ?? { [file]: {} }).filter((input) =>
    existsSync(input),
  );
}
