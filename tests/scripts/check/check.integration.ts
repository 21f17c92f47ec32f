import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { changeIn } from '../../../scripts/check/changes';
import { ENVIRONMENT, ROOT, tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();

function git(...args: string[]): void {
  const settings = ['user.name=a', 'user.email=a@example.com', 'commit.gpgsign=false'];
  const options = settings.flatMap((setting) => ['-c', setting]);
  execFileSync('git', [...options, ...args], { cwd: a.here.path, env: ENVIRONMENT, stdio: 'pipe' });
}

function commit(...files: string[]): void {
  for (const file of files) a.here.write(file, file);
  git('add', '.');
  git('commit', '--message', 'a');
}

const changed = (base?: string) => changeIn(a.here.path, base)?.files.toSorted();

test('a directory without a history has no change', () => {
  expect(changed()).toBeUndefined();
});

describe('in a repository', () => {
  beforeEach(() => {
    git('init', '--initial-branch=main');
    commit('first', 'old name');
    commit('second');
  });

  test('a change has its edited, deleted, renamed and untracked files', () => {
    a.here.write('first', 'edited');
    git('rm', 'second');
    git('mv', 'old name', 'new name');
    a.here.write('é "new"', '');
    expect(changed()).toEqual(['first', 'new name', 'old name', 'second', 'é "new"']);
  });

  test('if only untracked files differ, the change includes the last commit', () => {
    a.here.write('notes', '');
    expect(changed()).toEqual(['notes', 'second']);
  });

  test('the base is where the branch left its upstream, or else main', () => {
    git('checkout', '-b', 'topic');
    commit('third');
    git('branch', 'pushed');
    commit('fourth');
    git('checkout', 'main');
    commit('unrelated');
    git('checkout', 'topic');
    expect(changed()).toEqual(['fourth', 'third']);
    git('branch', '--set-upstream-to=pushed');
    a.here.write('first', 'edited');
    expect(changed()).toEqual(['first', 'fourth']);
  });

  test('BASE overrides the default, and must be a commit', () => {
    expect(changed('HEAD')).toEqual([]);
    expect(() => changed('--all')).toThrow('BASE=--all is not a commit');
  });

  test('a failed stage fails the check, and the others still run', () => {
    mkdirSync(a.here.at('tests/cli'), { recursive: true });
    const recipes = 'lint:\n\t@false\ntest:\ntest-integration:\n\t@cat $(SUITE_LIST)\n';
    a.here.write('Makefile', recipes);
    a.here.write('tests/suite-times.txt', '600.0 tests/cli/slow.integration.ts\n');
    const outfile = a.here.at('.build/check.js');
    const entryPoints = [join(ROOT, 'scripts/check/main.ts')];
    buildSync({ entryPoints, outfile, bundle: true, platform: 'node' });
    commit('tests/cli/slow.integration.ts', 'tests/other.integration.ts');
    commit('tests/cli/a b.integration.ts', 'tests/cli/support.ts');

    const options = { cwd: a.here.path, env: ENVIRONMENT, encoding: 'utf8' } as const;
    const { status, stdout } = spawnSync(process.execPath, [outfile], options);
    expect(status).toBe(1);
    expect(stdout).toContain('\ntests/cli/a b.integration.ts\n');
    expect(stdout).toMatch(/FAILED {2}make lint\n.*passed {2}make test\n.*passed {2}1 integration/);
    expect(stdout).toContain(
      '1 integration suite near the change, for lack of time (about 10 min)',
    );
    expect(stdout).not.toMatch(/.{81}/);
    expect(a.here.read('.build/other-suites.txt')).toBe('tests/other.integration.ts\n');
  });
});
