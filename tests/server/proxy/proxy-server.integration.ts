import { Redis } from 'ioredis';
import { KvSession } from '../../../src/cli/commands/kv/kv-session';
import { connect } from '../../../src/api/client';
import { CACHE_DEFAULTS } from '../../../src/node/client/cache/cache-options';
import { ProxyServer } from '../../../src/server/proxy/proxy-server';
import { CA, NODE_TLS } from '../../support/certificates';
import { freePort } from '../../support/free-port';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

const password = 'sesame';
const tls = { ca: CA };
const nodes = new RealNodes();
let port: number;
let proxy: ProxyServer;
let redis: Redis;

beforeAll(async () => {
  await nodes.start(1, { password, certificates: NODE_TLS });
  port = await freePort();
  const seeds = () => [`${LOOPBACK}:${nodes.ports[0]}`];
  const access = { password, tls, certificates: NODE_TLS };
  proxy = await ProxyServer.start({
    host: LOOPBACK,
    port,
    ...access,
    seeds,
    version: '',
    onNodeStatus: () => undefined,
  });
  redis = new Redis(port, LOOPBACK, { password, tls });
});

afterAll(async () => {
  redis.disconnect();
  await proxy.close();
  await nodes.end();
});

test('serves Redis commands in pipeline order, with TLS on both sides', async () => {
  const expiresAt = Date.now() + 100_000;
  const commands = redis.pipeline().mset('b', '2').set('a', '3', 'PXAT', expiresAt);
  commands.mget('a', 'b', 'c').pexpiretime('a').ttl('b').del('b', 'c').scan(0).dbsize();
  const replies = (await commands.exec())!.map(([error, reply]) => error ?? reply);
  expect(replies).toEqual(['OK', 'OK', ['3', '2', null], expiresAt, -1, 1, ['0', ['a']], 1]);
});

test('requires the password, and sends library clients to a node', async () => {
  const address = `${LOOPBACK}:${port}`;
  await expect(connect(address, { tls })).rejects.toThrow('NOAUTH');
  await expect(connect(address, { tls, password })).rejects.toThrow('connect to a node');
});

test('the info command of kv lists the ring owners', async () => {
  const session = await KvSession.connect({ host: LOOPBACK, port }, { password, ca: CA });
  await session.execute('get a');
  const result = await session.execute('info');
  session.close();
  expect(result?.text).toBe(`  ── Ring Owners (1) ──\n    ${LOOPBACK}:${nodes.ports[0]}`);
});

test('scripts and WATCH drop their key from the cache', async () => {
  const cachedPort = await freePort();
  const cached = await ProxyServer.start({
    host: LOOPBACK,
    port: cachedPort,
    password,
    tls,
    seeds: () => [`${LOOPBACK}:${nodes.ports[0]}`],
    cache: { ...CACHE_DEFAULTS, policy: 'ttl', ttlTicks: 600_000 },
    version: '',
    onNodeStatus: () => undefined,
  });
  const client = new Redis(cachedPort, LOOPBACK, { password });
  try {
    expect(await client.get('n')).toBeNull();
    expect(await client.eval("return redis.call('INCR', KEYS[1])", 1, 'n')).toBe(1);
    expect(await client.get('n')).toBe('1');
    await redis.incr('n');
    expect(await client.get('n')).toBe('1');
    await client.watch('n');
    expect(await client.get('n')).toBe('2');
    await redis.set('n', '2');
    expect(await client.multi().incr('n').exec()).toBeNull();
    await client.watch('n');
    expect(await client.multi().incr('n').exec()).toEqual([[null, 3]]);
  } finally {
    client.disconnect();
    await cached.close();
  }
});
