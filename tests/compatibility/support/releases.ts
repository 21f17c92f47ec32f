/** Builds the previous release from the history of this repository. */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execute } from '../../../bench/compare/builds';
import { APPLICATION, ROOT } from '../../support/cli-program';

/** Release 0.13.0. */
const PREVIOUS = '2cd95dda1097d1cc648b3560560ce49015d138ac';

export type Release = 'previous' | 'current';

/** Returns the path of a release's launcher. The first call builds the release. */
export function applicationOf(release: Release): string {
  if (release === 'current') return APPLICATION;
  const directory = join(ROOT, 'node_modules/.cache/releases', PREVIOUS);
  const marker = join(directory, '.built');
  if (!existsSync(marker)) {
    build(PREVIOUS, directory);
    writeFileSync(marker, '');
  }
  return join(directory, 'Application');
}

function build(commit: string, directory: string): void {
  if (spawnSync('git', ['cat-file', '-e', commit], { cwd: ROOT }).status !== 0) {
    throw new Error(
      `Cannot build the previous release, because commit ${commit} is missing. Run this test in a git clone; in a shallow one, run \`git fetch --unshallow\` first.`,
    );
  }
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const archive = join(directory, 'source.tar');
  execute(['git', 'archive', '--output', archive, commit], ROOT);
  execute(['tar', '-xf', archive], directory);
  rmSync(archive);
  const modules = join(directory, 'node_modules');
  symlinkSync(join(ROOT, 'node_modules'), modules);
  try {
    // Without the empty variable, make could run `npm ci` on this checkout's packages.
    execute(['make', 'DEPENDENCIES=', 'dist/ringsim.js'], directory);
  } finally {
    // The link forms a cycle, and Node.js finds the packages in a parent directory anyway.
    unlinkSync(modules);
  }
}
