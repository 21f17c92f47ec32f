/** Checks out and builds commits from the history of the current repository. */

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';

/** A problem that is reported without a stack trace. */
export class BenchError extends Error {}

/** Hides the variables of the calling `make bench`, which would affect a nested `make`. */
const WITHOUT_MAKE = Object.fromEntries(
  ['MAKEFLAGS', 'MAKELEVEL', 'MFLAGS', 'BASE', 'CASES', 'ROUNDS', 'QUICK'].map((name) => [
    name,
    undefined,
  ]),
);

/**
 * Runs a command and returns its output.
 * @throws BenchError if it has another exit code
 */
export function execute(
  command: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv = {},
  exitCode = 0,
  input = '',
): string {
  const { status, stdout, stderr, error } = spawnSync(command[0]!, command.slice(1), {
    cwd,
    input,
    env: { ...process.env, ...WITHOUT_MAKE, ...env },
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  if (status === exitCode) return stdout;
  const reason = error?.message ?? (stdout + stderr).trimEnd().slice(-2000);
  throw new BenchError(`\`${command.join(' ')}\` failed in ${cwd}:\n${reason}`);
}

/** Returns the hash of the commit that a hash, tag or branch names. */
export function resolveCommit(name: string): string {
  try {
    return execute(
      ['git', 'rev-parse', '--verify', '--end-of-options', `${name}^{commit}`],
      '.',
    ).trim();
  } catch {
    throw new BenchError(
      `BASE=${name} is not a commit of this repository. Choose one from \`git log\`; in a shallow clone, run \`git fetch --unshallow\` first.`,
    );
  }
}

/** Clones a commit into a new directory, installs its own dependencies and builds it. */
export function buildClone(commit: string, directory: string): void {
  execute(['git', 'clone', '--quiet', '--shared', '--no-checkout', '.', directory], '.');
  execute(['git', 'checkout', '--quiet', '--detach', commit], directory);
  execute(['make'], directory, { NODE_ENV: undefined });
}

/** Returns the directory of a build of the commit. Each version of Node.js needs its own build. */
function cachedBuild(commit: string): string {
  const directory = resolve('node_modules/.cache/bench', `${commit}-${process.version}`);
  const marker = join(directory, '.built');
  if (!existsSync(marker)) {
    console.error(`Building ${commit.slice(0, 8)} in node_modules/.cache/bench...`);
    rmSync(directory, { recursive: true, force: true });
    buildClone(commit, directory);
    writeFileSync(marker, '');
  }
  return directory;
}

/** Copies the files that npm would install from a build. */
export function copyPackage(build: string, directory: string): void {
  const manifest = readFileSync(join(build, 'package.json'), 'utf8');
  const { files } = JSON.parse(manifest) as { files: string[] };
  for (const file of ['package.json', ...files].filter((name) => existsSync(join(build, name)))) {
    cpSync(join(build, file), join(directory, file), { recursive: true });
  }
  symlinkSync(join(build, 'node_modules'), join(directory, 'node_modules'));
}

/** @param name a commit, or the directory of a built checkout */
export function selectBase(name: string): { commit: string; build: string } {
  if (existsSync(join(name, 'dist/ringsim.js')))
    return { commit: basename(resolve(name)), build: resolve(name) };
  const commit = resolveCommit(name);
  return { commit, build: cachedBuild(commit) };
}
