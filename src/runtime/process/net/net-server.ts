/** `net.Server`. */

import { EventEmitter } from 'events';
import type { HostListener, HostSocket, SocketEvents } from '../../machine/system-calls';
import { active, type Context } from '../context';
import { keepAlive, turn } from '../event-loop';
import { execution } from '../execution';
import { listenerContext } from '../failed-assertions';
import { nextTick } from '../jobs';
import { adopt, Socket, targetOf } from './net-socket';
import { failure, portOf, systemError } from '../node-errors';
import { systemCall } from '../system-call';
import { rejectOptions } from '../unsupported';

type Listener = (socket: Socket) => void;

interface Options {
  readonly allowHalfOpen?: boolean;
  readonly highWaterMark?: number;
  readonly keepAlive?: boolean;
  readonly keepAliveInitialDelay?: number;
  readonly pauseOnConnect?: boolean;
}

export class Server extends EventEmitter {
  maxConnections: number | undefined;
  allowHalfOpen: boolean;
  readonly #options: Options;
  #listener: HostListener | undefined;
  /** Node.js binds only after it has looked up the host, even if that is an IP address. */
  #isResolving = false;
  #address = '';
  #connections = 0;
  #hasRef = true;

  constructor(options?: Options | Listener | null, listener?: Listener) {
    super();
    if (typeof options === 'function') {
      listener = options;
      options = {};
    }
    rejectOptions('net', options, ['blockList']);
    this.#options = options ?? {};
    this.allowHalfOpen = this.#options.allowHalfOpen ?? false;
    if (listener) this.on('connection', listener);
  }

  get listening(): boolean {
    return this.#listener !== undefined && !this.#isResolving;
  }

  listen(...args: unknown[]): this {
    if (this.listening) {
      const message = 'Listen method has been called more than once without closing.';
      throw failure('ERR_SERVER_ALREADY_LISTEN', message);
    }
    const callback = args.at(-1);
    if (typeof callback === 'function') this.once('listening', args.pop() as () => void);
    const { host, port: given, signal, reusePort: isShared = false } = targetOf(args);
    const name = host ?? '0.0.0.0';
    // On any other address, this option has no effect.
    if (name === '::') rejectOptions('net', args[0], ['ipv6Only']);
    const port = portOf(given ?? 0);
    const address = (this.#address = name === 'localhost' ? '127.0.0.1' : name);
    const accept = this.#accept.bind(this, execution.site, active.context);
    this.#listener?.close();
    const bound = systemCall((machine) => machine.listen({ address, port, isShared }, accept));
    const listener = (this.#listener = typeof bound === 'string' ? undefined : bound);
    const announce = () => {
      if (this.#listener !== listener) return;
      this.#isResolving = false;
      this.#setRef(this.#hasRef);
      if (typeof bound !== 'string') nextTick(() => this.listening && this.emit('listening'));
      else {
        const error = systemError('listen', bound, { address, port });
        const reason = bound === 'EADDRINUSE' ? 'already in use' : 'not available';
        error.message = error.message.replace(bound, `${bound}: address ${reason}`);
        nextTick(() => this.emit('error', error));
      }
    };
    signal?.addEventListener('abort', () => this.close());
    if (signal?.aborted) nextTick(() => this.close());
    this.#isResolving = true;
    if (host) nextTick(announce);
    else announce();
    return this;
  }

  #accept(site: number, context: Context, connection: HostSocket): SocketEvents {
    const socket = new Socket({ ...this.#options, allowHalfOpen: this.allowHalfOpen });
    const events = adopt(socket, connection, site);
    turn(() => {
      active.context = listenerContext(context);
      if (this.#connections >= (this.maxConnections ?? Infinity)) {
        socket.destroy();
        this.emit('drop', connection.addresses);
        return;
      }
      this.#connections++;
      socket.server = this;
      if (this.#options.pauseOnConnect) socket.pause();
      else socket.read(0);
      this.emit('connection', socket);
    }, site);
    return events;
  }

  /** Called by each socket of this server when it is destroyed. */
  _release(): void {
    this.#connections--;
    this.#closeIfDrained();
  }

  close(callback?: (error?: Error) => void): this {
    const problem = this.listening
      ? []
      : [failure('ERR_SERVER_NOT_RUNNING', 'Server is not running.')];
    if (typeof callback === 'function') this.once('close', callback.bind(undefined, ...problem));
    this.#listener?.close();
    this.#listener = undefined;
    keepAlive(this, false);
    this.#closeIfDrained();
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.listening) await new Promise((resolve) => this.close(resolve));
  }

  #closeIfDrained(): void {
    if (!this.listening && this.#connections === 0) nextTick(() => this.emit('close'));
  }

  address(): { address: string; family: string; port: number } | null {
    if (!this.listening) return null;
    const family = this.#address.includes(':') ? 'IPv6' : 'IPv4';
    return { address: this.#address, family, port: this.#listener!.port };
  }

  getConnections(callback: (...args: unknown[]) => void): this {
    nextTick(callback, null, this.#connections);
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
    keepAlive(this, hasRef && this.listening);
    return this;
  }
}
