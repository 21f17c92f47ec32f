/**
 * Finds the files that a program may load by a computed name. Bundling the whole project would
 * bring in tests and tools, so these are the files and directories that a string in its code names.
 */

import { existsSync, lstatSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { MODULE_SUFFIXES } from '../realm';

/** Matches what the bundler leaves of a `require` or `import()` that it could not follow. */
export const COMPUTED_LOAD =
  /\b(__require|import|module\d*\.require)\((?!"[^"]*"\)|\))|\bcreateRequire\b|[=:?(,] ?__require[,;)]/;

/** Matches a string, or the consecutive strings of a call such as `join`, unless it is an import. */
const STRINGS =
  /(?<!\b(?:from|import|require)\s*\(?\s*(?!`\$))(['"`])[\w@./*{}$-]+\1(\s*,\s*(['"`])[\w@./*{}$-]+\3)*/g;
const PATH_LINE = /__dirname|import\.meta|['"`]\.\.?\//;
const READS_OWN_DIRECTORY = /\breaddir(Sync)?\(\s*(__dirname|import\.meta\.dirname)\s*[,)]/;
/** Matches a file's directory, unless a literal name follows it. */
const OWN_DIRECTORY =
  /(__dirname|import\.meta\.dirname)(?!(\s*[,+]\s*['"`]|\})\/?[\w.])|['"]\.\/['"]\s*\+|`\.\/\$\{/;
const MODULE = /(?<!\.(test|spec|d))\.([cm]?[jt]s|json)$/;
/** A directory with more modules than this holds something else, such as data. */
const FILES_MAX = 1000;

/**
 * Returns the files that `file` names, and the directories that were searched for them.
 * @param isLoader whether the user's own code computes names. A package receives only paths.
 */
export function namedIn(file: string, base: string, isLoader: boolean): string[] {
  const source = readFileSync(file, 'utf8');
  const text = source
    .split('\n')
    .filter((line) => isLoader || PATH_LINE.test(line))
    .join('\n');
  const names = Array.from(text.matchAll(STRINGS), ([all]) =>
    all.split(/['"`,\s]+/).filter(Boolean),
  )
    .flatMap((parts) => [join(...parts), ...parts])
    // What precedes a wildcard or a substitution, except for a leading directory, is a path.
    .map((name) => name.replace(/^\$\{[\w.]+\}/, '').replace(/[*$].*/, ''));
  const paths = [dirname(file), base].flatMap((directory) =>
    names.map((name) => resolve(join(directory, name))),
  );
  return [...new Set(paths)]
    .filter((path) => !(file + sep).startsWith(join(path, sep)))
    .filter((path) => !relative(dirname(file), path).split(sep).includes('node_modules'))
    .flatMap((path) => MODULE_SUFFIXES.flatMap((suffix) => modulesAt(path + suffix, true)))
    .concat(isLoader && READS_OWN_DIRECTORY.test(source) ? modulesAt(dirname(file), false) : []);
}

/** Like `namedIn`, for a file of a package. */
export function namedInPackage(file: string, isLoader: boolean): string[] {
  const hasSiblings = isLoader && OWN_DIRECTORY.test(readFileSync(file, 'utf8'));
  const siblings = hasSiblings ? modulesAt(dirname(file), false) : [];
  return [...namedIn(file, dirname(file), false), ...siblings];
}

function modulesAt(path: string, recursive: boolean): string[] {
  if (basename(path) === 'node_modules' || !existsSync(path)) return [];
  if (!statSync(path).isDirectory()) return MODULE.test(path) ? [path] : [];
  const names = readdirSync(path).filter(
    (name) => !name.startsWith('.') && (recursive || MODULE.test(name)),
  );
  const found = names.flatMap((name) =>
    lstatSync(join(path, name)).isSymbolicLink() && !MODULE.test(name)
      ? []
      : modulesAt(join(path, name), recursive),
  );
  return found.length > FILES_MAX ? [] : [path + sep, ...found];
}

/** Returns the files that pass a test, which is slow. A named file need not be one that can run. */
export function accepted(files: string[], accepts: (files: string[]) => boolean): string[] {
  if (files.length === 0 || accepts(files)) return files;
  if (files.length === 1) return [];
  const half = files.length >> 1;
  return [...accepted(files.slice(0, half), accepts), ...accepted(files.slice(half), accepts)];
}
