/** The client library and the proxy under load, while real node processes are killed or added. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as poll } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { connect } from '../../../src/api/client';
import { RespClient } from '../../../src/server/client/resp-client';
import { APPLICATION, tempDirectoryPerTest } from '../../support/cli-program';
import { stopClusters, startCluster } from '../../support/cluster-command';
import { freePorts } from '../../support/free-port';
import { until } from '../../support/node-client';
import { sweep } from '../../support/trials';

interface Store {
  get(key: string): Promise<string | undefined>;
  put(key: string, value: string): Promise<unknown>;
  delete(key: string): Promise<boolean>;
}

const nodes: ChildProcess[] = [];
const cleanUps: (() => void)[] = [];

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0)) cleanUp();
  const running = nodes.splice(0).filter((node) => node.kill('SIGKILL'));
  await Promise.all(running.map((node) => once(node, 'exit')));
  await stopClusters();
});
// Hooks run in this order, so the nodes stop before their directory is removed.
const a = tempDirectoryPerTest();

/** Starts a node outside the `cluster` command, and waits until it serves clients. */
async function serve(number: number, port: number, ...flags: string[]): Promise<void> {
  const args = ['serve', `--node-id=node${number}`, `--port=${port}`, `--data-dir=data/${number}`];
  const node = spawn(process.execPath, [APPLICATION, ...args, ...flags], { cwd: a.here.path });
  nodes.push(node);
  let output = '';
  node.stdout.on('data', (chunk) => (output += String(chunk)));
  await until(() => output.includes('is ready for clients'));
}

async function info(port: number, pattern: RegExp): Promise<string> {
  const client = await RespClient.connect({ host: 'localhost', port });
  const { bytes } = await client.send('INFO');
  client.close();
  return pattern.exec(String(bytes))![1]!;
}

/** Connects through the library and through the proxy. The Redis client never reconnects. */
async function storesOf(proxyPort: number): Promise<[Store, Store]> {
  const library = await connect(`localhost:${proxyPort + 1}`);
  const redis = new Redis(proxyPort, 'localhost', { retryStrategy: () => null });
  cleanUps.push(() => {
    library.close();
    redis.disconnect();
  });
  const proxy: Store = {
    get: async (key) => (await redis.get(key)) ?? undefined,
    put: (key, value) => redis.set(key, value),
    delete: async (key) => (await redis.del(key)) === 1,
  };
  return [library, proxy];
}

/**
 * A write may end as unknown if its only replica is replaced meanwhile ("Availability" in
 * docs/reference/limits.md). That happens to a key only once, so the second attempt must succeed.
 */
function repeatingUnknownWrites(store: Store): Store {
  const orRepeat = <T>(write: Promise<T>, repeat: () => Promise<T>) =>
    write.catch((error: unknown) => {
      if (/: stale$|delayed for too long/.test(String(error))) return repeat();
      throw error;
    });
  return {
    get: (key) => store.get(key),
    put: (key, value) => orRepeat(store.put(key, value), () => store.put(key, value)),
    delete: (key) => orRepeat(store.delete(key), () => store.delete(key).then(() => true)),
  };
}

/** Callers that each verify a key of their own, and all overwrite one shared key. */
class Load {
  private rounds = 0;
  private isStopping = false;
  private readonly problems: unknown[] = [];
  private readonly callers: Promise<void>[];

  constructor(stores: readonly Store[]) {
    this.callers = Array.from({ length: 16 }, (_, i) =>
      this.call(stores[i % stores.length]!, `own${i}`).catch((error: unknown) => {
        this.problems.push(error);
      }),
    );
    cleanUps.push(() => (this.isStopping = true));
  }

  /** Waits until the callers have made further progress. */
  async proceed(): Promise<void> {
    const target = this.rounds + 32;
    await until(() => this.rounds >= target || this.problems.length > 0);
    expect(this.problems).toEqual([]);
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await Promise.all(this.callers);
    expect(this.problems).toEqual([]);
  }

  private async call(store: Store, key: string): Promise<void> {
    while (!this.isStopping) {
      const value = String(this.rounds++);
      await Promise.all([store.put(key, value), store.put('shared', value)]);
      const results = [await store.get(key), await store.delete(key), await store.get(key)];
      expect(results).toEqual([value, true, undefined]);
    }
  }
}

test('killing each node in turn causes no errors through the library or the proxy', async () => {
  const proxyPort = await freePorts(4);
  const { program, lines, printed } = startCluster(a.here, 3, proxyPort + 1, '--proxy');
  await printed(new RegExp(`^To connect: .* redis-cli -p ${proxyPort}$`));
  const load = new Load(await storesOf(proxyPort));
  for (const number of sweep([1], [2, 3])) {
    if (number > 1) await serve(number - 1, proxyPort + number - 1);
    await load.proceed();
    process.kill(Number(await info(proxyPort + number, /process_id:(\d+)/)), 'SIGKILL');
    await printed(new RegExp(`^node${number} exited`));
    await load.proceed();
  }
  await load.stop();
  expect(lines.join('\n')).toMatch(
    new RegExp(`^proxy: .* localhost:${proxyPort + 1}: connection`, 'm'),
  );
  program.kill('SIGINT');
  expect(await once(program, 'close')).toEqual([0, null]);
  expect(lines.at(-1)).toMatch(/^All nodes stopped\. .* --proxy$/);
});

test('an unreplicated cluster moves a share of its keys to a joining node under load', async () => {
  const proxyPort = await freePorts(4);
  const ports = [1, 2, 3].map((number) => proxyPort + number);
  a.here.write('sharded.yaml', 'cluster: { replication: { n: 1, r: 1, w: 1 } }\n');
  const { printed } = startCluster(a.here, 2, ports[0]!, '--proxy', '--config=sharded.yaml');
  await printed(/^To connect: /);
  const stores = await storesOf(proxyPort);
  const keys = Array.from({ length: 600 }, (_, i) => `key${i}`);
  await Promise.all(keys.map((key) => stores[1].put(key, key)));
  const load = new Load(stores.map(repeatingUnknownWrites));
  await serve(3, ports[2]!, `--join=localhost:${ports[0]}`, '--config=sharded.yaml');
  while (!(await info(proxyPort, /owner_addresses:(.*)/)).includes(`:${ports[2]}`))
    await load.proceed();
  await load.stop();
  await stores[0].delete('shared');
  const countKeys = () =>
    Promise.all(ports.map(async (port) => Number(await info(port, /db0:keys=(\d+)/))));
  // The former owners drop their copies after the ring has changed.
  while ((await countKeys()).reduce((sum, count) => sum + count) > keys.length) await poll(50);
  expect(Math.min(...(await countKeys()))).toBeGreaterThan(keys.length / 5);
  for (const store of stores)
    expect(await Promise.all(keys.map((key) => store.get(key)))).toEqual(keys);
});
