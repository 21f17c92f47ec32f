/** The Redis port of a simulated `serve` process: the real Redis layer on simulated connections. */

import type { Address } from '../../host/base/address';
import type { NodeRequests } from '../../node/cluster/boundary';
import type { Host, Random } from '../../host/host';
import type { ByteStream } from '../../node/redis/environment';
import { bytesOf } from '../../node/redis/protocol/byte-string';
import { type RedisOptions, RedisService } from '../../node/redis/redis-service';
import type { Segment } from '../../host/base/segment';
import { Calls, type SocketCalls } from '../../runtime/machine/calls';
import type { Connection } from '../../runtime/machine/connection';
import type { Lan } from '../../runtime/machine/lan';
import { EphemeralPorts } from '../../runtime/machine/ports';
import type { HostListener, SocketEvents } from '../../runtime/machine/system-calls';
import { Tcp } from '../../runtime/machine/tcp';
import { runOn } from './action-timer';
import { NodeCaller } from './node-caller';

/** The network on which apps reach the nodes. */
export interface AppNetwork {
  readonly lan: Lan;
  /** The choices of TCP, which must not change the random numbers of the nodes. */
  readonly draws: Random;
  /** Observes what a node writes to the connection of an app. */
  onReply(client: Connection, bytes: string): void;
}

export class RedisPort {
  readonly service: RedisService;
  private readonly caller: NodeCaller;
  private readonly tcp: Tcp;
  private listener: HostListener | undefined;
  private streams = 0;

  /** @param onIdle called when the last connection has closed */
  constructor(
    host: Host,
    private readonly network: AppNetwork,
    requests: NodeRequests,
    options: RedisOptions,
    private readonly onIdle: () => void,
  ) {
    const { lan, draws } = network;
    const after = (ms: number, run: () => void) =>
      host.cancel.bind(host, runOn(host, ms, 'redisTimeout', run));
    const { self, boot } = host;
    const hardware = { self, boot, random: draws, send: host.send.bind(host), setTimer: after };
    const calls: SocketCalls = new Calls(hardware, lan, () => {
      this.tcp.flush();
    });
    const { soon: defer } = (calls.caller = this.caller = new NodeCaller(host));
    this.tcp = new Tcp(calls, lan, new EphemeralPorts(lan.options.seed, hardware));
    // The Redis layer must get each reply after `execute` has returned.
    const execute: NodeRequests['execute'] = (name, argument, done) => {
      let isSynchronous = true;
      const cancel = requests.execute(name, argument, (reply) => {
        if (isSynchronous) defer(done.bind(undefined, reply));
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
        after,
        defer,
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

  /** Does nothing if it listens already. */
  listen(port: number): void {
    const binding = { address: '0.0.0.0', port, isShared: false };
    this.listener ??= this.tcp.listen(binding, this.accept.bind(this)) as HostListener;
  }

  receive(from: Address, segment: Segment): void {
    this.caller.turn(this.tcp.receive.bind(this.tcp, from, segment));
  }

  /** Stops reading requests, and closes each connection after replying to those in flight. */
  end(): void {
    this.listener?.close();
    this.service.end();
  }

  private accept(connection: Connection): SocketEvents {
    this.streams++;
    const stream = new ConnectionStream(connection, this.network, () => {
      listener?.onClose();
      if (--this.streams === 0) this.onIdle();
    });
    const listener = this.service.accept(stream);
    return {
      connected: () => undefined,
      data: (bytes) => listener?.onData(bytes),
      ended: () => listener?.onEnd(),
      drained: () => {
        if (stream.isWritable) listener?.onDrain();
        else stream.destroy();
      },
      failed: stream.destroy.bind(stream),
    };
  }
}

/** The server's end of a connection, as the Redis layer sees it. */
class ConnectionStream implements ByteStream {
  readonly remoteAddress: string;
  readonly localAddress: string;
  /** The simulated kernel takes every write whole. */
  readonly unsentBytes = 0;
  isWritable = true;
  isDestroyed = false;

  constructor(
    private readonly connection: Connection,
    private readonly network: AppNetwork,
    private readonly onClosed: () => void,
  ) {
    const { addresses } = connection;
    this.remoteAddress = `${addresses.remoteAddress}:${addresses.remotePort}`;
    this.localAddress = `${addresses.localAddress}:${addresses.localPort}`;
  }

  get needsDrain(): boolean {
    return this.connection.isFull;
  }

  write(bytes: string): void {
    const { connection } = this;
    if (connection.other !== undefined) this.network.onReply(connection.other, bytes);
    connection.write(bytesOf(bytes), []);
    if (connection.writeError !== undefined) this.destroy();
  }

  end(): void {
    this.isWritable = false;
    this.connection.end();
    if (!this.needsDrain || this.connection.isForgotten) this.destroy();
  }

  destroy(): void {
    if (this.isDestroyed) return;
    this.isDestroyed = true;
    this.isWritable = false;
    this.connection.close();
    this.connection.caller.soon(this.onClosed);
  }

  pause(): void {
    this.connection.setPaused(true);
  }

  resume(): void {
    if (this.connection.isPaused) this.connection.setPaused(false);
  }
}
