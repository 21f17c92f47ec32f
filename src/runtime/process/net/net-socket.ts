/** `net.Socket`. */

import { Buffer } from 'buffer';
import { addAbortSignal, Duplex } from 'stream';
import type {
  CommandOrigin,
  HostSocket,
  SocketEvents,
  WriteLabel,
} from '../../machine/system-calls';
import { takeCommandOrigins } from '../redis/command-sites';
import { active, runInContext } from '../context';
import { program } from '../current-realm';
import { noteDifference } from '../differences';
import { keepAlive, turn } from '../event-loop';
import { callHost, execution, refuse } from '../execution';
import { nextTick } from '../jobs';
import { failure, invalidType, type Peer, portOf, systemError } from '../node-errors';
import { type Timeout, timerFunctions } from '../timers';
import { rejectOptions } from '../unsupported';
import { systemCall } from '../system-call';

type Done = (error?: Error | null) => void;
type Write = [origins: CommandOrigin[], label: WriteLabel | undefined, site: number];

interface Target {
  readonly allowHalfOpen?: boolean;
  readonly highWaterMark?: number;
  readonly host?: string | undefined;
  readonly family?: unknown;
  readonly localAddress?: string;
  readonly keepAlive?: boolean;
  readonly keepAliveInitialDelay?: number;
  readonly port?: unknown;
  readonly path?: string | null;
  readonly signal?: AbortSignal;
  readonly timeout?: number;
}

const UNSUPPORTED_OPTIONS = ['fd', 'onread'];
const ROUTE_OPTIONS = ['localPort', 'blockList', 'lookup'];
/** Linux counts this time in whole seconds, and has this default. */
const KEEP_ALIVE_MS = { min: 1000, default: 7_200_000 };

/** Names the next write of a socket in faults, schedules and reports. */
export let labelNextWrite: (socket: object, label: WriteLabel) => void;
/** Gives a new socket a connection that a server has accepted. */
export let adopt: (socket: Socket, connection: HostSocket, site: number) => SocketEvents;

export class Socket extends Duplex {
  connecting = false;
  bytesRead = 0;
  timeout: number | undefined;
  localAddress: string | undefined;
  localPort: number | undefined;
  localFamily: string | undefined;
  remoteAddress: string | undefined;
  remotePort: number | undefined;
  remoteFamily: string | undefined;
  server: { _release(): void } | undefined;
  #connection: HostSocket | undefined;
  #isConnected = false;
  #hasRef = true;
  #idleTimer: Timeout | undefined;
  #keepAliveMs: number | undefined;
  #bytesSent = 0;
  #label: WriteLabel | undefined;
  /** The writes that the stream has buffered. */
  #writes: Write[] = [];
  /** Completes the write that waits for the connection, or for the peer to read. */
  #pendingWrite: Done | undefined;

  static {
    labelNextWrite = (socket, label) => {
      if (#label in socket) socket.#label = label;
    };
    adopt = (socket, connection, site) => {
      socket.#connection = connection;
      socket.#onConnected();
      return socket.#events(site);
    };
  }

  constructor(options: Target = {}) {
    const { allowHalfOpen = false, highWaterMark, signal } = options;
    super({ allowHalfOpen, emitClose: false, highWaterMark });
    // An aborted signal destroys the socket at once, which needs its fields.
    if (signal) addAbortSignal(signal, this);
    rejectOptions('net', options, UNSUPPORTED_OPTIONS);
    this.setKeepAlive(options.keepAlive, options.keepAliveInitialDelay);
  }

  get pending(): boolean {
    return !this.#isConnected;
  }

  get readyState(): string {
    if (this.connecting) return 'opening';
    if (this.readable) return this.writable ? 'open' : 'readOnly';
    return this.writable ? 'writeOnly' : 'closed';
  }

  get bytesWritten(): number {
    return this.#bytesSent + this.writableLength;
  }

  get bufferSize(): number {
    return this.writableLength;
  }

  address(): object {
    return this.#isConnected
      ? { address: this.localAddress, family: 'IPv4', port: this.localPort }
      : {};
  }

  connect(...args: unknown[]): this {
    const target = targetOf(args);
    if (target.port === undefined) {
      const message = 'The "options" or "port" or "path" argument must be specified';
      throw failure('ERR_MISSING_ARGS', message, TypeError);
    }
    // eslint-disable-next-line @typescript-eslint/prefer-nullish-coalescing -- so does Node.js
    const [name, port] = [target.host || 'localhost', portOf(target.port)];
    if (this.destroyed) (this as unknown as { _undestroy(): void })._undestroy();
    else if (this.#connection !== undefined) refuse('net.Socket.connect needs an unused socket');
    const listener = args.at(-1);
    if (typeof listener === 'function') this.once('connect', listener as () => void);
    const events = this.#events(execution.site, { address: name, port });
    this.#connection = systemCall((machine) => machine.connect(name, port, events));
    if (this.#connection === undefined) {
      const advice = program.plugin
        ? 'use host.ipOf(node), a name such as n1, or localhost'
        : "use a server's name, or pass $REDIS_URL to the program in env or args, and connect to that";
      refuse(`${name}:${port} is not an address in the simulation; ${advice}`);
    }
    checkRoute(target, this.#connection.addresses?.localAddress);
    this.connecting = true;
    if (target.keepAlive) this.setKeepAlive(true, target.keepAliveInitialDelay);
    if (target.timeout !== undefined) this.setTimeout(target.timeout);
    return this.#setRef(this.#hasRef);
  }

  #onConnected(target?: Peer): void {
    const { addresses = { remoteAddress: target!.address, remotePort: target!.port } } =
      this.#connection!;
    Object.assign(this, addresses, {
      connecting: false,
      localFamily: 'IPv4',
      remoteFamily: 'IPv4',
    });
    this.#isConnected = true;
    this.#connection!.setKeepAlive?.(this.#keepAliveMs);
  }

  #events(site: number, target?: Peer): SocketEvents {
    const { context } = active;
    const deliver = (callback: () => void) => {
      const connection = this.#connection;
      if (this.destroyed) return;
      turn(() => {
        if (this.#connection !== connection) return;
        this.#idleTimer?.refresh();
        runInContext(context, callback);
      }, site);
    };
    return {
      connected: () => {
        deliver(() => {
          this.#onConnected(target);
          this.emit('connect');
          this.emit('ready');
        });
      },
      data: (bytes) => {
        deliver(() => {
          this.bytesRead += bytes.length;
          if (!this.push(Buffer.from(bytes))) this.#connection?.setPaused?.(true);
        });
      },
      drained: () => {
        deliver(this.#completeWrite.bind(this, undefined));
      },
      ended: () => {
        deliver(() => {
          this.push(null);
          this.read(0);
        });
      },
      failed: (code, syscall = 'read') => {
        deliver(() => {
          if (this.connecting) this.destroy(systemError('connect', code, target));
          else if (syscall === 'write') this.#completeWrite(systemError(syscall, code));
          else this.destroy(systemError(syscall, code));
        });
      },
    };
  }

  override write(...args: unknown[]): boolean {
    if (this.readableEnded && this.writableEnded && !this.allowHalfOpen) {
      const error = failure('EPIPE', 'This socket has been ended by the other party');
      const callback = args.at(-1);
      if (typeof callback === 'function') nextTick(callback as () => void, error);
      this.destroy(error);
      return false;
    }
    this.#writes.push(this.#describeWrite());
    return super.write(...(args as [unknown]));
  }

  #describeWrite(): Write {
    const label = this.#label;
    this.#label = undefined;
    return [takeCommandOrigins(this.#connection?.addresses === undefined), label, execution.site];
  }

  override _write(chunk: Buffer, _encoding: string, done: Done): void {
    // `end(chunk)` does not call `write`.
    const [origins, label, site] = this.#writes.shift() ?? this.#describeWrite();
    this.#idleTimer?.refresh();
    if (this.#connection === undefined) {
      done(failure('ERR_SOCKET_CLOSED', 'Socket is closed'));
      return;
    }
    this.#pendingWrite = (error) => {
      this.#bytesSent += chunk.length;
      done(error);
    };
    this.#whenConnected((connection) => {
      const outer = execution.site;
      execution.site = site;
      callHost(connection.write.bind(connection, chunk, origins, label));
      execution.site = outer;
      if (connection.isFull !== true) this.#completeWrite();
    });
  }

  #completeWrite(error?: Error): void {
    const done = this.#pendingWrite;
    this.#pendingWrite = undefined;
    done?.(error);
  }

  override _final(done: Done): void {
    if (this.#connection === undefined) done();
    else {
      this.#whenConnected((connection) => {
        callHost(connection.end.bind(connection));
        done();
      });
    }
  }

  #whenConnected(action: (connection: HostSocket) => void): void {
    const connection = this.#connection!;
    if (this.#isConnected) action(connection);
    else {
      this.once('connect', () => {
        if (this.#connection === connection) action(connection);
      });
    }
  }

  override _read(): void {
    this.#connection?.setPaused?.(false);
  }

  override _destroy(error: Error | null, done: Done): void {
    const canceled = this.#isConnected
      ? systemError('write', 'ECANCELED')
      : failure(
          'ERR_SOCKET_CLOSED_BEFORE_CONNECTION',
          'Socket closed before the connection was established',
        );
    this.connecting = this.#isConnected = false;
    this.#idleTimer?.close();
    callHost(() => this.#connection?.close());
    this.#connection = undefined;
    this.#writes = [];
    keepAlive(this, false);
    done(error);
    this.#completeWrite(canceled);
    timerFunctions.setImmediate(() => this.emit('close', error !== null));
    this.server?._release();
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  resetAndDestroy(): this {
    if (this.#connection === undefined)
      return this.destroy(failure('ERR_SOCKET_CLOSED', 'Socket is closed'));
    this.#whenConnected((connection) => {
      if (!connection.reset)
        refuse('net.Socket.resetAndDestroy is not available on a connection to the store');
      connection.reset();
      this.destroy();
    });
    return this;
  }

  setTimeout(delayMs: number, listener?: () => void): this {
    if (typeof delayMs !== 'number') throw invalidType('msecs', 'number');
    if (!(delayMs >= 0 && delayMs < Infinity))
      throw failure('ERR_OUT_OF_RANGE', 'The value of "msecs" is out of range.', RangeError);
    this.timeout = delayMs;
    this.#idleTimer?.close();
    if (delayMs === 0 || this.destroyed) return listener ? this.off('timeout', listener) : this;
    this.#idleTimer = timerFunctions.setTimeout(() => this.emit('timeout'), delayMs).unref();
    return listener ? this.once('timeout', listener) : this;
  }

  /** No write ever waits for an acknowledgment. */
  setNoDelay(): this {
    return this;
  }

  setKeepAlive(isEnabled = false, delayMs = 0): this {
    const periodMs = delayMs >= KEEP_ALIVE_MS.min ? delayMs : KEEP_ALIVE_MS.default;
    this.#keepAliveMs = isEnabled ? periodMs : undefined;
    if (this.#isConnected) callHost(() => this.#connection!.setKeepAlive?.(this.#keepAliveMs));
    return this;
  }

  ref(): this {
    return this.#setRef(true);
  }

  unref(): this {
    return this.#setRef(false);
  }

  #setRef(hasRef: boolean): this {
    this.#hasRef = hasRef;
    keepAlive(this, hasRef && this.#connection !== undefined);
    return this;
  }
}

/** @param own the local address, which a connection to the built-in store lacks */
function checkRoute(target: Target, own: string | undefined): void {
  const isIPv6 = target.family === 6 || target.family === 'IPv6';
  const isOtherRoute = isIPv6 || ![own, '0.0.0.0', ''].includes(target.localAddress ?? own);
  if (own !== undefined) {
    rejectOptions('net', target, ROUTE_OPTIONS);
    if (isOtherRoute)
      refuse(`net cannot connect with this family or localAddress; the simulation uses ${own}`);
  } else if (isOtherRoute || ROUTE_OPTIONS.some((name) => Reflect.get(target, name)))
    noteDifference('chooses a route to the built-in store, which is ignored');
}

/** Reads the arguments of `connect` or `listen`. */
export function targetOf([first, second]: unknown[]): Target {
  let target: Target = { port: first, host: typeof second === 'string' ? second : undefined };
  if (typeof first === 'object' && first !== null) target = first;
  else if (typeof first === 'string' && Number.isNaN(Number(first))) target = { path: first };
  if (target.path) refuse(`the Unix socket ${target.path} is not available in the simulation`);
  rejectOptions('net', target, UNSUPPORTED_OPTIONS);
  return target;
}
