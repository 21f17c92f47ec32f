/** An app's `cwd`, in a project with several packages. */

import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { APPLICATION, ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();

const FILES = {
  'api/package.json': '{}',
  'api/name.txt': 'api',
  'api/routes/home.js': "module.exports = 'home';",
  'data/name.txt': 'data',
  'data/routes/home.js': "module.exports = 'away';",
  'api/src/server.js': `const [fs, path] = [require('fs'), require('path')];
    fs.copyFileSync('name.txt', path.resolve('copy.txt'));
    const text = fs.readFileSync('copy.txt') + ' ' + require(path.resolve('routes', 'home.js'));
    require('http').createServer((_, reply) => reply.end(text)).listen(80);`,
  'api/client.mjs': `const get = async (host) => (await fetch('http://' + host)).text();
    throw new Error(await get('a') + ', ' + await get('b'));`,
  'api/system.yaml': `apps:
    - { name: a, run: src/server.js, cwd: . }
    - { name: b, run: src/server.js, upgrade: src/server.js, cwd: ../data }
    - { run: client.mjs, client: true }`,
  'api/a.test.js': `require('ringsim/jest');
    const apps = [{ name: 'a', run: 'src/server.js', cwd: '.' }];
    test.simulate('reads', { apps, seeds: 1, faults: false }, async () => {
      expect(await (await fetch('http://a')).text()).toBe('api home');
    });`,
};
const REPLIES = 'api home, data away';

beforeEach(() => {
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(a.here.at(name)), { recursive: true });
    a.here.write(name, text);
  }
});

test('each app has its own directory, wherever a scenario, a reproducer or a saved run starts', async () => {
  const found = await runCli(
    a.here,
    'search',
    'api/system.yaml',
    '--no-faults',
    '--seeds=1',
    '--out=found',
  );
  expect(found.stdout).toContain(REPLIES);
  const runIn = (directory: string, args: string) =>
    a.here.shell(`cd ${directory} && '${APPLICATION}' ${args}`).stdout.replace(/\s+/g, ' ');
  expect(runIn('api', 'run system.yaml --save ../saved')).toContain(REPLIES);
  expect(runIn('api/src', 'run ../../found/1-appsPass/shrunk.yaml --json')).toContain(REPLIES);
  expect((await runCli(a.here, 'replay', 'saved')).lastLine).toMatch(/identical|same/);
});

test.each(['', ', anchor: { code: fs.copyFileSync name.txt path.resolve copy.txt }'])(
  'a step finds its line from any directory%s',
  (anchor) => {
    const step = `with: crash, call: open, before: call, line: api/src/server.js:2${anchor}`;
    a.here.write(
      'api/x.yaml',
      `${FILES['api/system.yaml']}\nfaults: [{ at: 0s, interrupt: { ${step} } }]`,
    );
    for (const directory of sweep(['api/src'], ['.', 'api'])) {
      rmSync(a.here.at('events'), { force: true });
      const command = `'${APPLICATION}' run '${a.here.at('api/x.yaml')}' --no-logs`;
      a.here.shell(`cd ${directory} && ${command} --events '${a.here.at('events')}'`);
      expect(a.here.read('events')).toContain('"appInterrupted"');
    }
  },
);

test('in a simulated test, cwd is relative to the test file', () => {
  mkdirSync(a.here.at('node_modules'));
  symlinkSync(ROOT, a.here.at('node_modules/ringsim'));
  a.here.write('jest.config.json', '{ "transform": {} }');
  expect(a.here.shell(`'${ROOT}/node_modules/.bin/jest'`).stderr).toMatch(/^Tests: +1 passed/m);
});

test.each([
  ['name: a, cwd: missing', 'apps[1].cwd: missing: is not a directory'],
  ['name: a, cwd: api/name.txt', 'api/name.txt: is not a directory'],
  ['cwd: api', 'needs `name` or `client: true`'],
])('%s is rejected', async (keys, message) => {
  const apps = `[{ run: api/client.mjs, client: true }, { run: api/client.mjs, ${keys} }]`;
  a.here.write('x.yaml', `apps: ${apps}`);
  const { code, stderr } = await runCli(a.here, 'validate', 'x.yaml');
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});
