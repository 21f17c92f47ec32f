import { CACHE_DEFAULTS } from '../../../src/node/client/cache/cache-options';
import { readSettings } from '../../../src/server/config/settings';
import { ProxyServer } from '../../../src/server/proxy/proxy-server';
import { freePort } from '../../support/free-port';
import { until } from '../../support/node-client';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

test.each([
  ['hybrid', false],
  ['vector', true],
])('a caching proxy that starts before a cluster with a %s clock', async (clock, isRejected) => {
  const nodes = new RealNodes();
  const nodePort = await freePort();
  const onCacheRejected = jest.fn();
  const proxy = await ProxyServer.start({
    host: LOOPBACK,
    port: await freePort(),
    seeds: () => [`${LOOPBACK}:${nodePort}`],
    cache: { ...CACHE_DEFAULTS, policy: 'invalidate' },
    version: '',
    onNodeStatus: () => undefined,
    onCacheRejected,
  });
  try {
    const config = Buffer.from(`cluster: { replication: { clock: ${clock} } }`);
    await nodes.start(1, { port: nodePort, settings: readSettings('c', config) });
    await until(() => proxy.healthProblem() === undefined || onCacheRejected.mock.calls.length > 0);
    expect(onCacheRejected).toHaveBeenCalledTimes(Number(isRejected));
    expect(proxy.healthProblem() !== undefined).toBe(isRejected);
    expect(proxy.metricsSnapshot().cache).toMatchObject({ misses: 0 });
  } finally {
    await proxy.close();
    await nodes.end();
  }
});
