import { Redis } from 'ioredis';
import { KvSession } from '../../../src/cli/commands/kv/kv-session';
import { connect } from '../../../src/client';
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
  const commands = redis.pipeline().mset('a', '1', 'b', '2').set('a', '3', 'PXAT', expiresAt);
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
