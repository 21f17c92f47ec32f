/** The client side of the module `net`, over the host's simulated connections. */

import { Buffer } from 'buffer';
import { Duplex } from 'stream';
import type { CommandOrigin, HostSocket, SocketEvents } from '../process-types';
import { takeCommandOrigins } from './command-sites';
import { host } from './current-realm';
import { handles, turn } from './event-loop';
import { callHost, currentSite, execution, refuse } from './execution';
import { type Timeout, timerFunctions } from './timers';

type Done = (error?: Error | null) => void;

interface Target {
  readonly allowHalfOpen?: boolean;
  readonly host?: string | undefined;
  readonly port?: unknown;
  readonly path?: string;
  readonly signal?: AbortSignal;
  readonly timeout?: number;
}

class Socket extends Duplex {
  connecting = false;
  remoteAddress: string | undefined;
  remotePort: number | undefined;
  #connection: HostSocket | undefined;
  #isConnected = false;
  #hasRef = true;
  #idleTimer: Timeout | undefined;
  /** The origins of each write that the stream has buffered. */
  readonly #origins: CommandOrigin[][] = [];

  constructor({ allowHalfOpen = false, signal }: Target = {}) {
    super({ allowHalfOpen, emitClose: false, ...(signal && { signal }) });
  }

  connect(...args: unknown[]): this {
    const { host: name = 'localhost', port, path, timeout } = targetOf(args);
    if (path !== undefined) refuse(`the Unix socket ${path} is not available in the simulation`);
    const listener = args.at(-1);
    if (typeof listener === 'function') this.once('connect', listener as () => void);
    const events = this.#events(`${name}:${String(port)}`);
    this.#connection = callHost(() => host.connect(name, Number(port), events, currentSite()));
    if (this.#connection === undefined) {
      refuse(
        `${name}:${String(port)} is not an address in the simulation; pass $REDIS_URL to the program in env or args, and connect to that`,
      );
    }
    Object.assign(this, { connecting: true, remoteAddress: name, remotePort: Number(port) });
    if (timeout !== undefined) this.setTimeout(timeout);
    return this.#setRef(this.#hasRef);
  }

  #events(address: string): SocketEvents {
    const { site } = execution;
    const deliver = (callback: () => void) => {
      if (this.destroyed) return;
      turn(() => {
        this.#idleTimer?.refresh();
        callback();
      }, site);
    };
    return {
      connected: () => {
        deliver(() => {
          this.connecting = false;
          this.#isConnected = true;
          this.emit('connect');
          this.emit('ready');
        });
      },
      data: (bytes) => {
        deliver(() => this.push(Buffer.from(bytes)));
      },
      ended: () => {
        deliver(() => {
          this.push(null);
          this.read(0);
        });
      },
      failed: (code) => {
        const syscall = this.connecting ? 'connect' : 'read';
        const message = this.connecting ? `connect ${code} ${address}` : `read ${code}`;
        deliver(() => this.destroy(Object.assign(new Error(message), { code, syscall })));
      },
    };
  }

  override write(...args: unknown[]): boolean {
    this.#origins.push(takeCommandOrigins());
    return super.write(...(args as [unknown]));
  }

  override _write(chunk: Buffer, _encoding: string, done: Done): void {
    const origins = this.#origins.shift() ?? takeCommandOrigins();
    this.#idleTimer?.refresh();
    // A copy, because the program may reuse its buffer.
    this.#send((connection) => {
      connection.write(new Uint8Array(chunk), origins);
    }, done);
  }

  override _final(done: Done): void {
    this.#send((connection) => {
      connection.end();
    }, done);
  }

  #send(action: (connection: HostSocket) => void, done: Done): void {
    const send = () => {
      callHost(() => {
        action(this.#connection!);
      });
      done();
    };
    if (this.#isConnected) send();
    else this.once('connect', send);
  }

  override _read(): void {
    // The host delivers bytes as they arrive.
  }

  override _destroy(error: Error | null, done: Done): void {
    this.connecting = false;
    this.#idleTimer?.close();
    callHost(() => this.#connection?.close());
    handles.delete(this);
    done(error);
    timerFunctions.setImmediate(() => this.emit('close', error !== null));
  }

  setTimeout(delayMs: number, listener?: () => void): this {
    this.#idleTimer?.close();
    if (delayMs === 0 || this.destroyed) return listener ? this.off('timeout', listener) : this;
    this.#idleTimer = timerFunctions.setTimeout(() => this.emit('timeout'), delayMs).unref();
    return listener ? this.once('timeout', listener) : this;
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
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
    if (hasRef && this.#connection !== undefined && !this.destroyed) handles.add(this);
    else handles.delete(this);
    return this;
  }
}

function targetOf([first, second]: unknown[]): Target {
  if (typeof first === 'object') return first as Target;
  if (typeof first === 'string' && Number.isNaN(Number(first))) return { path: first };
  return { port: first, host: typeof second === 'string' ? second : undefined };
}

const connect = (...args: unknown[]) => new Socket(targetOf(args)).connect(...args);
const isIPv4 = (text: string) => /^((25[0-5]|(2[0-4]|1\d|[1-9]?)\d)(\.(?!$)|$)){4}$/.test(text);
const isIPv6 = (text: string) => text.includes(':') && URL.canParse(`http://[${text}]`);
const isIP = (text: string) => (isIPv4(text) ? 4 : isIPv6(text) ? 6 : 0);

export const net = { Socket, connect, createConnection: connect, isIP, isIPv4, isIPv6 };
