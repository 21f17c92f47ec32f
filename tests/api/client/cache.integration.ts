/** The read cache of the client library and of the proxy, against real node processes. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { Redis } from 'ioredis';
import { type Client, type ClientCacheOptions, connect } from '../../../src/api/client';
import { APPLICATION, tempDirectoryPerTest } from '../../support/cli-program';
import { stopClusters, startCluster } from '../../support/cluster-command';
import { freePorts } from '../../support/free-port';
import { until } from '../../support/node-client';

const HOUR_MS = 3_600_000;
const cleanUps: (() => void)[] = [];

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0)) cleanUp();
  await stopClusters();
});
// Hooks run in this order, so the nodes stop before their directory is removed.
const a = tempDirectoryPerTest();

async function clientOf(port: number, cache?: ClientCacheOptions): Promise<Client> {
  const client = await connect(`localhost:${port}`, { cache });
  cleanUps.push(client.close.bind(client));
  return client;
}

function redisOf(port: number): Redis {
  const redis = new Redis(port, 'localhost', { retryStrategy: () => null, disconnectTimeout: 0 });
  cleanUps.push(redis.disconnect.bind(redis));
  return redis;
}

async function startProxy(...flags: string[]): Promise<ChildProcess> {
  const proxy = spawn(process.execPath, [APPLICATION, 'proxy', ...flags]);
  cleanUps.push(() => proxy.kill('SIGKILL'));
  let output = '';
  proxy.stdout.on('data', (chunk) => (output += String(chunk)));
  await until(() => output.includes('is ready for clients'));
  return proxy;
}

/** Reads a key until the client has a hit, and returns the cached value. */
async function cached(client: Client, key: string): Promise<string | undefined> {
  for (const { hits } = client.cacheStats()!; ;) {
    const value = await client.get(key);
    if (client.cacheStats()!.hits > hits) return value;
  }
}

async function untilRead(read: () => Promise<unknown>, value: unknown): Promise<void> {
  while ((await read()) !== value);
}

test('each policy keeps its guarantee through writes, expiry and the death of a node', async () => {
  const port = await freePorts(5);
  const proxyPort = port + 3;
  const metricsPort = port + 4;
  const { program, printed } = startCluster(a.here, 3, port);
  await printed(/^To connect: /);
  const writer = await clientOf(port);
  const ttl = await clientOf(port, { policy: 'ttl', ttlMs: HOUR_MS, prefetch: 'sequential' });
  const invalidate = await clientOf(port, { policy: 'invalidate', ttlMs: HOUR_MS });
  const validate = await clientOf(port, { policy: 'validate' });
  const clients = [ttl, invalidate, validate];
  const proxy = await startProxy(
    ...[`--join=localhost:${port}`, `--port=${proxyPort}`, `--metrics-addr=${metricsPort}`],
    ...['--cache=invalidate', '--cache-ttl=60min'],
  );
  const redis = redisOf(proxyPort);

  await writer.put('key', 'old');
  for (const client of clients) expect(await cached(client, 'key')).toBe('old');
  while (!(await redis.info()).includes('cache_hits:1')) expect(await redis.get('key')).toBe('old');
  await writer.put('key', 'new');
  expect([await ttl.get('key'), await validate.get('key')]).toEqual(['old', 'new']);
  await untilRead(() => invalidate.get('key'), 'new');
  await untilRead(() => redis.get('key'), 'new');
  expect(invalidate.cacheStats()!.invalidations).toBeGreaterThan(0);
  const metrics = await (await fetch(`http://localhost:${metricsPort}/metrics`)).text();
  expect(metrics).toMatch(/^ringsim_cache_invalidations_total [1-9]/m);

  for (const [i, client] of clients.entries()) {
    await client.put('key', `own ${i}`);
    expect(await cached(client, 'key')).toBe(`own ${i}`);
  }

  await writer.put('page2', 'prefetched');
  await ttl.get('page1');
  await until(() => ttl.cacheStats()!.entries === 6);
  expect(await ttl.get('page2')).toBe('prefetched');
  expect(ttl.cacheStats()).toMatchObject({ prefetches: 4, wastedPrefetches: 3 });

  await writer.put('brief', 'value', { ttlMs: 2_000 });
  for (const client of clients) await cached(client, 'brief');
  await untilRead(() => writer.get('brief'), undefined);
  for (const client of clients) expect(await client.get('brief')).toBeUndefined();

  await cached(invalidate, 'key');
  const infos = await Promise.all([0, 1, 2].map((i) => redisOf(port + i).info()));
  const info = infos.find((each) => /tracking_clients:[1-9]/.test(each))!;
  process.kill(Number(/process_id:(\d+)/.exec(info)![1]), 'SIGKILL');
  await writer.put('key', 'last');
  await untilRead(() => invalidate.get('key'), 'last');
  await untilRead(() => redis.get('key'), 'last');

  // Polls that are being held must not keep the proxy or the nodes from stopping.
  for (const each of [proxy, program]) {
    each.kill('SIGINT');
    expect(await once(each, 'close')).toEqual([0, null]);
  }
});
