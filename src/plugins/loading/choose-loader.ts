/** Decides how a plug-in is loaded, from the syntax of its own files. It executes none of them. */

import { existsSync, readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { resolve } from 'node:path';
import { TYPESCRIPT } from '../../runtime/compiler/external-imports';
import type { Loader } from '../definition/plugin-module';
import { importGraphOf, PACKAGE_FILE } from './compile-module';
import { mayDefineAsync, type ModuleSyntax, syntaxOf } from './module-syntax';

export interface LoaderChoice {
  /** If so, Node.js must not execute the module, whose imports may write files or open sockets. */
  readonly definesAsync: boolean;
  /** The loader of a definition that is not async. */
  readonly loader: Exclude<Loader, 'async'>;
}

const isProvided = (name: string) => name === 'ringsim' || isBuiltin(name);

export function chooseLoader(entry: string): LoaderChoice {
  const files = new Map<string, ModuleSyntax>();
  const add = (file: string) =>
    files.getOrInsertComputed(file, () => syntaxOf(file, readFileSync(file, 'utf8')));
  const some = (test: (syntax: ModuleSyntax) => boolean) => [...files.values()].some(test);
  const isCommonJs = () => !TYPESCRIPT.test(entry) && !some(({ isScript }) => !isScript);
  add(entry);
  let isResolved = true;
  for (const [file, { requires }] of files) {
    for (const name of requires.filter((each) => !isProvided(each))) {
      const found = resolveRequire(file, name);
      if (found === undefined) isResolved = false;
      else if (!PACKAGE_FILE.test(found)) add(found);
    }
  }
  // CommonJS needs no compiler, which takes longer to start than most runs take.
  const graph = isResolved && isCommonJs() ? undefined : importGraphOf(entry, 'esm');
  // TypeScript is always bundled, so its other files matter only if they define a plug-in.
  const matters = (file: string) =>
    !TYPESCRIPT.test(entry) || mayDefineAsync(readFileSync(file, 'utf8'));
  for (const file of Object.keys(graph ?? {}))
    if (existsSync(file) && matters(file)) add(resolve(file));
  const definesAsync = some((each) => each.definesAsync);
  if (isCommonJs()) return { definesAsync, loader: 'commonjs' };
  // A bundle behaves as Node.js would only if it has nothing but the user's own ES modules.
  const isExact =
    graph !== undefined &&
    !some((each) => each.needsImport) &&
    Object.values(graph).every(
      ({ format, imports }) =>
        format === 'esm' &&
        imports.every(
          ({ path, external }) => !external || isProvided(path) || path.startsWith('<'),
        ),
    );
  return { definesAsync, loader: isExact || TYPESCRIPT.test(entry) ? 'bundle' : 'import' };
}

function resolveRequire(file: string, name: string): string | undefined {
  try {
    return createRequire(file).resolve(name);
  } catch {
    return undefined;
  }
}
