/** Stops a replay at breakpoints through the inspector protocol, as Chrome and VS Code do. */

import { mkdirSync, symlinkSync } from 'node:fs';
import inspector from 'node:inspector';
import { join } from 'node:path';
import { limitHandlerTime } from '../../../src/watchdog/handler-time-limit';
import { withTimeLimit } from '../../../src/simulation/time-limit';
import { APPLICATION, ROOT, TempDirectory } from '../../support/cli-program';
import { debug } from '../../support/debugger';

const here = new TempDirectory();
afterAll(() => {
  here.remove();
});
mkdirSync(here.at('node_modules'));
symlinkSync(ROOT, here.at('node_modules', 'ringsim'));
// The link leads out of node_modules, so Jest would transform ringsim's bundles with Babel.
here.write('package.json', JSON.stringify({ jest: { transformIgnorePatterns: [ROOT] } }));
here.write(
  'server.ts',
  `import { createServer } from 'node:http';
interface Reply {
  path: string;
}
let count = 0;
createServer(async (request, response) => {
  const reply: Reply = { path: request.url! };
  await new Promise((resolve) => setTimeout(resolve, 5));
  count++;
  response.end(JSON.stringify([reply, Date.now(), new Error().stack]));
}).listen(80);`,
);

test('a command stops in TypeScript and JavaScript, and keeps its fingerprint', () => {
  here.write(
    'client.mjs',
    `import assert from 'node:assert';
const start = Date.now();
const [reply] = await (await fetch('http://web/first')).json();
assert.equal(reply.path, '/first');`,
  );
  here.write('s.yaml', 'apps: [{ name: web, run: server.ts }, { run: client.mjs, client: true }]');
  const args = ['run', 's.yaml', '--seed', '1', '--no-logs'];
  const { stops, result } = debug(
    here,
    {
      'server.ts:10': '`${reply.path} ${count}`',
      'client.mjs:2': 'typeof assert',
      'client.mjs:4': 'reply.path',
    },
    APPLICATION,
    ...args,
  );
  expect(stops).toEqual({
    'server.ts:10': '/first 1',
    'client.mjs:2': 'function',
    'client.mjs:4': '/first',
  });
  expect(result.code).toBe(0);
  expect(result.fingerprint).toBe(here.run(...args).fingerprint);
});

test('Jest stops in a simulated test and in its server', () => {
  here.write(
    'a.test.js',
    `require('ringsim/jest');
test.simulate('replies', { apps: [{ name: 'web', run: './server.ts' }], seeds: 1, faults: false }, async () => {
  const [reply] = await (await fetch('http://web/second')).json();
  expect(reply.path).toBe('/second');
});`,
  );
  const { stops, result } = debug(
    here,
    { 'server.ts:9': '`${reply.path} ${count}`', 'a.test.js:4': 'reply.path' },
    join(ROOT, 'node_modules/jest/bin/jest.js'),
    '--runInBand',
  );
  expect(stops).toEqual({ 'server.ts:9': '/second 0', 'a.test.js:4': '/second' });
  expect(result.code).toBe(0);
});

test('the time limit is off while a debugger can attach', () => {
  const url = jest.spyOn(inspector, 'url').mockReturnValue('ws://127.0.0.1:9229/test');
  const work = () => {
    const before = process.cpuUsage();
    while (process.cpuUsage(before).user < 1_000_000);
    return 'finished';
  };
  limitHandlerTime();
  expect(withTimeLimit(work, 1)).toBe('finished');
  url.mockRestore();
});
