/** Reads the real files that a plug-in finds on a new disk: those of its project and its packages. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, posix, relative, sep } from 'node:path';
import type { ProjectFiles } from '../process-types';

const FILE_BYTES_MAX = 16 * 1024 * 1024;
const PACKAGE_DIRECTORY = /[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+$/;

/** A real directory, and a path with a final slash at which it appears. */
type Mount = readonly [real: string, path: string];

/** @param sources the program's files, of which the entry file is the first */
export function projectFiles(base: string, sources: readonly string[], cwd?: string): ProjectFiles {
  let mounts: Mount[] | undefined;
  const directories = () => sources.map((file) => dirname(file)).concat(cwd ?? []);
  return {
    known: {},
    read: (path) => read(path, (mounts ??= mountsOf(base, directories()))),
    directory: cwd && mountsOf(base, [cwd])[0]![1].slice(0, -1),
  };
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

function read(path: string, mounts: readonly Mount[]): string {
  const places = mounts.flatMap(([real, at]) =>
    path.startsWith(at) ? join(real, path.slice(at.length)) : [],
  );
  if (path.endsWith('/')) {
    const below = mounts.flatMap(([, at]) =>
      at.startsWith(path) ? (/^[^/]+\//.exec(at.slice(path.length)) ?? []) : [],
    );
    const names = [...(path === '/' ? ['tmp/'] : []), ...below, ...places.flatMap(namesIn)];
    return [...new Set(names)].join('\0');
  }
  const file = places.find((each) => kindOf(each)?.isFile());
  if (file === undefined) return '';
  if (statSync(file).size <= FILE_BYTES_MAX) return readFileSync(file, 'base64');
  throw new RangeError(`${file} is too large for a simulated disk; the limit is 16 MiB`);
}

/** Returns undefined for what cannot be reached, such as a broken link. */
function kindOf(path: string) {
  return existsSync(path) ? statSync(path) : undefined;
}

function namesIn(directory: string): string[] {
  if (kindOf(directory)?.isDirectory() !== true) return [];
  return readdirSync(directory).flatMap((name) => {
    const kind = kindOf(join(directory, name));
    return kind?.isDirectory() ? `${name}/` : kind?.isFile() ? name : [];
  });
}
