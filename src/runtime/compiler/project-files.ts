/** Reads the real files that a plug-in finds on a new disk: those of its project and its packages. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import type { Metafile } from 'esbuild';
import type { ProjectFiles } from '../process-types';

const FILE_BYTES_MAX = 16 * 1024 * 1024;
const PACKAGE_DIRECTORY = /[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+$/;

/** A real directory, and a path with a final slash at which it appears. */
type Mount = readonly [real: string, path: string];

/** @param sources the program's files, of which the entry file is the first */
export function projectFiles(base: string, sources: readonly string[], cwd?: string): ProjectFiles {
  let mounts: Mount[] | undefined;
  const directories = () => sources.map((file) => dirname(file)).concat(cwd ?? []);
  const mounted = () => (mounts ??= mountsOf(base, directories()));
  return {
    known: {},
    read: (path) => (path.startsWith('/') ? read(path, mounted()) : findPackage(path, sources)),
    realPaths: (path) => realPaths(path, mounted()),
    directory: cwd && mountsOf(base, [cwd])[0]![1].slice(0, -1),
  };
}

/** Returns the files of a bundle. It has resolved their links, so this adds the imported names. */
export function bundledPaths(inputs: Metafile['inputs']): string[] {
  return Object.entries(inputs).flatMap(([file, { imports }]) => [
    resolve(file),
    ...imports.flatMap(({ original = '', external }) =>
      original.startsWith('.') && !external && kindOf(resolve(dirname(file), original))?.isFile()
        ? resolve(dirname(file), original)
        : [],
    ),
  ]);
}

/** Returns the name of a package if any of the files could import it, or else an empty string. */
function findPackage(name: string, files: readonly string[]): string {
  const directories = new Set(
    files.flatMap((file) => createRequire(file).resolve.paths('_') ?? []),
  );
  return [...directories].some((directory) => existsSync(join(directory, name))) ? name : '';
}

/** Returns a directory and, if it is in a package, its parents up to that package. */
function directoriesOf(directory: string): string[] {
  const all = [directory];
  while (dirname(all.at(-1)!) !== all.at(-1)) all.push(dirname(all.at(-1)!));
  const installed = all.findIndex((each) => PACKAGE_DIRECTORY.test(each));
  const own = () => all.findIndex((each) => existsSync(join(each, 'package.json')));
  return all.slice(0, Math.max(0, installed >= 0 ? installed : own()) + 1);
}

/** Follows `virtualPath`, which drops each leading `..`, so several directories can share a path. */
function mountsOf(base: string, directories: readonly string[]): Mount[] {
  return [...new Set(directories.flatMap(directoriesOf))].flatMap((real): Mount[] => {
    const fromBase = `${relative(base, real).replaceAll(sep, '/')}/`;
    const mount = [real, posix.join('/app', fromBase.replace(/^(\.\.\/)+/, ''), '/')] as const;
    return /^(\.\.\/)+$/.test(fromBase) ? [mount, [real, '/']] : [mount];
  });
}

/** The directories at one path are merged, but a file hides the later ones. */
function realPaths(path: string, mounts: readonly Mount[]): string[] {
  const places = mounts.flatMap(([real, at]) =>
    path.startsWith(at) ? join(real, path.slice(at.length)) : [],
  );
  if (/\/\.?$/.test(path)) return places.filter((each) => kindOf(each)?.isDirectory());
  return places.filter((each) => kindOf(each)?.isFile()).slice(0, 1);
}

function read(path: string, mounts: readonly Mount[]): string {
  if (path.endsWith('/.')) return '.';
  const places = realPaths(path, mounts);
  if (path.endsWith('/')) {
    const below = mounts.flatMap(([, at]) =>
      at.startsWith(path) ? (/^[^/]+\//.exec(at.slice(path.length)) ?? []) : [],
    );
    const names = [...(path === '/' ? ['tmp/'] : []), ...below, ...places.flatMap(namesIn)];
    return [...new Set(names)].join('\0');
  }
  const [file] = places;
  if (file === undefined) return '';
  if (statSync(file).size <= FILE_BYTES_MAX) return readFileSync(file, 'base64');
  throw new RangeError(`${file} is too large for a simulated disk; the limit is 16 MiB`);
}

/** Returns undefined for what cannot be reached, such as a broken link. */
function kindOf(path: string) {
  return existsSync(path) ? statSync(path) : undefined;
}

function namesIn(directory: string): string[] {
  return readdirSync(directory).flatMap((name) => {
    const kind = kindOf(join(directory, name));
    return kind?.isDirectory() ? `${name}/` : kind?.isFile() ? name : [];
  });
}
