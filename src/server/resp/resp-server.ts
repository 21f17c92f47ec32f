import { type AddressInfo, createServer, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { getHeapStatistics } from 'node:v8';
import { type Info, together } from '../info';
import type { KeyValues } from '../key-values';
import type { RingControl } from '../ring-control';
import { Traffic } from '../traffic';
import { Admission } from './admission';
import { ClientMemory } from './client-memory';
import { Connection } from './connection';
import { OrderedStore } from './ordered-store';
import { Password } from './password';
import { Rate } from './rate';
import { error } from './reply';
import { REDIS_VERSION, type ServerFacts } from './server-facts';
import { Session } from './session';

export interface RespOptions {
  /** Everybody may come in unless it is given. */
  readonly password?: string | undefined;
  /** Clients at a time, 10,000 unless given; more are refused. */
  readonly connectionsMax?: number;
  /** Milliseconds for which a client may leave a request half sent, or its answers unread; a minute unless given. */
  readonly patienceMs?: number;
  /** Memory for the requests and replies of all clients; an eighth of the heap limit by default. */
  readonly clientBytesMax?: number;
  /** For operators. */
  readonly ring?: RingControl;
}

const CONNECTIONS_MAX = 10_000;
const CLIENT_HEAP_SHARE = 1 / 8;
const PATIENCE_MS = 60_000;
/** Clients that are gone without a word are noticed after some such times. */
const KEEP_ALIVE_MS = 60_000;

/** A store for clients of Redis. */
export class RespServer {
  private readonly connections = new Map<Duplex, Connection>();
  private readonly admission = new Admission();
  private readonly memory: ClientMemory;
  private readonly password: Password | undefined;
  private readonly connectionsMax: number;
  private readonly patienceMs: number;
  /** Of those that are served. */
  readonly traffic = new Traffic();
  private accepted = 0;
  private readonly begunAtMs = Date.now();
  /** Clients that have ended their side still get their answers. */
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
  private readonly facts: ServerFacts = {
    requests: new Rate(),
    info: () => this.info(),
    ring: () => this.ring,
    settings: () => ({
      databases: '1',
      maxclients: String(this.connectionsMax),
      // These are about files of Redis, which are not here.
      appendonly: 'no',
      save: '',
    }),
  };

  constructor(
    private readonly store: KeyValues,
    options: RespOptions = {},
  ) {
    const { password, connectionsMax, patienceMs, clientBytesMax, ring } = options;
    this.ring = ring;
    this.memory = new ClientMemory(
      clientBytesMax ?? Math.floor(getHeapStatistics().heap_size_limit * CLIENT_HEAP_SHARE),
    );
    this.password = password === undefined ? undefined : new Password(password);
    this.connectionsMax = connectionsMax ?? CONNECTIONS_MAX;
    this.patienceMs = patienceMs ?? PATIENCE_MS;
  }

  /**
   * Takes clients that come over TCP.
   * @param port any that is free where it is 0
   * @returns where they are to come; rejects where that place is taken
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
   * Serves one client, however it came: over TLS, say.
   * @param socket with `allowHalfOpen`, or a client that ends its side loses the answers that are not sent yet
   */
  accept(socket: Duplex): void {
    if (this.connections.size >= this.connectionsMax) {
      refuse(socket);
      return;
    }
    this.accepted++;
    const { remote, local } = addressesOf(socket);
    const session = new Session(this.accepted, remote, local, Date.now(), this.password);
    const store = new OrderedStore(this.store, this.admission);
    const connection = new Connection(
      socket,
      session,
      store,
      this.memory,
      this.facts,
      this.patienceMs,
    );
    this.connections.set(socket, connection);
    this.traffic.add(socket);
    socket.once('close', () => {
      this.connections.delete(socket);
    });
  }

  /** Takes no more clients or requests; resolves once those that came are answered and all clients are gone. */
  async close(): Promise<void> {
    const closed = [...this.connections.keys()].map(
      (socket) => new Promise((resolve) => socket.once('close', resolve)),
    );
    const stopped = new Promise((resolve) => this.listener.close(resolve));
    for (const connection of this.connections.values()) connection.end();
    await Promise.all([stopped, ...closed]);
  }

  private info(): Info {
    const uptime = Math.floor((Date.now() - this.begunAtMs) / 1000);
    const memory = process.memoryUsage.rss();
    const { requests } = this.facts;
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
      // Clients wait until it is 0.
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
    return together(own, this.store.info());
  }
}

function refuse(socket: Duplex): void {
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
