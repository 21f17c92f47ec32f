/** What the commands print for programs, and what becomes of a reproducer when its code changes. */

import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();

const SERVER = `let n = 0;
require('http').createServer((q, r) => {
  if (q.method === 'POST') console.log('\\x1b[1mcount\\x1b[0m\\n' + ++n);
  r.end(String(n));
}).listen(80);`;
const CLIENT = `import assert from 'node:assert';
import { eventually, withFaults } from 'ringsim/check';
const call = async (method) => (await fetch('http://s', { method, signal: AbortSignal.timeout(500) })).text();
await withFaults(() => eventually(() => call('POST')));
assert.equal(await call('GET'), '1');`;
const APPS = 'apps: [{ name: s, run: ./server.js }, { run: ./client.mjs, client: true }]\n';
const FAULT = `faults: [{ during: faults, at: 0s, interrupt: { with: delay, before: call, call: send, line: server.js:4, for: 1s } }]\n`;

beforeEach(() => {
  a.here.write('server.js', SERVER);
  a.here.write('client.mjs', CLIENT);
  a.here.write('plain.yaml', APPS);
  a.here.write('fault.yaml', APPS + FAULT);
});

test('run prints console output unless asked not to, and writes no logs', async () => {
  const before = a.here.list();
  const { stdout } = await runCli(a.here, 'run', 'plain.yaml');
  expect(stdout).toMatch(/^( +0\.0\d\d s {2}s +)count\n\1{1}1$/m);
  expect(a.here.list()).toEqual(before);
  for (const flag of ['--quiet', '--json'])
    expect((await runCli(a.here, 'run', 'plain.yaml', flag)).stdout).not.toMatch(/ s +count/);
});

test('the output before an error is not lost', async () => {
  a.here.write('server.js', `console.log('last words'); require('child_process').spawn('ls');`);
  const { code, stdout } = await runCli(a.here, 'run', 'plain.yaml');
  expect([code, stdout]).toEqual([2, expect.stringContaining('last words')]);
});

test('a saved fault follows its line, and is undecided once the line is gone', async () => {
  await runCli(a.here, 'search', 'fault.yaml', '--seeds', '1', '--jobs', '1');
  const saved = `shrunk/${a.here.list('shrunk')[0]!}`;
  const code = async () => (await runCli(a.here, 'run', saved)).code;
  a.here.write('server.js', `// edited\n${SERVER.replace('r.end(', 'r\n.end(\n')}`);
  expect(await code()).toBe(1);
  a.here.write('server.js', SERVER.replace('String(n)', '`${n}`'));
  expect(await code()).toBe(3);
  const search = await runCli(a.here, 'search', saved, '--seeds', '2', '--jobs', '1');
  expect(search.code).toBe(3);
  expect(search.stdout).toMatch(/server.js:4 never fired: its code, .* is gone.*search --faults/);
});

test('a written step whose line has moved is undecided, also beside a step that fires', async () => {
  a.here.write('server.js', `// edited\n${SERVER}`);
  a.here.write(
    'two.yaml',
    APPS + FAULT.replace('[', '[{ at: 0s, clock: { nodes: s, step: 1s } }, '),
  );
  expect((await runCli(a.here, 'run', 'two.yaml')).code).toBe(3);
  expect((await runCli(a.here, 'search', 'two.yaml', '--seeds', '2', '--jobs', '1')).code).toBe(3);
});
