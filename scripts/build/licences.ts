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

/** A paragraph of copyright notices, which is all that differs between most licenses. */
const COPYRIGHT = /^ *Copyright \(?(?:[cC©]\)|\d{4}).*(?:\n.+)*/gm;

/** The libraries and their notices by the words of their terms, so that each text appears once. */
const licences = new Map<string, { terms: string; libraries: string[] }>();
for (const folder of [...folders].sort()) {
  const text = licenceIn(folder);
  const terms = text
    .replace(COPYRIGHT, '')
    .replace(/\n{3,}/g, '\n\n')
    .trim();
  const words = terms.replace(/\s+/g, ' ');
  const name = folder.replace(/^.*node_modules\//, '');
  if (!licences.has(words)) licences.set(words, { terms, libraries: [] });
  licences.get(words)!.libraries.push([name, ...(text.match(COPYRIGHT) ?? [])].join('\n'));
}
// The Lua engine is not an input of any bundle. Its notices omit the interpreter and the C library.
const luaLicences = [
  licenceIn('node_modules/lua-redis-wasm'),
  'Includes Lua 5.1 (Copyright (C) 1994-2012 Lua.org, PUC-Rio), Emscripten (Copyright (c) Emscripten\n' +
    'authors) and musl (Copyright (c) Rich Felker, et al.), each under the MIT license above.',
  readFileSync('node_modules/lua-redis-wasm/THIRD_PARTY_NOTICES.md', 'utf8').trim(),
];
const texts = [
  ...Array.from(licences.values(), ({ terms, libraries }) => [...libraries, terms]),
  ['lua-redis-wasm', ...luaLicences],
].map((paragraphs) => `${paragraphs.join('\n\n')}\n`);
writeFileSync('dist/licences.txt', texts.join(`\n${'-'.repeat(72)}\n\n`));

function licenceIn(folder: string): string {
  const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
  if (file !== undefined) return readFileSync(join(folder, file), 'utf8').trim();
  // Some packages have their license only at the end of the README.
  const [, licence] = readFileSync(join(folder, 'README.md'), 'utf8').split(/^LICEN[CS]E.*\n-+\n/m);
  if (licence === undefined) throw new Error(`cannot bundle ${folder}: no license found`);
  return licence.trim();
}
