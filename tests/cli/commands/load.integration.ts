import { runCli } from '../../support/run-cli';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { forbidConnections } from '../support/forbid-connections';
import { freePort } from '../../support/free-port';
import { InMemoryStore } from '../../support/in-memory-store';
import { call } from '../../support/node-client';
import { withServer } from '../../support/resp-servers';
import { FailingStore } from '../../support/stub-stores';

const a = tempDirectoryPerTest();

afterEach(() => jest.restoreAllMocks());

/** A store in which reads of one key fail. */
class PartlyFailing extends FailingStore {
  override read(key: string, done: Parameters<InMemoryStore['read']>[1]): void {
    super.read(key.endsWith(':1') ? 'failed' : key, done);
  }
}

test('reports counts and throughput for reads, writes and deletes', async () => {
  await withServer(new InMemoryStore(), async (port) => {
    const flags = ['--port', String(port), '--host', '127.0.0.1', '--ops', '500', '--keys', '10'];
    const { code, stderr, lines, lastLine } = await runCli(
      a.here,
      'load',
      ...flags,
      '--delete-ratio',
      '0.1',
    );
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(lines[0]).toBe('8 clients, 500 operations on 10 keys, 100-byte values');
    const counts = lines.slice(2, 6).map((line) => line.split(/ +/).slice(0, 2));
    const [reads, writes] = counts.map(([, count]) => Number(count));
    expect(counts).toEqual([
      ['reads', String(reads)],
      ['writes', String(writes)],
      ['deletes', String(500 - reads! - writes!)],
      ['all', '500'],
    ]);
    expect(Math.abs(reads! - 250)).toBeLessThan(40);
    expect(Math.abs(writes! - 200)).toBeLessThan(40);
    expect(lastLine).toMatch(
      /^All operations succeeded\. Throughput: [0-9]+ ops\/s over [0-9.]+ s\.$/,
    );
  });
});

test('leaves the keys of the cluster as they were', async () => {
  await withServer(new InMemoryStore(), async (port) => {
    await call(port, 'SET', 'load:0', 'mine');
    const flags = ['--port', String(port), '--host', '127.0.0.1', '--ops', '300', '--keys', '100'];
    expect((await runCli(a.here, 'load', ...flags)).code).toBe(0);
    expect([await call(port, 'GET', 'load:0'), await call(port, 'DBSIZE')]).toEqual(['mine', 1]);
  });
});

test('failures are counted by their reason', async () => {
  await withServer(new PartlyFailing(), async (port) => {
    const flags = ['--port', String(port), '--host', '127.0.0.1', '--ops', '200', '--keys', '2'];
    const { code, lines } = await runCli(a.here, 'load', ...flags, '--read-ratio', '1');
    expect(code).toBe(1);
    const found = /^([0-9]+) failed: (.*)$/m.exec(lines.join('\n'))!;
    expect(Number(found[1])).toBeGreaterThan(50);
    expect(found[2]).toBe('UNAVAILABLE the value could not be read: no quorum');
    expect(lines.join('\n')).toMatch(/^writes +0 +0 +- +- +-$/m);
  });
});

test.each([
  [['--ops', '0'], '--ops: must be an integer from 1 to 1000000000, got "0"'],
  [['--read-ratio', '2'], '--read-ratio: must be a number from 0 to 1, got "2"'],
  [['--read-ratio', '.'], '--read-ratio: must be a number from 0 to 1, got "."'],
  [
    ['--delete-ratio', '0.6'],
    '--delete-ratio: the sum of --delete-ratio and --read-ratio (0.5) must not exceed 1',
  ],
  [['--clients', '1e2'], '--clients: must be an integer from 1 to 1000, got "1e2"'],
  [['--port', '7001', '--port', 'x'], '--port: must be an integer from 1 to 65535, got "x"'],
  [
    ['--value-size', '2000000'],
    '--value-size: must be an integer from 1 to 1048576, got "2000000"',
  ],
  [['100'], '100: load takes no positional arguments; see ./Application load --help'],
])('rejects %j', async (args, problem) => {
  forbidConnections();
  const { code, stdout, stderr } = await runCli(a.here, 'load', ...args);
  expect({ code, stdout, stderr }).toEqual({ code: 2, stdout: '', stderr: `${problem}\n` });
});

test('suggests starting a cluster if the connection is refused', async () => {
  const port = await freePort();
  const { code, stderr } = await runCli(a.here, 'load', '--port', String(port));
  expect(stderr).toMatch(
    /connection refused; to start a local cluster, run: .\/Application cluster\n$/,
  );
  expect(code).toBe(2);
});
