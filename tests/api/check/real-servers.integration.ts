/** One client file, against simulated servers and against real ones on the loopback interface. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, symlinkSync } from 'node:fs';
import { ENVIRONMENT, ROOT, TempDirectory } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';

const SERVER = `const values = new Map();
const server = require('node:http').createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  if (value && !(process.env.BUG === 'yes' && values.has(key))) values.set(key, value);
  response.end(values.get(key));
});
server.listen(process.env.PORT, process.env.BIND, () => console.log(server.address().port));`;

const CLIENT = `const assert = require('node:assert');
const { eventually, linearizable, withFaults } = require('ringsim/check');
const get = async (path) => (await (await fetch(process.env.URL + path)).text()) || undefined;
const record = linearizable();
const work = async (key) => {
  for (const value of [undefined, 'a', 'b', undefined])
    await record({ key, value }, () => get('/' + key + '/' + (value ?? '')));
};
let attempts = 0;
withFaults(() => Promise.all(['x', 'y'].map(work)))
  .then(() => eventually(() => assert.equal(++attempts, 3)))
  .then(() => console.log('attempts', attempts));`;

const here = new TempDirectory();
mkdirSync(here.at('node_modules'));
symlinkSync(ROOT, here.at('node_modules', 'ringsim'));
here.write('server.js', SERVER);
here.write('client.js', CLIENT);
afterAll(() => {
  here.remove();
});

test.each([
  ['no', 0],
  ['yes', 1],
])('with BUG=%s, both exit with code %d', async (bug, code) => {
  here.write(
    'system.yaml',
    `apps:
  - { name: kv, run: server.js, env: { BUG: ${bug}, PORT: 80, BIND: 0.0.0.0 } }
  - { run: client.js, client: true, env: { URL: 'http://kv' } }`,
  );
  const simulated = await runCli(here, 'run', 'system.yaml', '--no-logs');
  const env = { ...ENVIRONMENT, BUG: bug, PORT: '0', BIND: '127.0.0.1' };
  const server = spawn(process.execPath, ['server.js'], { cwd: here.path, env });
  try {
    const [port] = (await once(server.stdout, 'data')) as [Buffer];
    const real = here.shell(`URL=http://127.0.0.1:${Number(port)} '${process.execPath}' client.js`);
    expect([simulated.code, real.code]).toEqual([code, code]);
    expect(real.stdout).toBe('attempts 3\n');
    for (const output of [simulated.stdout + simulated.stderr, real.stderr])
      expect(output.includes('No order of the operations on key')).toBe(code === 1);
  } finally {
    server.kill();
  }
});
