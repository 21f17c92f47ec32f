import { connectResp } from '../../../src/server/client/load-connection';
import { generateLoad, type LoadOptions } from '../../../src/server/client/load-generator';
import { ConnectionError, RespClient } from '../../../src/server/client/resp-client';
import { RespServer } from '../../../src/server/resp/resp-server';
import { freePort } from '../../support/free-port';
import { call } from '../../support/node-client';
import { InMemoryStore } from '../../support/in-memory-store';
import { withServer } from '../../support/resp-servers';
import type { Command, Done } from '../../../src/hash-table/requests/command';

const host = '127.0.0.1';
const OPTIONS: Omit<LoadOptions, 'servers'> = {
  connect: connectResp,
  clients: 3,
  operations: 1000,
  readRatio: 0.25,
  deleteRatio: 0,
  keys: 50,
  valueBytes: 7,
  seed: '1',
  signal: new AbortController().signal,
  onProgress: () => undefined,
};

const numberOf = (key: string) => key.split(':').at(-1);

/** Records each request and calls a hook with the request count. */
class RecordingStore extends InMemoryStore {
  readonly requests: string[] = [];

  constructor(private readonly onRequest: (count: number) => void = () => undefined) {
    super();
  }

  override read(key: string, done: Done): void {
    this.onRequest(this.requests.push(`read ${numberOf(key)}`));
    super.read(key, done);
  }

  override write(command: Command, done: Done): void {
    const { operation, key, change } = command;
    if (operation === 'put')
      this.onRequest(this.requests.push(`put ${numberOf(key)} ${change.operand.length}`));
    super.write(command, done);
  }
}

test('every operation is sent and counted once, and the seed determines the workload', async () => {
  const runs: string[][] = [];
  for (const seed of ['1', '1', '2']) {
    const store = new RecordingStore();
    await withServer(store, async (port) => {
      let progress = 0;
      const onProgress: LoadOptions['onProgress'] = (phase, done) => {
        if (phase === 'measure') progress = done;
      };
      const result = await generateLoad({
        ...OPTIONS,
        servers: [{ host, port }],
        seed,
        onProgress,
      });
      const reads = store.requests.filter((each) => each.startsWith('read'));
      expect(result).toMatchObject({
        reads: { count: reads.length },
        writes: { count: 1000 - reads.length },
        all: { count: 1000 },
        failures: new Map(),
        skipped: 0,
      });
      expect(result.all.p50).toBeLessThanOrEqual(result.all.p99);
      expect(Math.abs(reads.length - 250)).toBeLessThan(60);
      expect(progress).toBe(1000);
    });
    runs.push(store.requests.sort());
  }
  expect(runs[1]).toEqual(runs[0]);
  expect(runs[2]).not.toEqual(runs[0]);
  const keys = new Set(runs[0]!.map((each) => each.split(' ')[1]));
  expect(keys.size).toBe(50);
  expect(runs[0]).toContain('put 7 7');
});

test('a key exists until it is deleted, and later deletes are counted', async () => {
  await withServer(new InMemoryStore(), async (port) => {
    const options = { ...OPTIONS, servers: [{ host, port }] };
    const read = await generateLoad({ ...options, readRatio: 1 });
    expect(read).toMatchObject({ reads: { count: 1000 }, missing: { read: 0 } });
    const deleted = await generateLoad({ ...options, readRatio: 0, deleteRatio: 1 });
    expect(deleted).toMatchObject({ deletes: { count: 1000 }, missing: { delete: 950 } });
  });
});

test('an interrupted load removes its keys', async () => {
  const controller = new AbortController();
  const store = new RecordingStore((count) => {
    if (count === 100) controller.abort();
  });
  await withServer(store, async (port) => {
    const { signal } = controller;
    const result = await generateLoad({ ...OPTIONS, servers: [{ host, port }], signal });
    expect(result.skipped).toBeGreaterThan(900);
    expect([result.leftovers.count, await call(port, 'DBSIZE')]).toEqual([0, 0]);
  });
});

/** Starts a server that shuts down after the given number of operations. */
async function serverThatCloses(operations: number): Promise<{ host: string; port: number }> {
  const store = new RecordingStore((count) => {
    if (count === operations) void server.close();
  });
  const server = new RespServer(store);
  return { host, port: (await server.listen(0, host)).port };
}

function sum(counts: Iterable<number>): number {
  return [...counts].reduce((total, count) => total + count, 0);
}

test('clients fail over to the next server', async () => {
  const store = new RecordingStore();
  await withServer(store, async (port) => {
    const servers = [await serverThatCloses(100), { host, port }];
    const { all, failures, skipped } = await generateLoad({ ...OPTIONS, servers });
    expect(skipped).toBe(0);
    expect(all.count + sum(failures.values())).toBe(1000);
    expect(store.requests.length).toBeGreaterThan(850);
  });
});

test('when no server is left, the remaining operations are reported as skipped', async () => {
  const servers = [await serverThatCloses(100)];
  const { all, failures, skipped, leftovers } = await generateLoad({ ...OPTIONS, servers });
  expect(skipped).toBeGreaterThan(850);
  expect(all.count + sum(failures.values()) + skipped).toBe(1000);
  expect(leftovers.count).toBe(50);
});

test('fails if a server is unreachable at the start', async () => {
  await withServer(new InMemoryStore(), async (port) => {
    const servers = [
      { host, port },
      { host, port: await freePort() },
    ];
    await expect(generateLoad({ ...OPTIONS, servers })).rejects.toThrow(ConnectionError);
    // Connections to the other servers must be closed, or the process would never exit.
    const client = await RespClient.connect({ host, port });
    while (!String((await client.send('INFO', 'clients')).bytes).includes('connected_clients:1\r'));
    client.close();
  });
});
