import { type AddressInfo, createServer } from 'node:net';
import type { Duplex } from 'node:stream';
import { getHeapStatistics } from 'node:v8';
import type { AdmissionControl } from '../../node/cluster/client-service/admission-control';
import { DRAIN_TICKS } from '../../node/cluster/drain';
import type { Info } from '../../node/redis/commands/info';
import type { RedisClock } from '../../node/redis/environment';
import type { KeyValueStore } from '../../node/redis/key-value-store';
import { type RedisOptions, RedisService } from '../../node/redis/redis-service';
import { TrafficCounter } from '../net/traffic-counter';
import { Password } from './password';
import { SocketStream } from './socket-stream';

export interface RespOptions extends Omit<RedisOptions, 'checkPassword' | 'processInfo'> {
  /** The password that clients must send. If omitted, clients need not authenticate. */
  readonly password?: string | undefined;
}

/** The default for `clientBytesMax`, as a share of the heap limit. */
const CLIENT_HEAP_SHARE = 1 / 8;
/** Idle time before TCP keep-alive probes start. */
const KEEP_ALIVE_MS = 60_000;

const REAL_CLOCK: RedisClock = {
  wallMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  after: (ms, run) => {
    const timer = setTimeout(run, ms);
    return () => {
      clearTimeout(timer);
    };
  },
  defer: (run) => setImmediate(run),
};

/** Connects the Redis layer to real sockets and clocks. */
export class RespServer {
  readonly admission: AdmissionControl;
  private readonly service: RedisService;
  private readonly sockets = new Set<Duplex>();
  /**
   * Counts client connections and their traffic, excluding connections rejected at the client
   * limit.
   */
  readonly traffic = new TrafficCounter();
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

  constructor(store: KeyValueStore, { password, ...options }: RespOptions = {}) {
    const expected = password === undefined ? undefined : new Password(password);
    this.service = new RedisService(store, REAL_CLOCK, {
      clientBytesMax: Math.floor(getHeapStatistics().heap_size_limit * CLIENT_HEAP_SHARE),
      ...options,
      checkPassword: expected && ((given) => expected.matches(Buffer.from(given, 'latin1'))),
      processInfo: () => this.processInfo(),
    });
    this.admission = this.service.admission;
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
    const stream = new SocketStream(socket);
    const received = socket.read() as Buffer | null;
    if (received !== null) socket.unshift(received);
    const connection = this.service.accept(stream, received?.toString('latin1'));
    if (connection === undefined) return;
    stream.attach(connection);
    this.sockets.add(socket);
    this.traffic.add(socket);
    socket.once('close', () => {
      this.sockets.delete(socket);
    });
  }

  /**
   * Stops accepting clients and requests. Resolves once pending replies are sent and all
   * connections have closed. Clients that take longer than `DRAIN_TICKS` are disconnected.
   */
  async close(): Promise<void> {
    const closed = [...this.sockets].map(
      (socket) => new Promise((resolve) => socket.once('close', resolve)),
    );
    const stopped = new Promise((resolve) => this.listener.close(resolve));
    this.service.end();
    const timer = setTimeout(() => {
      for (const socket of this.sockets) socket.destroy();
    }, DRAIN_TICKS);
    await Promise.all([stopped, ...closed]);
    clearTimeout(timer);
  }

  private processInfo(): Info {
    const memory = process.memoryUsage.rss();
    return {
      Server: { process_id: process.pid },
      Memory: {
        used_memory: memory,
        used_memory_human: `${(memory / 1_048_576).toFixed(2)}M`,
        used_memory_rss: memory,
      },
      Stats: {
        total_net_input_bytes: this.traffic.received,
        total_net_output_bytes: this.traffic.sent,
      },
    };
  }
}
