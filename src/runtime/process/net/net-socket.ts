/**
 * `net.Socket`.
 *
 * Between `end()` and `finish`, `resetAndDestroy` works, whereas Node.js reports `EINVAL`. After a
 * `connect` in that state, writes do not fail with `EPIPE`. `bytesWritten` can differ from that of
 * Node.js after a failed write.
 */

import { Buffer } from 'buffer';
import { addAbortSignal, Duplex } from 'stream';
import type {
  CommandOrigin,
  HostSocket,
  SocketEvents,
  WriteLabel,
} from '../../machine/system-calls';
import { takeCommandOrigins } from '../redis/command-sites';
import { active, bindContext, type Context, runInContext } from '../context';
import { program } from '../current-realm';
import { keepAlive, turn } from '../event-loop';
import { callHost, execution, isObject, refuse } from '../execution';
import { listenerContext } from '../failed-assertions';
import { nextTick } from '../jobs';
import { failure, invalidType, type Peer, portOf, systemError } from '../node-errors';
import { type Timeout, timerFunctions } from '../timers';
import { rejectOptions } from '../unsupported';
import { lookup } from './dns';
import { isIP } from './ip';
import { connectAfterLookup, type LookupOptions } from './lookup-option';
import { systemCall } from '../system-call';

type Done = (error?: Error | null) => void;
type Write = [origins: CommandOrigin[], label: WriteLabel | undefined, site: number];

interface Internals {
  _undestroy(): void;
}

interface Target extends LookupOptions {
  readonly allowHalfOpen?: boolean;
  readonly highWaterMark?: number;
  readonly readableHighWaterMark?: number;
  readonly writableHighWaterMark?: number;
  readonly host?: string | undefined;
  readonly localPort?: unknown;
  readonly keepAlive?: boolean;
  readonly keepAliveInitialDelay?: number;
  readonly port?: unknown;
  readonly path?: string | null;
  readonly reusePort?: boolean;
  readonly signal?: AbortSignal;
  readonly timeout?: number;
}

const UNSUPPORTED_OPTIONS = ['fd', 'handle', 'onread'];
/** Linux counts this time in whole seconds, and has this default. */
const KEEP_ALIVE_MS = { min: 1000, default: 7_200_000 };

const closedError = () => failure('ERR_SOCKET_CLOSED', 'Socket is closed');

/** Names the next write of a socket in faults, schedules and reports. */
export let labelNextWrite: (socket: object, label: WriteLabel) => void;
/** Makes the later events of a connected socket see the active stores. */
export let renewContext: (socket: object) => void;
/** Gives a new socket a connection that a server has accepted. */
export let adopt: (socket: Socket, connection: HostSocket, site: number) => SocketEvents;

export class Socket extends Duplex {
  connecting = false;
  timeout: number | undefined;
  server: { _release(): void } | undefined;
  #connection: HostSocket | undefined;
  /** The stores that the connection's events see. An accepted connection has none. */
  #context: Context;
  #peer: Peer | undefined;
  #knownPeer: Peer | undefined;
  /** The calls of `connect`. The answer to the `lookup` of an earlier one is ignored. */
  #attempts = 0;
  #isReading = false;
  #hasRef = true;
  #idleTimer: Timeout | undefined;
  #keepAliveMs: number | undefined;
  #bytesRead = 0;
  #bytesSent = 0;
  #label: WriteLabel | undefined;
  /** The writes that the stream has buffered. */
  #writes: Write[] = [];
  /** Completes the write that waits for the peer to read. */
  #pendingWrite: Done | undefined;

  static {
    labelNextWrite = (socket, label) => {
      if (#label in socket) socket.#label = label;
    };
    renewContext = (socket) => {
      if (#context in socket && !socket.connecting) socket.#context = active.context;
    };
    adopt = (socket, connection, site) => {
      socket.#connection = connection;
      socket.#onConnected();
      return socket.#events(site);
    };
  }

  constructor(options: Target = {}) {
    const { allowHalfOpen = false, highWaterMark, signal } = options;
    const { readableHighWaterMark, writableHighWaterMark } = options;
    const limits = { highWaterMark, readableHighWaterMark, writableHighWaterMark };
    super({ allowHalfOpen, emitClose: false, ...limits });
    // An aborted signal destroys the socket at once, which needs its fields.
    if (signal) addAbortSignal(signal, this);
    rejectOptions('net', options, UNSUPPORTED_OPTIONS);
    this.setKeepAlive(options.keepAlive, options.keepAliveInitialDelay);
  }

  get pending(): boolean {
    return this.#connection === undefined || this.connecting;
  }

  get readyState(): string {
    if (this.connecting) return 'opening';
    if (this.readable) return this.writable ? 'open' : 'readOnly';
    return this.writable ? 'writeOnly' : 'closed';
  }

  get bytesRead(): number {
    return this.#bytesRead;
  }

  get bytesWritten(): number {
    return this.#bytesSent + this.writableLength;
  }

  get bufferSize(): number | undefined {
    return this.#connection && this.writableLength;
  }

  get localAddress(): string | undefined {
    return this.address().address;
  }

  get localPort(): number | undefined {
    return this.address().port;
  }

  get localFamily(): string | undefined {
    return this.address().family;
  }

  get remoteAddress(): string | undefined {
    return this.#askPeer()?.address;
  }

  get remotePort(): number | undefined {
    return this.#askPeer()?.port;
  }

  get remoteFamily(): string | undefined {
    return this.remoteAddress && 'IPv4';
  }

  /** The peer's address outlives the connection only if the program has asked for it before. */
  #askPeer(): Peer | undefined {
    return (this.#knownPeer ??= this.#connection?.isForgotten ? undefined : this.#peer);
  }

  address(): { address?: string | undefined; family?: string; port?: number | undefined } {
    const own = this.#connection?.addresses;
    return this.pending ? {} : { address: own?.localAddress, family: 'IPv4', port: own?.localPort };
  }

  connect(...args: unknown[]): this {
    const target = targetOf(args);
    if (target.port === undefined) {
      const message = 'The "options" or "port" or "path" argument must be specified';
      throw failure('ERR_MISSING_ARGS', message, TypeError);
    }
    // eslint-disable-next-line @typescript-eslint/prefer-nullish-coalescing -- so does Node.js
    const name = target.host || 'localhost';
    const port = portOf(target.port);
    const { localPort = 0 } = target;
    if (localPort && typeof localPort !== 'number')
      throw invalidType('options.localPort', 'number');
    rejectOptions('net', target, ['blockList']);
    if (this.#connection !== undefined || this.connecting)
      refuse('net.Socket.connect needs an unused socket');
    (this as unknown as Internals)._undestroy();
    const listener = args.at(-1);
    if (typeof listener === 'function') this.once('connect', listener as () => void);
    this.#context = active.context;
    const attempt = ++this.#attempts;
    this.#knownPeer = undefined;
    this.#bytesRead = this.#bytesSent = 0;
    this.connecting = true;
    const open = (address: string) => {
      this.#open(address, port, Number(localPort), target);
    };
    const hasLookup = target.lookup !== undefined && target.lookup !== null && isIP(name) === 0;
    if (hasLookup)
      connectAfterLookup(
        this,
        name,
        target,
        () => this.connecting && this.#attempts === attempt,
        open,
      );
    else open(name);
    if (target.keepAlive) this.setKeepAlive(true, target.keepAliveInitialDelay);
    if (target.timeout !== undefined) this.setTimeout(target.timeout);
    return this;
  }

  #open(name: string, port: number, localPort: number, target: Target): void {
    const peer = { address: name, port };
    const events = this.#events(execution.site, peer);
    const result = systemCall((machine) => machine.connect(name, port, events, localPort));
    if (result === undefined) {
      const advice = program.plugin
        ? 'use host.ipOf(node), a name such as n1, or localhost'
        : "use a server's name, or pass $REDIS_URL to the program in env or args, and connect to that";
      refuse(`${name}:${port} is not an address in the simulation; ${advice}`);
    }
    if (typeof result === 'string') {
      const own = { address: target.localAddress ?? '0.0.0.0', port: localPort };
      const error =
        result === 'EADDRINUSE'
          ? systemError('bind', result, own)
          : systemError('connect', result, peer);
      nextTick(() => this.destroy(error));
      return;
    }
    this.#connection = result;
    checkRoute(target, result.addresses.localAddress);
    lookup(name, (_: null, address: string, family: number) => {
      if (this.connecting && !/^[\d.]+$|:/.test(name))
        this.emit('lookup', null, address, family, name);
      if (this.connecting) this.emit('connectionAttempt', address, port, family);
    });
    this.#setRef(this.#hasRef);
  }

  #onConnected(): void {
    const { addresses } = this.#connection!;
    this.#peer = { address: addresses.remoteAddress, port: addresses.remotePort };
    this.connecting = false;
    this.#setReading(this.#isReading);
    this.#connection!.setKeepAlive(this.#keepAliveMs);
  }

  #events(site: number, target?: Peer): SocketEvents {
    const deliver = (callback: () => void) => {
      const connection = this.#connection;
      if (this.destroyed) return;
      turn(() => {
        if (this.#connection !== connection) return;
        this.#idleTimer?.refresh();
        active.context = listenerContext(this.#context);
        callback();
      }, site);
    };
    return {
      connected: () => {
        deliver(() => {
          this.#onConnected();
          this.emit('connect');
          this.emit('ready');
          if (!this.isPaused()) this.read(0);
        });
      },
      data: (bytes) => {
        deliver(() => {
          this.#bytesRead += bytes.length;
          if (!this.push(Buffer.from(bytes))) this.#setReading(false);
        });
      },
      drained: () => {
        deliver(this.#completeWrite.bind(this, undefined));
      },
      ended: () => {
        deliver(() => {
          this.#setReading(false);
          this.push(null);
          this.read(0);
        });
      },
      failed: (code, syscall = 'read') => {
        deliver(() => {
          if (this.connecting) this.destroy(systemError('connect', code, target));
          else if (syscall === 'write' && this.#pendingWrite)
            this.#completeWrite(systemError(syscall, code));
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
    return [takeCommandOrigins(this.#connection?.isWithStore !== false), label, execution.site];
  }

  override _write(chunk: Buffer, _encoding: string, done: Done): void {
    this._writev([{ chunk }], done);
  }

  override _writev(chunks: { chunk: Buffer }[], done: Done): void {
    // `end(chunk)` does not call `write`.
    const writes = chunks.map(() => this.#writes.shift() ?? this.#describeWrite());
    this.#idleTimer?.refresh();
    const abandon = () => {
      const message = 'Socket closed before the connection was established';
      done(failure('ERR_SOCKET_CLOSED_BEFORE_CONNECTION', message));
    };
    if (this.connecting) this.once('close', abandon);
    this.#whenConnected((connection) => {
      this.off('close', abandon);
      if (connection === undefined) {
        done(closedError());
        return;
      }
      this.#pendingWrite = bindContext((error) => {
        for (const { chunk } of chunks) this.#bytesSent += chunk.length;
        done(error);
      });
      const outer = execution.site;
      for (const [index, [origins, label, site]] of writes.entries()) {
        execution.site = site;
        callHost(connection.write.bind(connection, chunks[index]!.chunk, origins, label));
      }
      execution.site = outer;
      const { writeError, isFull } = connection;
      if (writeError) this.#completeWrite(systemError('write', writeError));
      else if (isFull) this.#setRef(this.#hasRef);
      else this.#completeWrite();
    });
  }

  #completeWrite(error?: Error): void {
    const done = this.#pendingWrite;
    this.#pendingWrite = undefined;
    this.#setRef(this.#hasRef);
    done?.(error);
  }

  override _final(done: Done): void {
    if (this.connecting) this.once('connect', this._final.bind(this, done));
    else if (this.#connection === undefined) done();
    else {
      callHost(() => this.#connection?.end());
      timerFunctions.setImmediate(done.bind(undefined, null));
    }
  }

  /** As in Node.js, an action whose attempt fails applies to the socket's next connection. */
  #whenConnected(action: (connection: HostSocket | undefined) => void): void {
    if (this.connecting) this.once('connect', this.#whenConnected.bind(this, action));
    else action(this.#connection);
  }

  override _read(): void {
    this.#setReading(true);
  }

  #setReading(isReading: boolean): void {
    this.#isReading = isReading;
    this.#connection?.setPaused(!isReading);
    this.#setRef(this.#hasRef);
  }

  override _destroy(error: Error | null, done: Done): void {
    const connection = this.#connection;
    const write = this.#pendingWrite;
    const wasOpen = connection !== undefined || this.connecting;
    this.connecting = this.#isReading = false;
    this.#idleTimer?.close();
    callHost(() => connection?.close(!this.writableFinished));
    this.#connection = this.#peer = this.#pendingWrite = undefined;
    this.#writes = [];
    keepAlive(this, false);
    done(error);
    if (write)
      timerFunctions.setImmediate(write.bind(undefined, systemError('write', 'ECANCELED')));
    const close = () => this.emit('close', error !== null);
    if (wasOpen)
      runInContext(listenerContext(this.#context), () => timerFunctions.setImmediate(close));
    else nextTick(() => this.emit('close'));
    this.server?._release();
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  resetAndDestroy(): this {
    this.#whenConnected((connection) => {
      connection?.reset();
      this.destroy(connection ? undefined : closedError());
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
    // A socket shortens a delay that is too long, whereas a timer would fire at once.
    const limitedMs = Math.min(delayMs, 0x7fffffff);
    this.#idleTimer = timerFunctions.setTimeout(() => this.emit('timeout'), limitedMs).unref();
    return listener ? this.once('timeout', listener) : this;
  }

  /** No write ever waits for an acknowledgment. */
  setNoDelay(): this {
    return this;
  }

  setKeepAlive(first: unknown = false, ...rest: (number | undefined)[]): this {
    const listed = { enable: first, initialDelay: rest[0], interval: rest[1], count: rest[2] };
    const options = isObject(first) ? (first as typeof listed) : listed;
    const { enable: isEnabled, initialDelay: delayMs = 0 } = options;
    rejectOptions('net.Socket.setKeepAlive', options, ['interval', 'count']);
    const periodMs = delayMs >= KEEP_ALIVE_MS.min ? delayMs : KEEP_ALIVE_MS.default;
    this.#keepAliveMs = isEnabled ? periodMs : undefined;
    if (!this.pending)
      callHost(() => {
        this.#connection!.setKeepAlive(this.#keepAliveMs);
      });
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
    // An open socket that waits for nothing lets the process exit.
    const isWaiting = this.connecting || this.#isReading || this.#pendingWrite !== undefined;
    keepAlive(this, hasRef && isWaiting && this.#connection !== undefined);
    return this;
  }
}

/** @param own the local address of the connection */
function checkRoute({ family, localAddress }: Target, own: string): void {
  if (family === 6 || family === 'IPv6' || ![own, '0.0.0.0', ''].includes(localAddress ?? ''))
    refuse(`net cannot connect with this family or localAddress; the simulation uses ${own}`);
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
