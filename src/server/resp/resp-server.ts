import { type AddressInfo, createServer, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { getHeapStatistics } from 'node:v8';
import { type Info, mergeInfo } from '../../node/redis/commands/info';
import type { KeyValueStore } from '../../node/redis/key-value-store';
import type { LibraryHandler } from '../library-handler';
import type { RingControl } from '../../node/redis/commands/ring-control';
import { TrafficCounter } from '../net/traffic-counter';
import { VALUE_BYTES_MAX } from '../../node/redis/protocol/request-parser';
import {
  AdmissionControl,
  type AdmissionOptions,
} from '../../node/cluster/client-service/admission-control';
import { ClientMemory } from '../../node/redis/client-memory';
import { Connection } from '../../node/redis/connection';
import { OrderedStore } from '../../node/redis/ordered-store';
import { Password } from './password';
import { RateCounter } from '../../node/redis/rate-counter';
import { error } from '../../node/redis/protocol/reply';
import { REDIS_VERSION, type ServerContext } from '../../node/redis/commands/server-context';
import { ClientSession } from '../../node/redis/commands/client-session';
import { DRAIN_TICKS } from '../../node/cluster/drain';

export interface RespOptions {
  /** The password that clients must send. If omitted, clients need not authenticate. */
  readonly password?: string | undefined;
  /** Maximum number of concurrent clients; 10,000 by default. */
  readonly connectionsMax?: number;
  /**
   * How long a client may stall while authenticating, sending a request or reading replies; one
   * minute by default.
   */
  readonly timeoutMs?: number;
  /** Memory for the requests and replies of all clients; an eighth of the heap limit by default. */
  readonly clientBytesMax?: number;
  /** The limits on store operations. By default, operations wait for as long as it takes. */
  readonly admission?: Omit<AdmissionOptions, 'now'>;
  /** Enables the RING command. */
  readonly ring?: RingControl;
  /** Enables the RINGSIM command. */
  readonly library?: LibraryHandler;
}

const CONNECTIONS_MAX = 10_000;
const CLIENT_HEAP_SHARE = 1 / 8;
const CLIENT_TIMEOUT_MS = 60_000;
/** Idle time before TCP keep-alive probes start. */
const KEEP_ALIVE_MS = 60_000;

/** Serves a key-value store over the Redis protocol (RESP). */
export class RespServer {
  private readonly connections = new Map<Duplex, Connection>();
  readonly admission: AdmissionControl;
  private readonly memory: ClientMemory;
  private readonly password: Password | undefined;
  private readonly connectionsMax: number;
  private readonly timeoutMs: number;
  /**
   * Counts client connections and their traffic, excluding connections rejected at the client
   * limit.
   */
  readonly traffic = new TrafficCounter();
  private accepted = 0;
  private readonly startedAtMs = Date.now();
  /**
   * The TCP server. It allows half-open connections, so that a client that has finished sending
   * still gets its replies.
   */
  private readonly listener = createServer(
    {
      allowHalfOpen: true,
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: KEEP_ALIVE_MS,
    },
    (socket) => {
      this.accept(socket);
    },
  );
  private readonly ring: RingControl | undefined;
  private readonly library: LibraryHandler | undefined;
  private readonly context: ServerContext = {
    requests: new RateCounter(),
    info: () => this.info(),
    ring: () => this.ring,
    library: () => this.library,
    settings: () => ({
      databases: '1',
      maxclients: String(this.connectionsMax),
      'proto-max-bulk-len': String(VALUE_BYTES_MAX),
      // Report AOF and RDB persistence as off, because this server writes neither Redis file
      // format.
      appendonly: 'no',
      save: '',
    }),
  };

  constructor(
    private readonly store: KeyValueStore,
    options: RespOptions = {},
  ) {
    const { password, connectionsMax, timeoutMs, clientBytesMax, ring, library } = options;
    const now = () => performance.now();
    this.admission = new AdmissionControl({ now, timeoutTicks: Infinity, ...options.admission });
    this.ring = ring;
    this.library = library;
    this.memory = new ClientMemory(
      clientBytesMax ?? Math.floor(getHeapStatistics().heap_size_limit * CLIENT_HEAP_SHARE),
    );
    this.password = password === undefined ? undefined : new Password(password);
    this.connectionsMax = connectionsMax ?? CONNECTIONS_MAX;
    this.timeoutMs = timeoutMs ?? CLIENT_TIMEOUT_MS;
  }

  /**
   * Listens for clients on a TCP port.
   * @param port 0 picks a free port
   * @returns the bound address; rejects if the address is in use
   */
  listen(port: number, host: string): Promise<AddressInfo> {
    return new Promise((resolve, reject) => {
      this.listener.once('error', reject);
      this.listener.listen(port, host, () => {
        this.listener.off('error', reject);
        resolve(this.listener.address() as AddressInfo);
      });
    });
  }

  /**
   * Serves a client on an established connection, such as a TLS socket.
   * @param socket must have `allowHalfOpen` set, or a client that half-closes loses its unsent
   * replies
   */
  accept(socket: Duplex): void {
    if (this.connections.size >= this.connectionsMax) {
      rejectClient(socket);
      return;
    }
    this.accepted++;
    const { remote, local } = addressesOf(socket);
    const session = new ClientSession(this.accepted, remote, local, Date.now(), this.password);
    const store = new OrderedStore(this.store, this.admission);
    const connection = new Connection(
      socket,
      session,
      store,
      this.memory,
      this.context,
      this.timeoutMs,
    );
    this.connections.set(socket, connection);
    this.traffic.add(socket);
    socket.once('close', () => {
      this.connections.delete(socket);
    });
  }

  /**
   * Stops accepting clients and requests. Resolves once pending replies are sent and all
   * connections have closed. Clients that take longer than `DRAIN_TICKS` are disconnected.
   */
  async close(): Promise<void> {
    const closed = [...this.connections.keys()].map(
      (socket) => new Promise((resolve) => socket.once('close', resolve)),
    );
    const stopped = new Promise((resolve) => this.listener.close(resolve));
    for (const connection of this.connections.values()) connection.end();
    const timer = setTimeout(() => {
      for (const socket of this.connections.keys()) socket.destroy();
    }, DRAIN_TICKS);
    await Promise.all([stopped, ...closed]);
    clearTimeout(timer);
  }

  private info(): Info {
    const uptime = Math.floor((Date.now() - this.startedAtMs) / 1000);
    const memory = process.memoryUsage.rss();
    const { requests } = this.context;
    const own = {
      Server: {
        redis_version: REDIS_VERSION,
        redis_mode: 'standalone',
        process_id: process.pid,
        uptime_in_seconds: uptime,
        uptime_in_days: Math.floor(uptime / 86_400),
      },
      Clients: {
        connected_clients: this.connections.size,
        maxclients: this.connectionsMax,
        blocked_clients: 0,
      },
      Memory: {
        used_memory: memory,
        used_memory_human: `${(memory / 1_048_576).toFixed(2)}M`,
        used_memory_rss: memory,
        mem_clients_normal: this.memory.bytes,
        maxmemory_clients: this.memory.bytesMax,
      },
      // Clients such as ioredis wait for `loading:0` before they send commands.
      Persistence: { loading: 0 },
      Stats: {
        total_connections_received: this.accepted,
        total_commands_processed: requests.total,
        instantaneous_ops_per_sec: requests.perSecond,
        total_net_input_bytes: this.traffic.received,
        total_net_output_bytes: this.traffic.sent,
        evicted_clients: this.memory.evictions,
      },
      Replication: { role: 'master' },
      Cluster: { cluster_enabled: 0 },
    };
    return mergeInfo(own, this.store.info());
  }
}

function rejectClient(socket: Duplex): void {
  socket.on('error', () => undefined);
  socket.end(error('ERR max number of clients reached'), () => {
    socket.destroy();
  });
}

function addressesOf(socket: Duplex): { remote: string; local: string } {
  if (!(socket instanceof Socket)) return { remote: '', local: '' };
  const { remoteAddress = '', remotePort = 0, localAddress = '', localPort = 0 } = socket;
  return { remote: `${remoteAddress}:${remotePort}`, local: `${localAddress}:${localPort}` };
}
