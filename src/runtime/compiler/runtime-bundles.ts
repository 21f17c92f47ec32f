/**
 * The parts of ringsim that run inside a virtual process. The package ships them in `dist/apps`;
 * from source, they are compiled on first use.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuildOptions } from 'esbuild';
import { IS_BUNDLE, OWN_DIRECTORY, PACKAGE_ROOT } from '../../common/bundle';
import { loadEsbuild } from './esbuild';

/** Native async functions use native promises, and engines round `**` differently. */
export const LOWERED = { 'async-await': false, 'exponent-operator': false };

/** The source, under `src`, of the simulated version of each module of the package. */
const SIMULATED_SOURCES: Readonly<Record<string, string>> = {
  check: 'api/check/simulated.ts',
  client: 'api/client/simulated/client.ts',
};
export const SIMULATED_MODULES = Object.keys(SIMULATED_SOURCES);

const COMMON: BuildOptions = {
  absWorkingDir: PACKAGE_ROOT,
  bundle: true,
  target: 'es2025',
  tsconfigRaw: { compilerOptions: { strict: true } },
  logLevel: 'silent',
};

/** Builds a function body that returns the exports of `src/runtime/process`. */
export const RUNTIME_BUILD: BuildOptions = {
  ...COMMON,
  entryPoints: ['src/plugins/async/entry.ts'],
  // This platform resolves `buffer`, `events` and the like to the npm packages of those names.
  platform: 'browser',
  alias: {
    stream: './src/runtime/process/streams/package-updates.ts',
    qs: './src/runtime/process/utilities/querystring.ts',
    // For this platform, the main file of ws only throws an error.
    ws: './node_modules/ws/lib/websocket.js',
  },
  define: {
    'process.env.NODE_ENV': '"production"',
    'process.env.WS_NO_BUFFER_UTIL': 'true',
    'process.env.WS_NO_UTF_8_VALIDATE': 'true',
  },
  // readable-stream must use the virtual `process`, not the npm package. ws uses the others.
  external: ['process/', 'crypto', 'http', 'https', 'net', 'querystring', 'tls', 'zlib'],
  // A module that loads late must not keep what one boot has assigned to these globals.
  banner: {
    js: `const require = (name) => name === 'process/' ? process : getBuiltinModule(name);
      let Promise, queueMicrotask, getBuiltinModule;`,
  },
  format: 'iife',
  globalName: 'runtime',
  footer: {
    js: '({ Promise, queueMicrotask, process: { getBuiltinModule } } = globalThis); return runtime;',
  },
  supported: LOWERED,
  minifyWhitespace: true,
  minifySyntax: true,
};

export function simulatedModuleBuild(name: string): BuildOptions {
  const entryPoints = [`src/${SIMULATED_SOURCES[name]!}`];
  return { ...COMMON, entryPoints, platform: 'node', format: 'esm', external: ['ringsim:process'] };
}

export function simulatedModulePath(name: string): string {
  return join(OWN_DIRECTORY, IS_BUNDLE ? `apps/${name}.mjs` : SIMULATED_SOURCES[name]!);
}

/** What a test file gets in place of Jest or Vitest. As CommonJS, the runner can export any name. */
export const TEST_MODULES = ['runner', 'vitest-expect'] as const;
type TestModule = (typeof TEST_MODULES)[number];

export function testModuleBuild(name: TestModule): BuildOptions {
  const entryPoints = [`src/jest/simulated/${name}.ts`];
  const external = ['ringsim:process', 'ringsim-expect'];
  return { ...COMMON, entryPoints, platform: 'node', format: 'cjs', external };
}

export function testModulePath(name: TestModule): string {
  return join(OWN_DIRECTORY, IS_BUNDLE ? `apps/${name}.cjs` : `jest/simulated/${name}.ts`);
}

let runtime: string | undefined;

export function runtimeCode(): string {
  return (runtime ??= IS_BUNDLE
    ? readFileSync(join(OWN_DIRECTORY, 'apps', 'runtime.js'), 'utf8')
    : loadEsbuild().buildSync({ ...RUNTIME_BUILD, write: false }).outputFiles[0]!.text);
}
