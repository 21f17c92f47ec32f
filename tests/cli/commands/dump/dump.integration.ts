import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { KeyPage } from '../../../../src/node/redis/key-value-store';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { forbidConnections } from '../../support/forbid-connections';
import { InMemoryStore } from '../../../support/in-memory-store';
import { call } from '../../../support/node-client';
import { LOOPBACK, RealNodes } from '../../../support/real-nodes';
import { withServer, withStubServer } from '../../../support/resp-servers';
import { runCli } from '../../../support/run-cli';
import { FailingStore } from '../../../support/stub-stores';
import {
  type Command,
  type Done,
  failure,
  putCommand,
} from '../../../../src/hash-table/requests/command';

// Retry without the backoff.
jest.mock('node:timers/promises', () => ({ setTimeout: () => Promise.resolve() }));

const a = tempDirectoryPerTest();
afterEach(() => jest.restoreAllMocks());

const LATER = 4_000_000_000_000;
const ENTRIES = [
  { key: 'binary', valueBase64: '/wANCg==', expiresAt: LATER },
  { key: 'clé', value: 'naïve\n"text"' },
  { key: 'empty', value: '' },
];

const at = (port: number) => ['--host', LOOPBACK, '--port', String(port)];
const dump = (port: number) => runCli(a.here, 'dump', ...at(port), '--out', 'out.jsonl');
const restore = (port: number, ...flags: string[]) =>
  runCli(a.here, 'restore', 'in.json', ...at(port), ...flags);

function writeDump(entries: readonly object[]): void {
  const lines = [
    { format: 'ringsim-dump', version: 1 },
    ...entries,
    { end: true, keys: entries.length },
  ];
  a.here.write('in.json', lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
}

/** Returns the entries of the output in key order, after checking its header and trailer. */
function dumped(source: string): unknown[] {
  const lines = readFileSync(a.here.at('out.jsonl'), 'utf8').trimEnd().split('\n');
  const entries = lines.slice(1, -1).sort();
  expect(JSON.parse(lines[0]!)).toMatchObject({ format: 'ringsim-dump', version: 1, source });
  const sha256 = createHash('sha256')
    .update(`${lines.slice(0, -1).join('\n')}\n`)
    .digest('hex');
  expect(JSON.parse(lines.at(-1)!)).toEqual({ end: true, keys: entries.length, sha256 });
  return entries.map((line) => JSON.parse(line) as unknown);
}

test('text, binary values and TTLs survive a restore and both kinds of dump', async () => {
  const nodes = new RealNodes();
  const offline = (out: string) => runCli(a.here, 'dump', '--data-dir', 'data', '--out', out);
  try {
    await nodes.start(1, { directory: a.here.at('data') });
    const port = nodes.ports[0]!;
    writeDump([
      ...ENTRIES,
      { key: 'deleted', value: 'v' },
      { key: 'empty', value: 'old', expiresAt: 1 },
    ]);
    expect((await restore(port)).stdout).toContain('Restored 4 keys; skipped 1 key whose TTL');
    expect(await call(port, 'GET', 'clé')).toBe('naïve\n"text"');
    expect((await restore(port)).code).toBe(0);
    await call(port, 'DEL', 'deleted');
    expect((await dump(port)).stdout).toContain('Dumped 3 keys to out.jsonl');
    expect(dumped('cluster')).toEqual(ENTRIES);

    expect((await offline('out.jsonl')).stderr).toContain('another process');
    await nodes.stop();
    expect((await offline('data/log')).stderr).toContain('would overwrite the input file');
    expect(await offline('out.jsonl')).toMatchObject({ code: 0, stderr: '' });
    expect(dumped('node')).toEqual(ENTRIES);

    const log = readFileSync(a.here.at('data/log'));
    log[log.indexOf('binary')]! ^= 1;
    a.here.write('data/log', log);
    const { code, stderr } = await offline('damaged.jsonl');
    expect([code, stderr]).toEqual([
      2,
      expect.stringContaining('data: the directory contains a damaged file'),
    ]);
    expect(a.here.list()).toEqual(['data', 'in.json', 'out.jsonl']);
  } finally {
    await nodes.end();
  }
});

/** Fails the first attempt of every scan and write. */
class UnsteadyStore extends InMemoryStore {
  private readonly seen = new Set<string | number>();

  override scan(from: number, count: number, done: (page: KeyPage | undefined) => void): void {
    if (this.isRetry(from)) super.scan(from, count, done);
    else setImmediate(done, undefined);
  }

  override write(command: Command, done: Done): void {
    if (this.isRetry(command.key)) super.write(command, done);
    else setImmediate(done, failure('unknown', 'no quorum'));
  }

  private isRetry(request: string | number): boolean {
    return this.seen.size === this.seen.add(request).size;
  }
}

test('transient errors are retried, and the last value of a repeated key wins', async () => {
  const keys = Array.from({ length: 1200 }, (_, i) => String(1000 + i));
  a.here.write('in.json', `{"1000":"first",${keys.map((key) => `"${key}":"v"`).join()}}`);
  await withServer(new UnsteadyStore(), async (port) => {
    expect([(await restore(port)).code, (await dump(port)).code]).toEqual([0, 0]);
  });
  expect(dumped('cluster')).toEqual(keys.map((key) => ({ key, value: 'v' })));
});

test.each([
  ['value', { key: 'a', value: '100' }],
  ['TTL', { key: 'a', value: '250', expiresAt: LATER }],
])('a restore over a different %s writes nothing without --overwrite', (_, entry) =>
  withServer(new InMemoryStore(), async (port) => {
    await call(port, 'SET', 'a', '250');
    writeDump([{ key: 'b', value: 'new' }, entry]);
    const { code, stderr } = await restore(port);
    expect([code, stderr]).toEqual([1, expect.stringMatching(/1 key \("a"\).*--overwrite/s)]);
    await dump(port);
    expect(dumped('cluster')).toEqual([{ key: 'a', value: '250' }]);

    expect((await restore(port, '--overwrite')).code).toBe(0);
    await dump(port);
    expect(dumped('cluster')).toEqual([entry, { key: 'b', value: 'new' }]);
  }),
);

test('a restore keeps what a client writes after the comparison', async () => {
  class RacedStore extends InMemoryStore {
    override write(command: Command, done: Done): void {
      if (command.key === 'a') super.write(putCommand('a', 'raced'), () => undefined);
      super.write(command, done);
    }
  }
  a.here.write('in.json', '{"a":"old","b":"old"}');
  await withServer(new RacedStore(), async (port) => {
    const { code, stderr } = await restore(port);
    expect([code, stderr]).toEqual([1, expect.stringContaining('Skipped 1 key ("a")')]);
    expect([await call(port, 'GET', 'a'), await call(port, 'GET', 'b')]).toEqual(['raced', 'old']);
  });
});

test('a restore that repeats a key can be repeated, even without atomic operations', async () => {
  class PlainStore extends InMemoryStore {
    override write(command: Command, done: Done): void {
      if (command.operation === 'put') super.write(command, done);
      else setImmediate(done, failure('fail', 'not atomic'));
    }
  }
  a.here.write('in.json', '{"a":"first","b":"v","a":"last"}');
  await withServer(new PlainStore(), async (port) => {
    expect([(await restore(port)).code, (await restore(port)).code]).toEqual([0, 0]);
    expect(await call(port, 'GET', 'a')).toBe('last');
  });
});

test('an edited dump is restored only with --skip-checksum', () =>
  withServer(new InMemoryStore(), async (port) => {
    await call(port, 'SET', 'a', '100');
    await dump(port);
    await call(port, 'DEL', 'a');
    a.here.write('in.json', a.here.read('out.jsonl').replace('"100"', '"900"'));
    const { code, stderr } = await restore(port);
    expect([code, stderr]).toEqual([2, expect.stringContaining('--skip-checksum')]);
    expect(await call(port, 'EXISTS', 'a')).toBe(0);
    await restore(port, '--skip-checksum');
    expect(await call(port, 'GET', 'a')).toBe('900');
  }));

describe('a dump that cannot be complete fails and keeps the previous file', () => {
  async function expectFailure(port: number, problem: string): Promise<void> {
    const previous = '{"format":"ringsim-dump","version":1}\n{"end":true,"keys":0}\n';
    a.here.write('out.jsonl', previous);
    const { code, stderr } = await dump(port);
    expect([code, stderr]).toEqual([1, expect.stringContaining(problem)]);
    expect(stderr).toContain('out.jsonl was not written');
    expect(a.here.list()).toEqual(['out.jsonl']);
    expect(readFileSync(a.here.at('out.jsonl'), 'utf8')).toBe(previous);
  }

  test('if a listed key cannot be read', async () => {
    const store = new FailingStore();
    for (const key of ['a', 'unknown'])
      InMemoryStore.prototype.write.call(store, putCommand(key, 'v'), () => undefined);
    await withServer(store, (port) => expectFailure(port, 'the value could not be read'));
  });

  const firstPage = ['+PONG\r\n', ':2\r\n', '*2\r\n$1\r\n7\r\n*1\r\n$1\r\na\r\n'];
  test.each([
    ['connection lost', ['*2\r\n$1\r\nv\r\n:-1\r\n']],
    ['UNAVAILABLE too few', ['$-1\r\n', ...Array<string>(8).fill('-UNAVAILABLE too few\r\n')]],
    ['upgrade the node', ["-ERR unknown command 'GETRECORD'\r\n"]],
  ])('%s', (problem, replies) =>
    withStubServer([...firstPage, ...replies], (port) => expectFailure(port, problem)),
  );
});

test('a dump replaces no file that is not a dump', () =>
  withServer(new InMemoryStore(), async (port) => {
    a.here.write('out.jsonl', '{"mine":1}\n');
    expect([(await dump(port)).code, a.here.read('out.jsonl')]).toEqual([2, '{"mine":1}\n']);
  }));

test('a dump replaces an earlier one, unless that was edited', () =>
  withServer(new InMemoryStore(), async (port) => {
    expect([(await dump(port)).code, (await dump(port)).code]).toEqual([0, 0]);
    const edited = a.here.read('out.jsonl').replace('\n', '\n{"key":"mine","value":"1"}\n');
    a.here.write('out.jsonl', edited);
    expect([(await dump(port)).code, a.here.read('out.jsonl')]).toEqual([2, edited]);
  }));

test('a restore that the cluster cannot complete says so', async () => {
  a.here.write('in.json', '{"a":"1","failed":"2"}');
  await withServer(new FailingStore(), async (port) => {
    const { code, stderr } = await restore(port);
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/UNAVAILABLE.* owners .*--port \d+\nThe restore stopped/),
    ]);
  });
});

test.each([
  ['restore in.json --port 1', 'in.json:2002: expected "," or "}"; the file is truncated'],
  ['restore none.json --port 1', 'none.json: cannot be read'],
  ['restore . --port 1', 'must be a regular file'],
  ['restore --port 1', 'no file given'],
  ['dump --out f', 'requires either --port'],
  ['dump --out f --port 1 --data-dir d', 'requires either --port'],
])('%s is rejected before it connects', async (words, problem) => {
  forbidConnections();
  a.here.write('in.json', `{\n${'"a":"1",\n'.repeat(2000)}"b":"2"`);
  const { code, stderr } = await runCli(a.here, ...words.split(' '));
  expect([code, stderr]).toEqual([2, expect.stringContaining(problem)]);
});

test('a dump with siblings is rejected before any write if the cluster cannot store them', async () => {
  const nodes = new RealNodes();
  try {
    await nodes.start(1);
    const port = nodes.ports[0]!;
    await call(port, 'SET', 'cart', 'current');
    writeDump([
      { key: 'plain', value: 'v' },
      { key: 'cart', value: 'newer', siblings: [{ value: 'older' }] },
    ]);
    const { code, stderr } = await restore(port);
    expect(await call(port, 'GET', 'cart')).toBe('current');
    expect(await call(port, 'EXISTS', 'plain')).toBe(0);
    expect([code, stderr]).toEqual([
      2,
      expect.stringContaining('in.json: the dump contains siblings'),
    ]);
  } finally {
    await nodes.end();
  }
});
