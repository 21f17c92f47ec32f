/** A node's gRPC listener. It opens before the node is ready, so that health checks can say so. */

import { once } from 'node:events';
import { createServer, type Server as TcpServer } from 'node:net';
import { type ConnectionInjector, Server, ServerCredentials } from '@grpc/grpc-js';
import type { ServiceDefinition } from '@grpc/proto-loader';
import { HealthImplementation, protoPath as HEALTH_PROTO } from 'grpc-health-check';
import { VALUE_BYTES_MAX } from '../../hash-table/data/record';
import type { ClientServices } from '../client-services';
import type { GrpcOptions, ServeOptions } from '../config/serve-options';
import { maxClientConnections } from '../net/connection-limit';
import { listen, TCP_OPTIONS } from '../net/listener';
import { type Certificates, perRenewal } from '../net/tls';
import { Authenticator } from './authentication';
import { ClientLimits } from './client-limits';
import { kvStoreMethods } from './kv-store';
import { ignoreLongDeadlines } from './long-deadlines';
import { loadDefinitions } from './messages';
import { nodeInternalMethods } from './node-internal';
import { addReflection } from './reflection';
import { addService } from './service';
import { unqualified } from './unqualified-clients';
import { DRAIN_TICKS } from '../../node/cluster/drain';

const SERVICES = { 'ringsim.KVStore': kvStoreMethods, 'ringsim.NodeInternal': nodeInternalMethods };
/** Leaves room for a key and the other fields besides a value of the maximum size. */
const REQUEST_BYTES_MAX = VALUE_BYTES_MAX + 16_384;
const CALLS_PER_CONNECTION = 128;
/** The limit on gRPC connections, as a fraction of the limit on Redis clients. */
const CONNECTION_SHARE = 0.25;
const HEALTH_POLL_MS = 250;

export interface GrpcNode {
  /** Returns the node's services, or undefined while the node is starting. */
  services(): ClientServices | undefined;
  isHealthy(): boolean;
}

export class GrpcServer {
  private readonly limits: ClientLimits;
  private readonly health = new HealthImplementation();
  /** One for each renewal of the certificate. Earlier ones keep serving their connections. */
  private readonly injectors: ConnectionInjector[] = [];
  private readonly listener: TcpServer;
  private wasHealthy: boolean | undefined;
  private healthPoll: NodeJS.Timeout | undefined;

  constructor(
    private readonly options: GrpcOptions &
      Pick<ServeOptions, 'host' | 'password' | 'secret' | 'certificates'>,
    private readonly node: GrpcNode,
  ) {
    const { protoFile, password, secret, certificates } = options;
    this.limits = new ClientLimits(new Authenticator(password, secret));
    const server = new Server({
      interceptors: [this.limits.intercept],
      'grpc.max_receive_message_length': REQUEST_BYTES_MAX,
      'grpc.max_concurrent_streams': CALLS_PER_CONNECTION,
      'grpc.enable_channelz': 0,
    });
    const definitions = loadDefinitions([protoFile, HEALTH_PROTO]);
    for (const [name, methods] of Object.entries(SERVICES))
      addService(
        server,
        definitions[name] as ServiceDefinition,
        methods,
        () => node.services(),
        this.limits.quotaOf,
      );
    this.health.addToServer(server);
    addReflection(server, definitions);
    const injector = perRenewal(certificates, () => {
      const created = server.createConnectionInjector(credentialsOf(certificates));
      this.injectors.push(created);
      ignoreLongDeadlines(server);
      return created;
    });
    this.listener = createServer(TCP_OPTIONS, (socket) => {
      this.limits.add(socket);
      node.services()?.resp.traffic.add(socket);
      injector().injectConnection(socket);
    });
    this.listener.maxConnections = Math.ceil(maxClientConnections() * CONNECTION_SHARE);
  }

  /** @throws InputError if the port is unavailable */
  async open(): Promise<void> {
    this.updateHealth();
    await listen(this.listener, this.options, '--grpc-port');
    this.healthPoll = setInterval(this.updateHealth, HEALTH_POLL_MS);
  }

  /** Stops accepting calls, and resolves once those in progress have ended. */
  async close(): Promise<void> {
    clearInterval(this.healthPoll);
    const closed = once(this.listener.close(), 'close');
    const timer = setTimeout(this.disconnect, DRAIN_TICKS);
    this.limits.endStreams();
    for (const injector of this.injectors) injector.destroy();
    await closed;
    clearTimeout(timer);
  }

  /** Closes all connections immediately. */
  readonly disconnect = (): void => {
    this.limits.disconnect();
  };

  readonly updateHealth = (): void => {
    const isHealthy = this.node.isHealthy();
    if (isHealthy === this.wasHealthy) return;
    this.wasHealthy = isHealthy;
    const names = Object.keys(SERVICES);
    // The empty name stands for the whole server.
    for (const service of ['', ...names, ...names.map(unqualified)])
      this.health.setStatus(service, isHealthy ? 'SERVING' : 'NOT_SERVING');
  };
}

function credentialsOf(certificates: Certificates | undefined): ServerCredentials {
  if (certificates === undefined) return ServerCredentials.createInsecure();
  const { cert, key } = certificates;
  return ServerCredentials.createSsl(null, [
    { cert_chain: Buffer.from(cert), private_key: Buffer.from(key) },
  ]);
}
