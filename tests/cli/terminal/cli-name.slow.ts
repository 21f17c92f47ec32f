import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { cliName } from '../../../src/cli/terminal/cli-name';
import { APPLICATION, tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();

test.each([
  ['/home/me/ringsim/Application', '/home/me/ringsim', './Application'],
  ['/home/me/node_modules.old/Application', '/home/me/node_modules.old', './Application'],
  ['/home/me/ringsim/Application', '/home/me/course', '../ringsim/Application'],
  ['/home/me/ringsim/Application', '/tmp/of/a/run', '/home/me/ringsim/Application'],
  ['/home/me/my ring/Application', '/home/me', "'my ring/Application'"],
  ['/home/me/ringsim/dist/ringsim.js', '/home/me/ringsim', 'node dist/ringsim.js'],
  ['/home/me/it/node_modules/.bin/ringsim', '/home/me/it', 'npx ringsim'],
  ['/home/me/it/node_modules/.bin/ringsim', '/home/me/it/tests', 'npx ringsim'],
  ['/home/me/it/node_modules/.bin/ringsim', '/home/me', 'it/node_modules/.bin/ringsim'],
  ['/home/me/.npm/_npx/1f/node_modules/.bin/ringsim', '/home/me/it', 'npx ringsim'],
  ['/usr/local/bin/ringsim', '/home/me', 'ringsim'],
  ['/home/me/ringsim', '/home/me', './ringsim'],
])('%s, started in %s, is %s', (script, here, name) => {
  const path = '/usr/bin:/usr/local/bin';
  expect(cliName({ script, here, path, platform: 'linux', shell: 'posix' })).toBe(name);
});

test.each([
  ['C:\\me\\ringsim\\Application', 'C:\\me\\ringsim', 'node Application'],
  ['C:\\me\\ringsim\\Application', 'D:\\', 'node C:\\me\\ringsim\\Application'],
  ['C:\\me\\it\\node_modules\\ringsim\\Application', 'C:\\me\\it', 'npx ringsim'],
  ['C:\\npm\\node_modules\\ringsim\\Application', 'C:\\me', 'ringsim'],
])('on Windows %s, started in %s, is %s', (script, here, name) => {
  const path = 'C:\\Windows;C:\\npm';
  expect(cliName({ script, here, path, platform: 'win32', shell: 'cmd' })).toBe(name);
});

test("under Yarn Plug'n'Play, commands start with yarn", () => {
  const { here } = a;
  const path = 'ringsim.zip/node_modules/ringsim/Application';
  mkdirSync(dirname(here.at(path)), { recursive: true });
  symlinkSync(APPLICATION, here.at(path));
  here.write('.pnp.cjs', "process.versions.pnp = '3';");
  expect(here.shell(`node -r ./.pnp.cjs ${path} init`).lastLine).toBe(
    'Done. Run the scenario with yarn ringsim run scenario.yaml, and the test with yarn jest',
  );
});

test('the help, errors and replay commands use the name that the CLI was started with', () => {
  const path = 'node_modules/.bin/ringsim';
  const name = 'npx ringsim';
  const { here } = a;
  mkdirSync(dirname(here.at(path)), { recursive: true });
  symlinkSync(APPLICATION, here.at(path));
  expect(here.shell(`./${path} --help`).stdout).toContain(`\n  ${name} testcases/create.conf\n`);
  expect(here.shell(`./${path} grade`).stderr).toMatch(new RegExp(`^${name}: no scenario given`));
  expect(here.shell(`./${path} --colour`).stderr).toMatch(new RegExp(`^${name}: Unknown argument`));
  expect(here.shell(`./${path} testcases/create.conf`).lastLine).toBe(
    `create earned all 3 points. Replay: ${name} run testcases/create.conf --seed 1`,
  );
});
