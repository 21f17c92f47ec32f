/** Decides which files may hold secrets: those that are hidden, private, or ignored by git. */

import { existsSync, lstatSync, readlinkSync, realpathSync, type Stats } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { ignoredAmong, parentsOf } from './ignored-files';

const READ_BY_OTHERS = 0o044;
const ENTERED_BY_OTHERS = 0o011;

/**
 * Describes each of the files that may hold a secret, as in `.env (hidden)`.
 * @param entries the entry files of the code that uses them
 */
export function secretFiles(files: readonly string[], entries: readonly string[]): string[] {
  // Where a project is kept says nothing about its files.
  const homes = new Set(entries.flatMap(homesOf));
  const routes = [...new Set(files)].filter(existsSync).map((file) => {
    const route = routeTo(file);
    const installed = new Set(route.filter(isPackages).flatMap(withParents));
    return { file, route: route.filter((path) => !homes.has(path) && !installed.has(path)) };
  });
  const ends = routes.flatMap(({ route }) =>
    route.filter((path, i) => dirname(route[i + 1] ?? '') !== path),
  );
  const ignored = new Set(ignoredAmong(ends.filter((path) => !parentsOf(path).some(isPackages))));
  const problemOf = (path: string) => {
    if (basename(path).startsWith('.')) return 'hidden';
    if (isPrivate(lstatSync(path))) return 'readable only by its owner';
    return ignored.has(path) ? 'ignored by git' : undefined;
  };
  return routes.flatMap(({ file, route }) => {
    const cause = route.find(problemOf);
    if (cause === undefined) return [];
    const subject = cause === file ? '' : `${shownPath(cause)} is `;
    return `${shownPath(file)} (${subject}${problemOf(cause)!})`;
  });
}

/** Whether only its owner can read a file, or enter a directory. Windows has no such modes. */
function isPrivate(stats: Stats): boolean {
  if (process.platform === 'win32' || stats.isSymbolicLink()) return false;
  return (stats.mode & (stats.isDirectory() ? ENTERED_BY_OTHERS : READ_BY_OTHERS)) === 0;
}

export function shownPath(path: string): string {
  return relative('.', path) || '.';
}

const isPackages = (path: string) => basename(path) === 'node_modules';
const withParents = (path: string) => [path, ...parentsOf(path)];

/** Returns the directory of an entry file's project, and those above it. */
function homesOf(entry: string): string[] {
  const parents = parentsOf(entry);
  const isProject = (path: string) =>
    path === process.cwd() || existsSync(join(path, 'package.json'));
  return withParents(parents.find(isProject) ?? dirname(entry));
}

/** Returns every directory and link that leads to a file, and then the file. */
function routeTo(path: string): string[] {
  if (dirname(path) === path) return [];
  const here = join(realpathSync(dirname(path)), basename(path));
  const isLink = lstatSync(here).isSymbolicLink();
  const target = isLink ? resolve(dirname(here), readlinkSync(here)) : here;
  // `resolve` misreads a `..` that follows another link.
  const onward = isLink ? routeTo(existsSync(target) ? target : realpathSync.native(here)) : [];
  return [...routeTo(dirname(path)), here, ...onward];
}
