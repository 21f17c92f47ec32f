/** Builds earlier releases from the history of this repository. */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execute } from '../../../bench/compare/builds';
import { APPLICATION, ROOT } from '../../support/cli-program';

/** The release that this checkout is, or will become. */
export const CURRENT = '0.13';

const COMMITS = {
  '0.2': '4f7a8e443e16f619210aac304d86763bff9ed24b',
  '0.3': 'b8f19f7f4180579fe6bb395bed020dfd3d34cbf4',
  '0.4': '29821b08dc757745103d8a3637bb9a7bf4be011c',
  '0.5': '0dd7592c91d1ae099d06f441b9467a528e837b45',
  '0.6': '7687e59e449e604b2588ba85c194e3680f8558c0',
  '0.7': '352b008fae4ccc1550c605057c0870fe7abd1593',
  '0.8': '05deb68948db1b5cfd753f86dc8097b751b0d8b0',
  '0.9': 'a88ff1b2d685cfd3c7560bcc2b04368ec1606864',
  '0.10': '1a76ebebd8c417747f1f671ba484229c9971fc90',
  '0.11': '58e7cfb11f1e07864d025248c75a0ebe89ef49fe',
  '0.12': '3cb58b208b0714510d4427be4b51f7518d0933a8',
};

export type Release = keyof typeof COMMITS | typeof CURRENT;

export const EARLIER_RELEASES = Object.keys(COMMITS) as Release[];

/** Returns the path of a release's launcher. The first call builds the release. */
export function applicationOf(release: Release): string {
  if (release === CURRENT) return APPLICATION;
  const directory =
    release === '0.8' ? releaseWithoutZones() : checkoutOf(COMMITS[release], ['dist/ringsim.js']);
  return join(directory, 'Application');
}

/** Returns the directory of release 0.8.0, the last without zones, with its server and client library. */
export function releaseWithoutZones(): string {
  return checkoutOf(COMMITS['0.8'], ['dist/ringsim.js', 'dist/client.js']);
}

function checkoutOf(commit: string, targets: readonly string[]): string {
  const directory = join(ROOT, 'node_modules/.cache/releases', commit);
  const marker = join(directory, '.built');
  if (!existsSync(marker)) {
    build(commit, directory, targets);
    writeFileSync(marker, '');
  }
  return directory;
}

function build(commit: string, directory: string, targets: readonly string[]): void {
  if (spawnSync('git', ['cat-file', '-e', commit], { cwd: ROOT }).status !== 0) {
    throw new Error(
      `Cannot build an earlier release, because commit ${commit} is missing. Run this test in a git clone; in a shallow one, run \`git fetch --unshallow\` first.`,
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
    execute(['make', 'DEPENDENCIES=', ...targets], directory);
  } finally {
    // The link forms a cycle, and Node.js finds the packages in a parent directory anyway.
    unlinkSync(modules);
  }
}
