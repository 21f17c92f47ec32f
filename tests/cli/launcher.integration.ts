import { spawnSync } from 'node:child_process';
import { copyFileSync, cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli, runCliCommand } from '../support/run-cli';
import { APPLICATION, tempDirectoryPerTest, QUICK, ROOT } from '../support/cli-program';

const a = tempDirectoryPerTest();

const NOT_BUILT = 'ringsim is not built yet: run make, or see its docs/guides/install.md\n';

test('the launcher explains how to build ringsim if it is not built', () => {
  const folder = mkdtempSync(join(tmpdir(), 'ringsim-bare-'));
  try {
    copyFileSync(APPLICATION, join(folder, 'Application'));
    const { status, stdout, stderr } = spawnSync('./Application', ['testcases/create.conf'], {
      cwd: folder,
      encoding: 'utf8',
    });
    expect(stderr).toBe(NOT_BUILT);
    expect(stdout).toBe('');
    expect(status).toBe(2);
    expect(readdirSync(folder)).toEqual(['Application']);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('the launcher is executable from any directory', () => {
  const { here } = a;
  const { code, stdout } = here.shell(`${APPLICATION} ./testcases/create.conf --quiet`);
  expect(code).toBe(0);
  expect(stdout).toContain('create earned all 3 points.');
});

test.each(['ringsim', 'ringsim/jest'])(
  'requiring %s before the build throws a one-line error',
  (entry) => {
    const { here } = a;
    const folder = here.at('node_modules', 'ringsim');
    for (const part of ['entry', 'package.json']) {
      cpSync(join(ROOT, part), join(folder, part), { recursive: true });
    }
    const load = `try { require('${entry}') } catch ({ message }) { console.log(message) }`;
    here.write('load.cjs', load);
    expect(here.shell('node load.cjs').stdout).toBe(NOT_BUILT);
  },
);

test('without arguments, prints example commands that work in any directory', async () => {
  const { here } = a;
  rmSync(here.at('testcases'));
  const { code, stderr } = await runCli(here);
  expect(code).toBe(2);
  const commands = stderr.match(/\.\/Application .*/g) ?? [];
  expect(commands).toHaveLength(3);
  for (const command of commands) {
    expect(await runCliCommand(here, command)).toMatchObject({ code: 0, stderr: '' });
  }
});

test('finds a bundled scenario, but prefers a local file with the same path', async () => {
  const { here } = a;
  rmSync(here.at('testcases'));
  expect((await runCli(here, 'testcases/create.conf')).stdout).toContain('create: 10 nodes');
  mkdirSync(here.at('testcases'));
  here.write('testcases/create.conf', QUICK);
  expect((await runCli(here, './testcases/create.conf')).stdout).toContain('create: 3 nodes');
  const { stderr } = await runCli(here, 'testcases/none.conf');
  expect(stderr).toBe('testcases/none.conf:1:1: cannot be read: no such file or directory\n');
  expect((await runCli(here, 'testcases/creat.conf')).stderr).toBe(
    'testcases/creat.conf:1:1: cannot be read: no such file or directory; did you mean testcases/create.conf?\n',
  );
});
