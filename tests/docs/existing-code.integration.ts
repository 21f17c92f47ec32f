import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf } from '../support/documents';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();
const EXAMPLE = join(ROOT, 'examples/existing-code');
const BANK = join(ROOT, 'examples/http-server');
const [adapter, search] = codeBlocksOf('docs/guides/existing-code.md')
  .filter(({ info }) => info === 'javascript')
  .map(({ content }) => content);

test("the guide's Jest test finds the bug, and passes with the fix", () => {
  cpSync(BANK, a.here.path, { recursive: true });
  expect(adapter!.trim()).toBe(a.here.read('adapter.js').trim());
  mkdirSync(a.here.at('node_modules'));
  symlinkSync(ROOT, a.here.at('node_modules/ringsim'));
  a.here.write('bank.test.js', search!);
  a.here.write('jest.config.json', '{ "transform": {} }');
  const runJest = () => a.here.shell(`'${ROOT}/node_modules/.bin/jest' 2>&1`).stdout;
  expect(runJest()).toMatch(/noCoinIsCreated.*bank\.js:\d+.*View: .*1 failed/s);
  a.here.write(
    'bank.js',
    a.here.read('bank.js').replace('add(1)', `if (error.cause?.code === 'ECONNREFUSED') $&`),
  );
  expect(runJest()).toMatch(/^Tests: +1 passed/m);
}, 180_000);

test.each([
  [
    'a file',
    `return { inspect: () => ({ balance: Number(fs.existsSync('balance.txt') && fs.readFileSync('balance.txt')) }) };`,
  ],
  [
    'a route',
    `let balance = 0;
    setInterval(async () => (balance = await (await fetch('http://localhost:4000/status')).json()), 100);
    return { inspect: () => ({ balance }) };`,
  ],
])('a property can read the state from %s', async (_, inspect) => {
  cpSync(BANK, a.here.path, { recursive: true });
  const start = `require('./bank'); const fs = require('fs'); ${inspect}`;
  a.here.write('adapter.js', adapter!.replace(/return \{ inspect.*/, start));
  const { stdout } = await runCli(a.here, 'run', 'late-reply.yaml', '--no-logs');
  expect(stdout).toMatch(/invariants\s+failed\s+as\s+expected/);
});

test('the gossip example forms a group of three real processes, and notices a crash', async () => {
  const sockets = [1, 2, 3].map(() => createSocket('udp4').bind(0, '127.0.0.1'));
  await Promise.all(sockets.map((socket) => once(socket, 'listening')));
  const endpoints = sockets.map((socket) => `127.0.0.1:${socket.address().port}`);
  await Promise.all(sockets.map((socket) => once(socket.close(), 'close')));
  const main = `require('./gossip').join(process.argv[1], [process.argv[2]])
    .then((group) => setInterval(() => console.log(String(group.members().sort())), 50))`;
  const children = endpoints.map((self) =>
    spawn(process.execPath, ['-e', main, self, endpoints[0]!], { cwd: EXAMPLE, timeout: 50_000 }),
  );
  const outputs = children.map(({ stdout }) => createInterface(stdout)[Symbol.asyncIterator]());
  const expectGroupOf = async (size: number) => {
    const expected = String(endpoints.slice(0, size).sort());
    for (const lines of outputs.slice(0, size)) {
      let line = await lines.next();
      while (!line.done && line.value !== expected) line = await lines.next();
      expect(line.value).toBe(expected);
    }
  };
  try {
    await expectGroupOf(3);
    children[2]!.kill();
    await expectGroupOf(2);
  } finally {
    for (const child of children) child.kill();
  }
});
