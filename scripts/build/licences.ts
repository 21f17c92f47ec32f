/**
 * Collects the licenses of all bundled libraries into `dist/licences.txt`, which ships with the
 * bundles.
 */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Directory of the esbuild metafiles, which list the input files of each bundle. */
const METAFILES = '.build/meta';
/** Matches the package directory in the path of an input file. */
const LIBRARY = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;

const inputs = readdirSync(METAFILES).flatMap((file) => {
  const meta = JSON.parse(readFileSync(join(METAFILES, file), 'utf8')) as {
    readonly inputs: object;
  };
  // esbuild also lists the files that a package's `browser` field leaves out.
  return Object.keys(meta.inputs).filter((path) => !path.startsWith('(disabled):'));
});
const folders = new Set(inputs.flatMap((path) => LIBRARY.exec(path) ?? []));

/** Library names by license text, so that each text appears once. */
const libraries = new Map<string, string[]>();
for (const folder of [...folders].sort()) {
  const licence = licenceIn(folder);
  libraries.set(licence, [
    ...(libraries.get(licence) ?? []),
    folder.replace(/^.*node_modules\//, ''),
  ]);
}
// The Lua engine is not an input of any bundle. Its notices omit the interpreter and the C library.
const luaLicences = [
  licenceIn('dist/lua'),
  'Includes Lua 5.1 (Copyright (C) 1994-2012 Lua.org, PUC-Rio), Emscripten (Copyright (c) Emscripten\n' +
    'authors) and musl (Copyright (c) Rich Felker, et al.), each under the MIT license above.',
  readFileSync('dist/lua/THIRD_PARTY_NOTICES.md', 'utf8').trim(),
];
libraries.set(luaLicences.join('\n\n'), ['lua-redis-wasm']);
const texts = Array.from(libraries, ([licence, names]) => `${names.join(', ')}\n\n${licence}\n`);
writeFileSync('dist/licences.txt', texts.join(`\n${'-'.repeat(72)}\n\n`));

function licenceIn(folder: string): string {
  const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
  if (file !== undefined) return readFileSync(join(folder, file), 'utf8').trim();
  // Some packages have their license only at the end of the README.
  const [, licence] = readFileSync(join(folder, 'README.md'), 'utf8').split(/^LICEN[CS]E.*\n-+\n/m);
  if (licence === undefined) throw new Error(`cannot bundle ${folder}: no license found`);
  return licence.trim();
}
