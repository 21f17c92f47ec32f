/** Asks git which files a change consists of. */

import { spawnSync } from 'node:child_process';

export interface Change {
  /** The abbreviated hash of the commit that the working tree is compared with. */
  readonly base: string;
  /** Includes untracked and deleted files, and both names of a renamed file. */
  readonly files: readonly string[];
}

/**
 * Returns the files that differ from the last common ancestor of `HEAD` and `named`, which defaults
 * to the upstream branch or else `main`. If no tracked file differs from that default, the change
 * is the last commit. Returns nothing if the directory has no git history.
 * @throws Error if `named` is not a related commit
 */
export function changeIn(directory: string, named?: string): Change | undefined {
  const git = (...args: string[]) => {
    const options = { cwd: directory, encoding: 'utf8', maxBuffer: 1 << 28 } as const;
    const { status, stdout } = spawnSync('git', args, options);
    return status === 0 ? stdout : undefined;
  };
  const paths = (...args: string[]) => (git(...args) ?? '').split('\0').filter(Boolean);
  const ancestor = (name: string) => git('merge-base', '--end-of-options', name, 'HEAD')?.trim();
  const changedSince = (commit: string) =>
    paths('diff', '--name-only', '--no-renames', '--relative', '-z', commit, '--');

  let base = named ? ancestor(named) : ancestor('@{upstream}');
  if (!named) {
    base ??= ancestor('main') ?? ancestor('HEAD');
    if (base === undefined) return undefined;
    if (changedSince(base).length === 0) base = ancestor('HEAD~') ?? base;
  } else if (base === undefined) {
    throw new Error(`BASE=${named} is not a commit in this history. Choose one from \`git log\`.`);
  }
  const untracked = paths('ls-files', '--others', '--exclude-standard', '-z');
  return { base: base.slice(0, 8), files: [...new Set([...changedSince(base), ...untracked])] };
}
