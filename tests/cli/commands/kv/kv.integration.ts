/** `kv` against a RESP server with an in-memory store. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { KvSession } from '../../../../src/cli/commands/kv/kv-session';
import { RespServer } from '../../../../src/server/resp/resp-server';
import { runCli } from '../../../support/run-cli';
import { APPLICATION, tempDirectoryPerTest } from '../../../support/cli-program';
import { forbidConnections } from '../../support/forbid-connections';
import { freePort } from '../../../support/free-port';
import { InMemoryStore } from '../../../support/in-memory-store';
import { withStubServer, withServer } from '../../../support/resp-servers';
import { FailingStore } from '../../../support/stub-stores';

const host = '127.0.0.1';
const a = tempDirectoryPerTest();

afterEach(() => jest.restoreAllMocks());

/** Adds a Cluster section to INFO. */
class ClusterKeyValues extends FailingStore {
  override info(): ReturnType<InMemoryStore['info']> {
    return { Cluster: { members: 'n1 n3', owners: 'n1 n2' } };
  }
}

const JSON_VALUE = '{"name":"Ada","role":"SDE"}';

test.each([
  [
    [`put user:1 ${JSON_VALUE}`, 'get user:1'],
    ['  OK', `  VALUE: ${JSON_VALUE}`],
  ],
  [
    ['put k  a  "b" ', 'get k'],
    ['  OK', '  VALUE:  a  "b" '],
  ],
  [
    [' put  é 🦆', 'get é'],
    ['  OK', '  VALUE: 🦆'],
  ],
  [['get k'], ['  NOT FOUND']],
  [
    ['put k v', 'delete k', 'delete k', ''],
    ['  OK', '  OK (deleted)', '  NOT FOUND', ''],
  ],
  [
    ['put k \u001b[2J', 'get k'],
    ['  OK', '  VALUE: \\u001b[2J'],
  ],
  [['exit'], [undefined]],
  [['info'], ['  ── Cluster Members (3) ──\n    [ALIVE] n1\n    [ALIVE] n3\n    [DOWN]  n2']],
])('%j', async (lines, expected) => {
  await withServer(new ClusterKeyValues(), async (port) => {
    const session = await KvSession.connect({ host, port });
    const results: unknown[] = [];
    for (const line of lines) results.push((await session.execute(line))?.text);
    session.close();
    expect(results).toEqual(expected);
  });
});

test('kv and load authenticate with a password', async () => {
  const password = 'open sesame';
  writeFileSync(join(a.here.path, 'password'), `${password}\n`);
  const check = async (port: number) => {
    const server = { host, port };
    await expect(KvSession.connect(server)).rejects.toThrow(/NOAUTH .* --password-file/);
    const session = await KvSession.connect(server, { password });
    expect(await session.execute('put k v')).toEqual({ text: '  OK', exitCode: 0 });
    session.close();
    const flags = ['--host', host, '--port', String(port), '--ops', '10'];
    expect(await runCli(a.here, 'load', ...flags)).toMatchObject({ code: 2 });
    const loaded = await runCli(a.here, 'load', ...flags, '--password-file', 'password');
    expect(loaded).toMatchObject({ code: 0, stderr: '' });
  };
  await withServer(new InMemoryStore(), check, { password });
});

test.each([
  ['put failed x', 1, 'the write failed and had no effect: no quorum'],
  ['put unknown x', 1, 'the write may or may not have taken effect: no quorum'],
  ['get unknown', 1, 'the value could not be read: no quorum'],
  [
    'set k v',
    2,
    'unknown command "set"; use one of put, get, delete, siblings, resolve, info, help, exit',
  ],
  [
    'toString',
    2,
    'unknown command "toString"; use one of put, get, delete, siblings, resolve, info, help, exit',
  ],
  ['put k', 2, 'usage: put KEY VALUE'],
  ['get', 2, 'usage: get KEY'],
  ['get a b', 2, 'usage: get KEY'],
])('%s is an error', async (line, exitCode, problem) => {
  await withServer(new ClusterKeyValues(), async (port) => {
    const session = await KvSession.connect({ host, port });
    expect(await session.execute(line)).toEqual({ text: `  ERROR: ${problem}`, exitCode });
    session.close();
  });
});

test('reports a lost server and reconnects when it returns', async () => {
  const store = new InMemoryStore();
  const first = new RespServer(store);
  const { port } = await first.listen(0, host);
  const session = await KvSession.connect({ host, port });
  await session.execute('put k v');
  await first.close();
  const gone = await session.execute('get k');
  expect(gone?.exitCode).toBe(1);
  expect(gone?.text).toMatch(/the command had no effect\. The next command will reconnect\.$/);
  const second = new RespServer(store);
  await second.listen(port, host);
  expect(await session.execute('get k')).toEqual({ text: '  VALUE: v', exitCode: 0 });
  session.close();
  await second.close();
});

test.each([
  ['put k v', 'the command may or may not have taken effect'],
  ['delete k', 'the command may or may not have taken effect'],
  ['get k', 'the command had no effect'],
])('%s without a reply: %s', async (line, outcome) => {
  await withStubServer(['+PONG\r\n'], async (port) => {
    const session = await KvSession.connect({ host, port });
    expect((await session.execute(line))?.text).toContain(`connection lost; ${outcome}`);
  });
});

/** Pipes lines into the program. */
async function piped(port: number, lines: string | Buffer): Promise<unknown[]> {
  const child = spawn(process.execPath, [APPLICATION, 'kv', '--port', String(port)]);
  // The program may exit before it has read all input.
  child.stdin.on('error', () => undefined).end(lines);
  const results = Promise.all([text(child.stdout), text(child.stderr)]);
  const [code] = (await once(child, 'close')) as [number];
  return [code, ...(await results)];
}

test('piped commands run in order, and the exit code reflects the worst result', async () => {
  await withServer(new FailingStore(), async (port) => {
    expect(await piped(port, 'put k v\r\nget k')).toEqual([0, '  OK\n  VALUE: v\n', '']);
    expect(await piped(port, 'get failed\nget k\nexit\nget k\n')).toEqual([
      1,
      '  VALUE: v\n',
      '  ERROR: the value could not be read: no quorum\n',
    ]);
    const latin = Buffer.from('put k \xe9\n', 'latin1');
    expect(await piped(port, latin)).toEqual([2, '', 'line 1: is not valid UTF-8\n']);
    const endless = Buffer.alloc(3_000_000, 'x');
    expect(await piped(port, endless)).toEqual([
      2,
      '',
      'line 1: the line exceeds the limit of 2097152 bytes\n',
    ]);
  });
});

test.each([
  [['--port', '0'], '--port: must be an integer from 1 to 65535, got "0"'],
  [['get', 'k'], 'get: kv takes no positional arguments; see ./Application kv --help'],
])('rejects %j', async (args, problem) => {
  forbidConnections();
  expect(await runCli(a.here, 'kv', ...args)).toMatchObject({ code: 2, stderr: `${problem}\n` });
});

test('suggests starting a cluster if the connection is refused', async () => {
  const port = await freePort();
  const { code, stderr } = await runCli(a.here, 'kv', '--port', String(port));
  const refused = `localhost:${port}: connection refused`;
  expect(stderr).toBe(`${refused}; to start a local cluster, run: ./Application cluster\n`);
  expect(code).toBe(2);
});
