import { CALL_TIMEOUT_TICKS } from '../../node/client/cluster-client';
import type { TlsOptions } from '../../server/client/client-socket';
import { SocketHost } from '../../server/client/socket-host';
import { checkCache, checkTimeout, parseAddresses } from './arguments';
import { ClientError } from './client-error';
import { NodeProblems } from './node-problems';
import { CALL_OPTIONS, checkOptions } from './options';
import { PromiseClient } from './promise-client';
import type { Client, ConnectOptions } from './types';

/**
 * Connects to a cluster. Resolves once any of the given nodes has described the ring, and rejects
 * with a {@link ClientError} if none does.
 *
 * ```ts
 * const client = await connect('localhost:7001');
 * await client.put('greeting', 'hello');
 * console.log(await client.get('greeting'));
 * client.close();
 * ```
 *
 * @param addresses `host:port` addresses of one or more nodes, as an array or separated by commas
 */
export async function connect(
  addresses: string | readonly string[],
  options: ConnectOptions = {},
): Promise<Client> {
  checkOptions('connect', options, [...CALL_OPTIONS, 'password', 'tls', 'cache']);
  const { password, tls, cache, signal, timeoutMs = CALL_TIMEOUT_TICKS } = options;
  const seeds = parseAddresses(addresses);
  checkTimeout(timeoutMs);
  const cacheOptions = checkCache(cache);
  if (signal?.aborted === true) throw aborted();
  const problems = new NodeProblems();
  const { promise: settled, resolve: settle } = Promise.withResolvers<ClientError | undefined>();
  const host = new SocketHost({
    password,
    tls: tlsOptionsOf(tls),
    cache: cacheOptions,
    seeds: () => seeds,
    onNodeStatus: (node, problem) => {
      problems.set(node, problem);
      if (problem === undefined) settle(undefined);
      else if (problems.includesAll(seeds)) settle(problems.connectError());
    },
  });
  const timer = setTimeout(() => {
    for (const seed of seeds) {
      if (!problems.includesAll([seed])) problems.set(seed, `no reply within ${timeoutMs} ms`);
    }
    settle(problems.connectError());
  }, timeoutMs);
  const abort = () => {
    settle(aborted());
  };
  signal?.addEventListener('abort', abort);
  const error = await settled;
  clearTimeout(timer);
  signal?.removeEventListener('abort', abort);
  if (error === undefined) return new PromiseClient(host, problems, timeoutMs);
  host.close();
  throw error;
}

function tlsOptionsOf(tls: ConnectOptions['tls']): TlsOptions | undefined {
  if (tls === undefined || tls === false) return undefined;
  if (tls === true) return {};
  checkOptions('tls', tls, ['ca']);
  return { ca: Buffer.from(tls.ca) };
}

function aborted(): ClientError {
  return new ClientError('ABORTED', 'connect was aborted');
}
