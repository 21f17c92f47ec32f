/** A RESP server that forwards commands to a cluster, with retries and failover. */

import { SocketHost, type SocketHostOptions } from '../client/socket-host';
import { InstrumentedStore } from '../metrics/instrumented-store';
import type { ProxySnapshot } from '../metrics/metrics';
import { maxClientConnections } from '../net/connection-limit';
import { NodeListener } from '../net/listener';
import type { Certificates, CertificateStatus, Contact } from '../net/tls';
import { RespServer } from '../resp/resp-server';
import { CacheProbe } from './cache-probe';
import { ProxyStore } from './proxy-store';
import { CALL_TIMEOUT_TICKS } from '../../node/client/cluster-client';
import type { RedisSettings } from '../../node/cluster/redis-settings';

/** The proxy requires `password` from its clients, and sends the same password to the nodes. */
export interface ProxyOptions extends SocketHostOptions, Contact {
  /** The proxy's own TLS credentials. If they are set, its clients must use TLS. */
  readonly certificates?: Certificates | undefined;
  readonly tlsFiles?: CertificateStatus | undefined;
  readonly version: string;
  readonly redis?: RedisSettings;
  /** Called if the proxy has a cache that the cluster rejects. The proxy then stays unhealthy. */
  readonly onCacheRejected?: () => void;
}

export class ProxyServer {
  private readonly host: SocketHost;
  private readonly probe: CacheProbe | undefined;
  private readonly store: InstrumentedStore;
  private readonly resp: RespServer;
  private readonly listener: NodeListener;
  private isStopping = false;

  private constructor(private readonly options: ProxyOptions) {
    const { password, certificates, version, port } = options;
    const connectionsMax = maxClientConnections();
    const info = () => ({ Server: { ringsim_version: version, tcp_port: port } });
    this.host = new SocketHost(options);
    this.probe = options.cache && new CacheProbe(options, () => options.onCacheRejected?.());
    this.store = new InstrumentedStore(new ProxyStore(this.host), info);
    // The client limits its calls for each replica. A shared limit would let one dead shard fill it.
    const admission = { timeoutTicks: CALL_TIMEOUT_TICKS, bytesMax: Infinity };
    this.resp = new RespServer(this.store, {
      ...options.redis,
      password,
      connectionsMax,
      admission,
    });
    this.listener = new NodeListener({
      certificates,
      hasPassword: password !== undefined,
      pendingMax: connectionsMax,
      onPeer: (socket) => socket.destroy(),
      onClient: (socket, onAccepted) => {
        onAccepted();
        this.resp.accept(socket);
      },
    });
  }

  /**
   * Starts listening. It does not wait for the cluster, which may start later.
   * @throws InputError if the address is unavailable
   */
  static async start(options: ProxyOptions): Promise<ProxyServer> {
    const server = new ProxyServer(options);
    try {
      await server.listener.open(options);
      return server;
    } catch (error) {
      server.probe?.close();
      server.host.close();
      throw error;
    }
  }

  healthProblem(): string | undefined {
    if (this.isStopping) return 'stopping';
    if (this.host.client.owners().length === 0) return 'no node has responded yet';
    if (this.probe?.hasPassed === false) return 'no node has accepted the cache yet';
    return this.options.tlsFiles?.healthProblem();
  }

  metricsSnapshot(): ProxySnapshot {
    return {
      outcomes: this.store.outcomes,
      rejections: this.resp.admission.rejections,
      cache: this.host.client.cache?.stats(),
      tlsFiles: this.options.tlsFiles,
    };
  }

  /** Stops accepting commands, and resolves once those in flight have been answered. */
  async close(): Promise<void> {
    this.isStopping = true;
    this.probe?.close();
    await Promise.all([this.listener.close(), this.resp.close()]);
    this.host.close();
  }
}
