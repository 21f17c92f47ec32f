import {
  AdmissionControl,
  type AdmissionOptions,
} from '../cluster/client-service/admission-control';
import { ClientMemory } from './client-memory';
import { ClientSession, type PasswordCheck } from './commands/client-session';
import type { LibraryHandler } from './commands/command-store';
import { type Info, mergeInfo } from './commands/info';
import type { RingControl } from './commands/ring-control';
import { ScriptCache } from './commands/script-cache';
import { REDIS_VERSION, type ServerContext } from './commands/server-context';
import { Connection, type ConnectionContext } from './connection';
import type { ByteStream, RedisClock, StreamListener } from './environment';
import type { KeyValueStore } from './key-value-store';
import { OrderedStore } from './ordered-store';
import { OPERATOR_GREETING } from './protocol/operator-greeting';
import { array, bulk, error } from './protocol/reply';
import { VALUE_BYTES_MAX } from './protocol/request-parser';
import { RateCounter } from './rate-counter';
import type { RedisSettings } from '../cluster/redis-settings';

export interface RedisOptions extends RedisSettings {
  /** If omitted, clients need not authenticate. */
  readonly checkPassword?: PasswordCheck | undefined;
  /** Maximum number of concurrent clients; 10,000 by default. */
  readonly connectionsMax?: number;
  /**
   * How long a client may stall while authenticating, sending a request or reading replies; one
   * minute by default.
   */
  readonly timeoutMs?: number;
  /** Memory for the requests and replies of all clients; 256 MiB by default. */
  readonly clientBytesMax?: number;
  /** The limits on store operations. By default, operations wait for as long as it takes. */
  readonly admission?: Omit<AdmissionOptions, 'now'>;
  /** Enables the RING command. */
  readonly ring?: RingControl;
  /** Enables the RINGSIM command. */
  readonly library?: LibraryHandler;
  /** The fields of INFO that describe the process. */
  readonly processInfo?: () => Info;
}

const CONNECTIONS_MAX = 10_000;
/** Connections beyond the limit that are reserved for operators. */
const OPERATOR_CONNECTIONS = 8;
const OPERATOR_REQUEST = array(OPERATOR_GREETING.map(bulk));
const CLIENT_BYTES_MAX = 268_435_456;
const CLIENT_TIMEOUT_MS = 60_000;

/** Serves a key-value store over the Redis protocol (RESP). */
export class RedisService {
  readonly admission: AdmissionControl;
  private readonly connections = new Set<Connection>();
  private readonly connectionsMax: number;
  private readonly context: ConnectionContext;
  private readonly startedAtMs: number;
  private accepted = 0;

  constructor(
    private readonly store: KeyValueStore,
    private readonly clock: RedisClock,
    private readonly options: RedisOptions = {},
  ) {
    const { connectionsMax, timeoutMs, clientBytesMax, admission, ring, library } = options;
    const now = clock.monotonicMs;
    this.admission = new AdmissionControl({ now, timeoutTicks: Infinity, ...admission });
    this.connectionsMax = connectionsMax ?? CONNECTIONS_MAX;
    this.startedAtMs = clock.wallMs();
    const server: ServerContext = {
      info: () => this.info(),
      settings: () => this.settings(),
      scripts: options.scripting === false ? undefined : new ScriptCache(),
      multiKeyTransactions: options.multiKeyTransactions ?? false,
      ring,
      library,
    };
    this.context = {
      server,
      clock,
      requests: new RateCounter(clock.wallMs),
      memory: new ClientMemory(clientBytesMax ?? CLIENT_BYTES_MAX),
      timeoutMs: timeoutMs ?? CLIENT_TIMEOUT_MS,
      onClosed: (connection) => this.connections.delete(connection),
    };
  }

  /**
   * Serves a client. At the client limit, closes the stream instead and returns undefined.
   * @param preview the bytes that have already arrived; the stream must still deliver them
   */
  accept(stream: ByteStream, preview = ''): StreamListener | undefined {
    const reserve = preview === OPERATOR_REQUEST ? OPERATOR_CONNECTIONS : 0;
    if (this.connections.size >= this.connectionsMax + reserve) {
      stream.write(error('ERR max number of clients reached'));
      stream.end();
      return undefined;
    }
    const session = new ClientSession(
      ++this.accepted,
      stream.remoteAddress,
      stream.localAddress,
      this.clock.wallMs(),
      this.options.checkPassword,
    );
    const store = new OrderedStore(this.store, this.admission);
    const connection = new Connection(stream, session, store, this.context);
    this.connections.add(connection);
    return connection;
  }

  /** Stops reading requests, and closes each connection after replying to those in flight. */
  end(): void {
    for (const connection of this.connections) connection.end();
  }

  private settings(): Record<string, string> {
    return {
      databases: '1',
      maxclients: String(this.connectionsMax),
      'proto-max-bulk-len': String(VALUE_BYTES_MAX),
      // This server writes neither of the file formats of Redis.
      appendonly: 'no',
      save: '',
    };
  }

  private info(): Info {
    const uptime = Math.floor((this.clock.wallMs() - this.startedAtMs) / 1000);
    const { requests, memory } = this.context;
    const own = {
      Server: {
        redis_version: REDIS_VERSION,
        redis_mode: 'standalone',
        uptime_in_seconds: uptime,
        uptime_in_days: Math.floor(uptime / 86_400),
      },
      Clients: {
        connected_clients: this.connections.size,
        maxclients: this.connectionsMax,
        blocked_clients: 0,
      },
      Memory: { mem_clients_normal: memory.bytes, maxmemory_clients: memory.bytesMax },
      // Clients such as ioredis wait for `loading:0` before they send commands.
      Persistence: { loading: 0 },
      Stats: {
        total_connections_received: this.accepted,
        total_commands_processed: requests.total,
        instantaneous_ops_per_sec: requests.perSecond,
        evicted_clients: memory.evictions,
      },
      Replication: { role: 'master' },
      Cluster: { cluster_enabled: 0 },
    };
    return mergeInfo(own, this.options.processInfo?.() ?? {}, this.store.info());
  }
}
