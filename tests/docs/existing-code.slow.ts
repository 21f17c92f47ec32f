import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf, missingExcerpts, transcriptsOf } from '../support/documents';
import { runCli } from '../support/run-cli';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();
const EXAMPLE = join(ROOT, 'examples/existing-code');
const BANK = join(ROOT, 'examples/http-server');
const BLOCKS = codeBlocksOf('docs/guides/existing-code.md');
const blockWith = (text: string) => BLOCKS.find(({ content }) => content.includes(text))!.content;
const adapter = blockWith("name: 'bank'");
const search = blockWith('test.search');

/** Runs a command of the guide in a project that has ringsim and Jest installed. */
function run(command: string) {
  if (!existsSync(a.here.at('node_modules'))) {
    mkdirSync(a.here.at('node_modules/.bin'), { recursive: true });
    symlinkSync(ROOT, a.here.at('node_modules/ringsim'));
    symlinkSync(join(ROOT, 'Application'), a.here.at('node_modules/.bin/ringsim'));
    symlinkSync(join(ROOT, 'node_modules/.bin/jest'), a.here.at('node_modules/.bin/jest'));
    a.here.write('jest.config.json', '{ "transform": {} }');
  }
  const { code, stdout } = a.here.shell(
    `${command.trim().replace('npx ', 'node_modules/.bin/')} 2>&1`,
  );
  return { code, stdout };
}

/** Repeats the seed that failed. `make test-slow` also repeats the whole search. */
function expectJestToPass(command: string, failure: string): void {
  const [replay] = /RINGSIM_SEED=\d+ /.exec(failure)!;
  for (const variable of sweep([replay], ['']))
    expect(run(variable + command).stdout).toMatch(/^Tests: +1 passed/m);
}

// debug-a-failure.slow.ts runs the guide's search.
describe('the key-value store', () => {
  beforeEach(() => {
    expect(run(blockWith('cp '))).toEqual({ code: 0, stdout: '' });
  });

  test('is shown as it is, and passes without faults', () => {
    expect(a.here.read('system.yaml')).toBe(blockWith('client: true'));
    expect(a.here.read('client.mjs')).toBe(blockWith('linearizable()'));
    expect(a.here.read('store.test.js')).toBe(blockWith('test.simulate'));
    const { command, output } = transcriptsOf(blockWith('$ npx ringsim run'))[0]!;
    const { code, stdout } = run(command);
    expect([code, missingExcerpts(output, stdout)]).toEqual([0, []]);
  });

  test('fails the simulated test, and passes it with the fix', () => {
    const { stdout } = run(blockWith('jest store'));
    expect(stdout).toMatch(/store\.test\.js:21.*^Tests: +1 failed/ms);
    const [before, after] = blockWith('attempts')
      .split('\n')
      .map((line) => line.slice(1));
    a.here.write('server.js', a.here.read('server.js').replace(before!, after!));
    expectJestToPass(blockWith('jest store'), stdout);
  });
});

test("the adapter's Jest test finds the bank's bug, and passes with the fix", () => {
  cpSync(BANK, a.here.path, { recursive: true });
  expect(adapter.trim()).toBe(a.here.read('adapter.js').trim());
  a.here.write('bank.test.js', search);
  const { stdout } = run('npx jest bank');
  expect(stdout).toMatch(/noCoinIsCreated.*bank\.js:\d+.*View: .*1 failed/s);
  a.here.write(
    'bank.js',
    a.here.read('bank.js').replace('add(1)', `if (error.cause?.code === 'ECONNREFUSED') $&`),
  );
  expectJestToPass('npx jest bank', stdout);
});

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
  a.here.write('adapter.js', adapter.replace(/return \{ inspect.*/, start));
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
    spawn(process.execPath, ['-e', main, self, endpoints[0]!], { cwd: EXAMPLE, timeout: 300_000 }),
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
