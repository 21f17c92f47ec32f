/** Finds the files that git ignores. */

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, matchesGlob, relative } from 'node:path';

/** Returns the directories above a path, the nearest first. */
export function parentsOf(path: string): string[] {
  return dirname(path) === path ? [] : [dirname(path), ...parentsOf(dirname(path))];
}

/** @param paths absolute paths, without links among their directories */
export function ignoredAmong(paths: readonly string[]): string[] {
  const repositoryOf = (path: string) =>
    parentsOf(path).find((directory) => existsSync(join(directory, '.git')));
  return [...Map.groupBy(paths, repositoryOf)].flatMap(
    ([root, group]) =>
      (root === undefined ? undefined : askGit(root, group)) ??
      group.filter((path) => matchesGitignore(path, root)),
  );
}

/** Returns undefined if git is not installed, or rejects the repository. */
function askGit(root: string, paths: readonly string[]): string[] | undefined {
  // A repository's `core.fsmonitor` names a command, which git would run.
  const words = ['-c', 'core.fsmonitor=false', 'check-ignore', '-z', '--stdin'];
  const options = { cwd: root, input: paths.join('\0'), maxBuffer: Infinity };
  const { status, stdout } = spawnSync('git', words, options);
  return status === 0 || status === 1 ? stdout.toString().split('\0').slice(0, -1) : undefined;
}

/** Reads the rules without git, because a copy of a project has the same secrets as its clone. */
function matchesGitignore(path: string, root: string | undefined): boolean {
  const parents = parentsOf(path);
  const directories = parents.slice(0, root === undefined ? undefined : parents.indexOf(root) + 1);
  const rules = directories.toReversed().flatMap(rulesIn);
  return [path, ...directories].some(
    (each) => rules.findLast(({ matches }) => matches(each))?.isNegated === false,
  );
}

function rulesIn(directory: string) {
  const file = join(directory, '.gitignore');
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return lines
    .map((line) => line.trim())
    .filter((line) => /^[^#]/.test(line))
    .map((line) => {
      const pattern = line.replace(/^!|\/$/g, '');
      const glob = pattern.includes('/') ? pattern.replace(/^\//, '') : `**/${pattern}`;
      const matches = (path: string) =>
        parentsOf(path).includes(directory) &&
        matchesGlob(relative(directory, path), glob) &&
        (!line.endsWith('/') || statSync(path).isDirectory());
      return { isNegated: line.startsWith('!'), matches };
    });
}
