/**
 * Selects the integration suites for a change. It goes by folders, because most suites import most
 * of `src`.
 */

import { posix } from 'node:path';
import { elapsedSeconds, type Suite } from './suites';

export interface Selection {
  readonly selected: readonly Suite[];
  /** Related to the change, but beyond the budget. */
  readonly deferred: readonly Suite[];
  readonly unrelated: readonly Suite[];
}

/** Maps a file to its place in `tests`. The first match applies. */
const MIRRORS: readonly (readonly [RegExp, string])[] = [
  [/^(src\/[^/]+|package(-lock)?\.json|scripts\/build\/.*)$/, 'tests/package/*'],
  [/^(README\.md|Dockerfile|(compose|kubernetes)\.yaml|scripts\/docs\/.*)$/, 'tests/docs/*'],
  [/^(Application|entry\/.*)$/, 'tests/cli/*'],
  [/^(bench\/)?Makefile$/, 'tests/cli/make'],
  [/^templates\/.*/, 'tests/cli/init-template'],
  [/^testcases\//, 'tests/end-to-end/'],
  [/^proto\//, 'tests/server/grpc/'],
  [/^(src\/|tests\/)?/, 'tests/'],
];

const nameOf = (path: string) => posix.basename(path).split('.')[0];

/** Whether a suite imports a file, or has its name at the end of a string. */
function refersTo({ path, source }: Suite, file: string): boolean {
  const specifier = posix.relative(posix.dirname(path), file).replace(/\.ts$/, '');
  const name = posix.basename(file);
  const texts = [`from '${specifier}'`, `from './${specifier}'`, `'${name}'`, `/${name}'`];
  return texts.some((text) => source.includes(text));
}

/** Returns the suites that are related to a file, each with its distance from the file. */
function relatedTo(file: string, suites: readonly Suite[]): [Suite, number][] {
  // A suite affects no other suite.
  if (/^tests\/.*\.(test|integration|slow|lsm)\.ts$/.test(file)) return [];
  const users = file.startsWith('src/') ? [] : suites.filter((suite) => refersTo(suite, file));
  const related = users.map((suite): [Suite, number] => [suite, 0]);

  const [pattern, place] = MIRRORS.find(([each]) => each.test(file))!;
  const mirror = file.replace(pattern, place);
  let folder = posix.dirname(mirror);
  for (let steps = 1; folder !== 'tests'; steps++, folder = posix.dirname(folder)) {
    const inside = suites.filter(({ path }) => path.startsWith(`${folder}/`));
    for (const suite of inside) {
      const depth = suite.path.slice(folder.length + 1).split('/').length - 1;
      related.push([suite, nameOf(suite.path) === nameOf(mirror) ? 0 : steps + depth]);
    }
    if (inside.length > 0) break;
  }
  return related;
}

/**
 * Selects every edited suite, and then the related ones that fit in `budget` seconds. The nearest
 * come first, and among equally near ones, the fastest.
 */
export function select(
  files: readonly string[],
  suites: readonly Suite[],
  budget: number,
): Selection {
  const selected = suites.filter(({ path }) => files.includes(path));
  const deferred: Suite[] = [];
  // A slow edited suite leaves the other workers free until it ends.
  const limit = Math.max(budget, elapsedSeconds(selected));
  const nearestFirst = files
    .flatMap((file) => relatedTo(file, suites))
    .sort(([a, toA], [b, toB]) => toA - toB || a.seconds - b.seconds);
  const related = new Set([...selected, ...nearestFirst.map(([suite]) => suite)]);
  for (const suite of [...related].slice(selected.length)) {
    (elapsedSeconds([...selected, suite]) <= limit ? selected : deferred).push(suite);
  }
  return { selected, deferred, unrelated: suites.filter((suite) => !related.has(suite)) };
}
