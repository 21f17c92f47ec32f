/** Decides which modules of packages a program can load by names that the bundler cannot follow. */

import { readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { resolve } from 'node:path';
import type { Metafile } from 'esbuild';
import { namedInPackage } from './named-files';

/** Matches a `require` or `import()` of a computed name, but not `createRequire(…).resolve`. */
const LOADS = /\b(require|import)\s*\((?!\s*(['"])[^'"]*\2\s*\)|\))|[=:?(,] ?require[,;)]/;
const CREATES_REQUIRE = /\bcreateRequire\)?\((import\.meta\.url|__filename)\)/;
const LITERAL_REQUIRE = /(?:require[\w$]*|\.url\))\((['"])([^'"]+)\1\)/gi;

/**
 * Returns the files that the bundle needs, and the file for each key of `ModuleTable.names`.
 * @param loaders the files that may compute a name
 */
export function computedNames(
  { inputs }: Metafile,
  loaders: readonly string[],
  isUsers: (file: string) => boolean,
) {
  const files: string[] = [];
  const names: [scope: string, name: string, file: string][] = [];
  const imports = Object.entries(inputs).flatMap(([from, input]) =>
    input.imports.flatMap(({ path, kind, original, external }) =>
      external || !original ? [] : { from: resolve(from), file: resolve(path), kind, original },
    ),
  );
  for (const { from, file, kind, original: name } of imports) {
    if (!isUsers(from) || isUsers(file) || /^ringsim\b/.test(name)) continue;
    // Adding a static import would make the bundler evaluate its whole package on demand.
    if (kind !== 'import-statement') files.push(file);
    if (/^[./#]/.test(name)) continue;
    if (kind !== 'require-call') names.push(['import', name, file]);
    // A package can have one file for `import` and another for `require`, and several versions.
    const [required = file] = kind === 'require-call' ? [] : resolved(name, from);
    names.push(['require', name, required]);
    for (const loader of loaders)
      for (const other of resolved(name, loader))
        if (other !== resolved(name, from)[0]) names.push([loader, name, other]);
  }
  for (const loader of loaders) {
    const source = readFileSync(loader, 'utf8');
    const literals = CREATES_REQUIRE.test(source) ? source.matchAll(LITERAL_REQUIRE) : [];
    for (const [, , name = ''] of literals)
      for (const file of resolved(name, loader)) {
        files.push(file);
        names.push([loader, name, file]);
      }
    if (isUsers(loader) || !LOADS.test(source)) continue;
    files.push(...namedInPackage(loader, true));
    // A package may pass its paths to a function of another file, as with require-directory.
    for (const { from, file } of imports)
      if (file === loader && !isUsers(from)) files.push(...namedInPackage(from, false));
  }
  return { files, names };
}

function resolved(name: string, from: string): string[] {
  try {
    return isBuiltin(name) ? [] : [createRequire(from).resolve(name)];
  } catch {
    return [];
  }
}
