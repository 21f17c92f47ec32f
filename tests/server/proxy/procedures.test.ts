/** What a proxy must not bypass: a node's settings, and WATCH. */

import { Redis } from 'ioredis';
import { CACHE_DEFAULTS } from '../../../src/node/client/cache/cache-options';
import { readSettings } from '../../../src/server/config/settings';
import { ProxyServer } from '../../../src/server/proxy/proxy-server';
import { freePort } from '../../support/free-port';
import { call } from '../../support/node-client';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

const CONFIG = 'cluster: { redis: { scripting: false, multiKeyTransactions: true } }';
const nodes = new RealNodes();
let proxy: ProxyServer;
let redis: Redis;

beforeAll(async () => {
  await nodes.start(1, { settings: readSettings('config', Buffer.from(CONFIG)) });
  const port = await freePort();
  proxy = await ProxyServer.start({
    host: LOOPBACK,
    port,
    seeds: () => [`${LOOPBACK}:${nodes.ports[0]}`],
    cache: { ...CACHE_DEFAULTS, policy: 'ttl', ttlTicks: 3_600_000 },
    version: '',
    onNodeStatus: () => undefined,
  });
  redis = new Redis(port, LOOPBACK);
});

afterAll(async () => {
  redis.disconnect();
  await proxy.close();
  await nodes.end();
});

test('a node without scripting rejects scripts, also from a proxy that allows them', async () => {
  await expect(call(nodes.ports[0]!, 'SCRIPT', 'FLUSH')).rejects.toThrow('scripting is disabled');
  await expect(redis.eval('return 1', 1, 'a')).rejects.toThrow('scripting is disabled');
});

test("MSET and transactions on several keys need the proxy's own setting", async () => {
  expect(await call(nodes.ports[0]!, 'MSET', 'x', '1', 'y', '2')).toBe('OK');
  await expect(redis.mset('x', 1, 'y', 2)).rejects.toThrow('--multi-key-transactions');
  await expect(redis.multi().del('a', 'b').exec()).rejects.toThrow('--multi-key-transactions');
});

test('a read after WATCH does not come from the cache', async () => {
  await redis.set('a', 'old');
  await redis.get('a');
  await call(nodes.ports[0]!, 'SET', 'a', 'new');
  expect(await redis.get('a')).toBe('old');
  await redis.watch('a');
  expect(await redis.get('a')).toBe('new');
  await call(nodes.ports[0]!, 'SET', 'a', 'new');
  expect(await redis.multi().del('a').exec()).toBeNull();
});
