/** Installs from an unbuilt git repository and directory. Takes minutes and needs the network. */

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../support/cli-program';
import { InstalledPackage } from './support/installed-package';

/** A copy of the working tree, including uncommitted files, in its own repository. */
const checkout = mkdtempSync(join(tmpdir(), 'ringsim-checkout-'));

function git(folder: string, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync('git', args, { cwd: folder, encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr);
  return stdout;
}

beforeAll(() => {
  const files = git(ROOT, 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
  for (const file of files.split('\0').filter((name) => existsSync(join(ROOT, name)))) {
    if (file !== '') cpSync(join(ROOT, file), join(checkout, file));
  }
  git(checkout, 'init', '--quiet');
  git(checkout, 'add', '--all');
  const author = ['-c', 'user.name=a', '-c', 'user.email=a@example.org'];
  git(checkout, ...author, 'commit', '--quiet', '--message', 'all');
});

afterAll(() => {
  rmSync(checkout, { recursive: true, force: true });
});

test.each([
  ['a repository', `git+file://${checkout}`],
  ['a directory', checkout],
])(
  'installing from %s provides the CLI, the library and the types',
  (_, from) => {
    const project = new InstalledPackage(from);
    try {
      const { replay } = project.mustRun('npx', '--no-install', 'ringsim', 'testcases/create.conf');
      expect(replay).toBe('npx ringsim run testcases/create.conf --seed 1');
      project.write('library.cjs', "console.log(typeof require('ringsim').simulation)");
      expect(project.mustRun(process.execPath, 'library.cjs').stdout).toBe('function\n');
      project.write('typed.ts', "import { cluster } from 'ringsim';\ncluster({ nodes: 5 });\n");
      expect(project.compile(['typed.ts'], [])).toMatchObject({ code: 0, stdout: '' });
    } finally {
      project.remove();
    }
  },
  900_000,
);
