/** `proxy`: gives Redis clients one address for a whole cluster. */

import type { Argv } from 'yargs';
import { InputError } from '../../../common/input-error';
import { mapDefined } from '../../../common/omit-undefined';
import { seedsOf } from '../../../node/cluster/seeds';
import { isolatedLookup } from '../../../server/process/isolated-lookup';
import type { ProxyServer } from '../../../server/proxy/proxy-server';
import { readProxyCredentials } from '../../flags/credentials';
import { parseMetricsAddress, parsePort } from '../../flags/host-port';
import { parseJoinList } from '../../flags/join-list';
import { VERSION } from '../../../common/bundle';
import { onStopSignal } from '../../../os/stop-signals';
import { command, requireNoPositionals } from '../../flags/command';
import { redisCliCommand, ServeLog } from '../serve/serve-log';
import { cacheFlags, parseCacheFlags } from './cache-flags';
import { NodeWatcher } from './node-watcher';
import type { Server } from 'node:http';
import type { Contact } from '../../../host/base/contact';
import { switchFlag, textFlag } from '../../flags/flag-types';

const NO_CACHE =
  'the cluster uses replication.clock: vector, and a cache cannot hold siblings; remove --cache';

export const proxy = command({
  name: 'proxy',
  words: '',
  describe: 'Serve Redis clients at one address that survives node failures',
  flags: proxyFlags,
  run: async ({ join, _: rest, ...flags }) => {
    requireNoPositionals(rest, 'proxy');
    const { host } = flags;
    const port = parsePort('--port', flags.port);
    const cache = parseCacheFlags(flags);
    const metricsAddress = mapDefined(flags.metricsAddr, parseMetricsAddress);
    const targets = parseJoinList(join);
    // Names are left unresolved, because each connection looks up its name and tries every address.
    const seeds = targets.flatMap((target) => seedsOf(target, []));
    const access = readProxyCredentials(flags, targets);
    const tls = flags.tlsCa === undefined ? undefined : access.tlsFiles.pems;
    const log = new ServeLog('proxy', 'text');
    access.tlsFiles.watch(log.write.bind(log));
    const { ProxyServer } = await import('../../../server/proxy/proxy-server.js');
    const nodes = new NodeWatcher(seeds, log, redisCliCommand(port, access));
    const { promise: stopped, resolve: stop } = Promise.withResolvers<InputError | undefined>();
    onStopSignal(['SIGINT', 'SIGTERM'], () => {
      stop(undefined);
    });
    const server = await ProxyServer.start({
      host,
      port,
      ...access,
      tls,
      lookup: isolatedLookup(),
      cache,
      redis: { scripting: !flags.noScripting, multiKeyTransactions: flags.multiKeyTransactions },
      seeds: () => nodes.seeds,
      version: VERSION,
      onCacheRejected: () => {
        stop(new InputError('--cache', NO_CACHE));
      },
      onNodeStatus: (node, problem) => {
        nodes.onStatus(node, problem);
      },
    });
    let metrics: Server | undefined;
    try {
      metrics = metricsAddress && (await startMetricsServer(metricsAddress, server));
      log.write('starting', `proxy listening on ${host}:${port}, joining ${join.join(' ')}`);
      const error = await stopped;
      if (error !== undefined) throw error;
    } finally {
      await server.close();
      metrics?.close().closeAllConnections();
    }
    log.write('stopped', 'proxy stopped');
    return 0;
  },
});

async function startMetricsServer(address: Contact, proxy: ProxyServer) {
  const { startHttpServer } = await import('../../../server/metrics/http-server.js');
  const { renderProxyMetrics } = await import('../../../server/metrics/metrics.js');
  return startHttpServer(address, {
    healthProblem: () => proxy.healthProblem(),
    metrics: () => renderProxyMetrics(proxy.metricsSnapshot()),
  });
}

function proxyFlags(flags: Argv) {
  const common = flags.options({
    join: textFlag(
      'Comma-separated host:port addresses or host:first-last port ranges of nodes; the proxy learns the others from them',
      { array: true, demandOption: true },
    ),
    port: textFlag('TCP port for Redis clients', { default: '7000' }),
    host: textFlag('Address to listen on; a non-loopback address requires a password and TLS', {
      default: 'localhost',
    }),
    'password-file': textFlag(
      "File containing the cluster's client password, which the proxy also requires from its clients; by default, the password is read from RINGSIM_PASSWORD",
    ),
    'tls-ca': textFlag(
      'PEM file containing the CA certificate used to verify the nodes; enables TLS to the nodes',
    ),
    'tls-cert': textFlag(
      "PEM file containing the proxy's certificate; makes TLS mandatory for its clients",
    ),
    'tls-key': textFlag('PEM file containing the private key for --tls-cert'),
    'allow-plaintext': switchFlag('Allow a non-loopback --host or --join without TLS'),
    'no-scripting': switchFlag('Reject EVAL, EVALSHA and SCRIPT'),
    'multi-key-transactions': switchFlag(
      'Allow MSET and transactions on several keys, which are atomic only for each key',
    ),
    'metrics-addr': textFlag(
      'HTTP address for /healthz and /metrics, as host:port or a port on localhost; disabled by default',
    ),
  });
  return cacheFlags(common)
    .example('$0 proxy --join localhost:7001,localhost:7002', 'Serve a local cluster on port 7000')
    .example('redis-cli -p 7000 set greeting hello', 'Write a key through the proxy');
}
