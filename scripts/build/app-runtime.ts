/** Builds `dist/apps`, the parts of ringsim that run inside a virtual process. */

import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { type BuildOptions, buildSync } from 'esbuild';
import {
  RUNTIME_BUILD,
  SIMULATED_MODULES,
  simulatedModuleBuild,
  TEST_MODULES,
  testModuleBuild,
} from '../../src/runtime/compiler/runtime-bundles';

function build(options: BuildOptions, outfile: string): void {
  const { metafile } = buildSync({ ...options, outfile, metafile: true });
  // The list of licenses is made from these files.
  writeFileSync(`.build/meta/app-${basename(outfile)}.json`, JSON.stringify(metafile));
}

mkdirSync('.build/meta', { recursive: true });
for (const name of SIMULATED_MODULES) build(simulatedModuleBuild(name), `dist/apps/${name}.mjs`);
for (const name of TEST_MODULES) build(testModuleBuild(name), `dist/apps/${name}.cjs`);
build(RUNTIME_BUILD, 'dist/apps/runtime.js');
copyFileSync('scripts/build/node-api.js', 'dist/apps/node-api.js');
