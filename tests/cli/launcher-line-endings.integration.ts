import { execFileSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { ENVIRONMENT, ROOT, tempDirectoryPerTest } from '../support/cli-program';

const a = tempDirectoryPerTest();

test('a checkout that converts line endings leaves the launcher intact', () => {
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'core.autocrlf=true', ...args], {
      cwd: a.here.path,
      env: ENVIRONMENT,
      stdio: 'pipe',
    });
  for (const file of ['.gitattributes', 'Application'])
    copyFileSync(join(ROOT, file), a.here.at(file));
  git('init');
  git('add', '.');
  git('checkout-index', '--prefix=copy/', 'Application');
  expect(a.here.read('copy/Application')).toMatch(/^#!\/usr\/bin\/env node\n/);
});
