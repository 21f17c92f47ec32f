import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { loadScenario, runScenario } from '../../src';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf } from '../support/documents';

const a = tempDirectoryPerTest();
const EXAMPLE = join(ROOT, 'examples/existing-code');
const [adapter, search, transport] = codeBlocksOf('docs/guides/existing-code.md')
  .filter(({ info }) => info === 'javascript')
  .map(({ content }) => content);

test("the guide's Jest test finds the bug, and passes with the fix", () => {
  cpSync(EXAMPLE, a.here.path, { recursive: true });
  expect(adapter!.trim()).toBe(a.here.read('adapter.js').trim());
  mkdirSync(a.here.at('node_modules'));
  symlinkSync(ROOT, a.here.at('node_modules/ringsim'));
  a.here.write('gossip.test.js', search!);
  a.here.write('jest.config.json', '{ "transform": {} }');
  const runJest = () => a.here.shell(`'${ROOT}/node_modules/.bin/jest' 2>&1`).stdout;
  expect(runJest()).toMatch(/protocol: \.\.\/adapter\.js.*restartAfter.*listsLiveNodes.*1 failed/s);
  a.here.write('gossip.js', a.here.read('gossip.js').replace('[self]: 0', '[self]: Date.now()'));
  expect(runJest()).toMatch(/^Tests: +1 passed/m);
}, 180_000);

test("the guide's transport carries requests", () => {
  a.here.write('adapter.js', transport!);
  a.here.write(
    'replica.js',
    `exports.Replica = class {
      constructor({ peers, post }) { setTimeout(async () => (this.reply = await post(peers[0], '/double', 2)), 1); }
      async handle(path, body) { return 2 * body; }
      status() { return this.reply; }
    };`,
  );
  a.here.write('x.yaml', 'protocol: adapter.js\nduration: 2s\ncluster: { nodes: 2 }');
  expect(runScenario(loadScenario(a.here.at('x.yaml'))).counts.network.sent).toBe(4);
});

test('the same file forms a group of three real processes, and notices a crash', async () => {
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
