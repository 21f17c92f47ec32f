/** The Redis port of a simulated `serve` process: the real Redis layer on simulated connections. */

import { nodeName } from '../../host/base/address';
import type { NodeRequests } from '../../node/cluster/boundary';
import type { Host } from '../../host/host';
import type { ByteStream, StreamListener } from '../../node/redis/environment';
import { bytesOf } from '../../node/redis/protocol/byte-string';
import { type RedisOptions, RedisService } from '../../node/redis/redis-service';
import { runOn } from './action-timer';
import type { Endpoint } from './tcp';

export class RedisPort {
  readonly service: RedisService;
  private streams = 0;

  /** @param onIdle called when the last connection has closed */
  constructor(
    private readonly host: Host,
    requests: NodeRequests,
    options: RedisOptions,
    private readonly onIdle: () => void,
  ) {
    // The Redis layer must get each reply after `execute` has returned.
    const execute: NodeRequests['execute'] = (name, argument, done) => {
      let isSynchronous = true;
      const cancel = requests.execute(name, argument, (reply) => {
        if (isSynchronous) this.defer(done.bind(undefined, reply));
        else done(reply);
      });
      isSynchronous = false;
      return cancel;
    };
    this.service = new RedisService(
      {
        submit: (command, done) => execute('submit', command, done),
        scan: (from, count, done) => void execute('scan', { from, count }, done),
        count: (done) => void execute('count', undefined, done),
        info: () => ({}),
      },
      {
        wallMs: () => host.wallNow(),
        monotonicMs: () => host.monotonicNow(),
        after: (ms, run) => host.cancel.bind(host, runOn(host, ms, 'redisTimeout', run)),
        defer: this.defer,
      },
      {
        ...options,
        library: (request, done) => execute('library', request, done),
      },
    );
  }

  get isIdle(): boolean {
    return this.streams === 0;
  }

  /** @param onWrite observes the bytes of the replies */
  accept(endpoint: Endpoint, port: number, onWrite: (bytes: string) => void): void {
    this.streams++;
    endpoint.send('syn');
    const stream = new SimulatedStream(endpoint, port, this.defer, onWrite, () => {
      if (--this.streams === 0) this.onIdle();
    });
    stream.listener = this.service.accept(stream);
  }

  /** Stops reading requests, and closes each connection after replying to those in flight. */
  end(): void {
    this.service.end();
  }

  private readonly defer = (run: () => void): void => {
    runOn(this.host, 0, 'redis', run);
  };
}

/** The server's end of a connection. Its send buffer is unlimited. */
class SimulatedStream implements ByteStream {
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly needsDrain = false;
  readonly unsentBytes = 0;
  listener: StreamListener | undefined;
  private isPaused = false;
  /** Input that the listener has not received yet. An empty string marks the end. */
  private readonly unread: string[] = [];

  constructor(
    private readonly endpoint: Endpoint,
    port: number,
    private readonly defer: (run: () => void) => void,
    private readonly onWrite: (bytes: string) => void,
    private readonly onClosed: () => void,
  ) {
    this.remoteAddress = `${nodeName(endpoint.peer.machine)}:${endpoint.connection}`;
    this.localAddress = `${nodeName(endpoint.machine)}:${port}`;
    endpoint.listener = (flag, bytes) => {
      if (flag === 'rst') this.destroy();
      else this.unread.push(bytes);
      this.read();
    };
  }

  get isDestroyed(): boolean {
    return this.endpoint.isClosed;
  }

  get isWritable(): boolean {
    return !this.endpoint.isClosed;
  }

  write(bytes: string): void {
    this.onWrite(bytes);
    this.endpoint.write(bytes);
  }

  end(): void {
    this.close('fin');
  }

  destroy(): void {
    this.close('rst');
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    if (this.isPaused) this.defer(this.read);
    this.isPaused = false;
  }

  private readonly read = (): void => {
    while (!this.isPaused && !this.isDestroyed && this.unread.length > 0) {
      const bytes = this.unread.shift()!;
      if (bytes === '') this.listener?.onEnd();
      else this.listener?.onData(bytesOf(bytes));
    }
  };

  private close(flag: 'fin' | 'rst'): void {
    if (this.isDestroyed) return;
    this.endpoint.close(flag);
    this.defer(() => {
      this.listener?.onClose();
      this.onClosed();
    });
  }
}
