/** `http.request`. */

import { Buffer } from 'buffer';
import { finished } from 'stream';
import type { EndCall } from '../../process-types';
import { abortError, type AbortSignal } from '../utilities/abort';
import { active, bindContext, runInContext } from '../context';
import { host as simulator } from '../current-realm';
import { currentSite } from '../execution';
import { Agent, type Connect, connectWith, globalAgent, type Target } from './http-agent';
import {
  IncomingMessage,
  MAX_HEADER_SIZE,
  type Pairs,
  readMessages,
  UNSUPPORTED_OPTIONS,
} from './http-incoming';
import {
  type HeaderList,
  type HttpSocket,
  OutgoingMessage,
  validateHeaderName,
} from './http-outgoing';
import { labelOf } from './http-server';
import { nextTick } from '../jobs';
import { renewContext } from '../net/net';
import { failure } from '../node-errors';
import { rejectOptions } from '../unsupported';
import { urlToHttpOptions } from '../utilities/url';

interface Options extends Target {
  readonly protocol?: string;
  readonly hostname?: string;
  readonly defaultPort?: number;
  readonly socketPath?: string;
  readonly method?: string;
  readonly path?: string;
  readonly headers?: HeaderList;
  readonly auth?: string;
  readonly setHost?: boolean;
  readonly setDefaultHeaders?: boolean;
  readonly maxHeaderSize?: number;
  readonly agent?: Agent | false | null;
  readonly createConnection?: Connect;
  readonly signal?: AbortSignal;
}

const USUALLY_WITHOUT_BODY = /^(GET|HEAD|DELETE|OPTIONS|TRACE|CONNECT)$/;

const hangUp = () => failure('ECONNRESET', 'socket hang up');

const aborted = (cause?: Error) =>
  Object.assign(new Error('aborted', cause && { cause }), { code: 'ECONNRESET' });

function optionsOf([first, second]: unknown[]): Options {
  const url = typeof first === 'string' ? new URL(first) : first;
  const isTunnel = /^connect$/i.test((second as Options | undefined)?.method ?? '');
  // The target of a tunnel, such as `a:80`, has no slash.
  const target = url instanceof URL && isTunnel && { path: url.pathname.slice(1) + url.search };
  const given =
    url instanceof URL ? { ...urlToHttpOptions(url), ...target, ...(second as object) } : url;
  // Libraries pass null or an empty string for what a URL lacks.
  const entries = Object.entries(given ?? {});
  return Object.fromEntries(entries.filter(([, value]) => value !== null && value !== ''));
}

export class ClientRequest extends OutgoingMessage {
  method: string;
  readonly host: string;
  readonly protocol: string;
  readonly agent: Agent | undefined;
  res: IncomingMessage | null = null;
  aborted = false;
  reusedSocket = false;
  readonly #options: Options;
  /** A request that waits for a socket gets it in the context of another. */
  readonly #context = active.context;
  #endCall: EndCall | undefined;
  #path = '/';
  /** The first error of the socket. */
  #error: Error | undefined;

  constructor(...args: unknown[]) {
    super();
    const options = (this.#options = optionsOf(args));
    const { agent, createConnection, auth, method = 'GET', path = '/' } = options;
    if (agent === false) this.agent = new Agent();
    else this.agent = agent ?? (createConnection ? undefined : globalAgent.get());
    const expected = this.agent?.protocol ?? 'http:';
    this.protocol = options.protocol ?? 'http:';
    if (this.protocol !== expected) {
      const message = `Protocol "${this.protocol}" not supported. Expected "${expected}"`;
      throw failure('ERR_INVALID_PROTOCOL', message, TypeError);
    }
    this.path = path;
    validateHeaderName(method, 'Method');
    this.method = method.toUpperCase();
    this._highWaterMark = options.highWaterMark ?? this._highWaterMark;
    const host = (this.host = options.hostname ?? options.host ?? 'localhost');
    this.#endCall = simulator.onRequest?.(host, labelOf(this.method, path), currentSite());
    const defaultPort = options.defaultPort ?? this.agent?.defaultPort ?? 80;
    const port = Number(options.port ?? defaultPort);
    this._setAll(options.headers);
    const name = host.includes(':') ? `[${host}]` : host;
    const authority = port === defaultPort ? name : `${name}:${port}`;
    if ((options.setHost ?? options.setDefaultHeaders) !== false && !this.hasHeader('host'))
      this.setHeader('Host', this.method === 'CONNECT' && options.path ? path : authority);
    if (auth !== undefined && !this.hasHeader('authorization'))
      this.setHeader('Authorization', `Basic ${Buffer.from(auth).toString('base64')}`);
    this.shouldKeepAlive =
      !!this.agent && (this.agent.keepAlive || this.agent.maxSockets < Infinity);
    if (typeof args.at(-1) === 'function') this.once('response', args.at(-1) as () => void);
    const { signal } = options;
    const abort = () => this.destroy(abortError(signal));
    if (signal?.aborted) abort();
    else if (signal) {
      signal.addEventListener('abort', abort);
      finished(this, () => {
        signal.removeEventListener('abort', abort);
      });
    }
    if (this.hasHeader('expect')) this.flushHeaders();
    const overrides = { host, port, path: options.socketPath, signal: undefined };
    // V8 is slow to add properties to a copy that a spread has made.
    const target = Object.assign({}, options, overrides);
    if (this.agent) this.agent.addRequest(this, target);
    else {
      connectWith(createConnection!, target, (error, socket) => {
        this.onSocket(socket, error);
      });
    }
  }

  get path(): string {
    return this.#path;
  }

  set path(path: string) {
    const message = 'Request path contains unescaped characters';
    if (/[^\x21-\xff]/.test(path)) throw failure('ERR_UNESCAPED_CHARACTERS', message, TypeError);
    this.#path = path;
  }

  _implicitHeader(): void {
    for (const each of [this, this.#options]) rejectOptions('http', each, UNSUPPORTED_OPTIONS);
    const defaults: Pairs = [['Connection', this.shouldKeepAlive ? 'keep-alive' : 'close']];
    const line = `${this.method} ${this.path} HTTP/1.1`;
    const label = labelOf(this.method, this.path);
    if (this.#options.setDefaultHeaders === false) this._storeHead(line, label, [], false);
    else this._storeHead(line, label, defaults, !USUALLY_WITHOUT_BODY.test(this.method));
  }

  onSocket(socket: HttpSocket | undefined, error?: Error | null): void {
    runInContext(this.#context, () => {
      // The socket may fail before the next tick.
      const release = socket && this.#listenTo(socket);
      if (socket) renewContext(Object.assign(socket, { _httpMessage: this }));
      nextTick(() => {
        if (socket && !this.destroyed) {
          this.emit('socket', (this.socket = socket));
          if (socket.writable) this._flush();
          return;
        }
        release?.();
        if (socket?.emit('free') === false) socket.destroy();
        this.#settle('failed');
        error ??= this.errored ?? (this.aborted ? null : hangUp());
        if (error && !socket?._hadError) this.emit('error', error);
        this._emitClose();
      });
    });
  }

  /** Tells the simulator how the request ended. Only the first outcome counts. */
  #settle(...outcome: Parameters<EndCall>): void {
    this.#endCall?.(...outcome);
    this.#endCall = undefined;
  }

  /** Returns a function that leaves the socket to its next user. */
  #listenTo(socket: HttpSocket): () => void {
    const disconnect = (error?: Error) => {
      if (!this.res && !socket._hadError) error ??= hangUp();
      this.#settle('failed');
      if (error) {
        socket._hadError = true;
        this.emit('error', error);
      }
      stopReading();
      socket.destroy();
    };
    const onSystemEvent = bindContext(disconnect);
    const listeners = Object.entries({
      // An error from `destroy` has the context of that call.
      error: (error: Error) => {
        this.#error ??= error;
        ('syscall' in Object(error) ? onSystemEvent : disconnect)(error);
      },
      end: onSystemEvent,
      close: bindContext(() => {
        this.destroyed = true;
        if (!this.res) disconnect();
        else if (!this.res.complete) this.res.destroy(aborted(this.errored ?? this.#error));
        this._emitClose();
        stopReading();
      }),
      timeout: bindContext(() => [this.emit('timeout'), this.res?.emit('timeout')]),
    });
    const release = () => {
      stopReading();
      for (const [name, listener] of listeners) socket.off(name, listener);
    };
    const onEnd = () => {
      if (!this.shouldKeepAlive) {
        if (socket.writable) socket.end(() => socket.destroy());
      } else if (!this.writableFinished)
        this.once('finish', () => {
          if (!this.destroyed) onEnd();
        });
      else {
        release();
        this.destroyed = true;
        this.res!.socket = null;
        nextTick(() => {
          this._emitClose();
          socket.emit('free');
        });
      }
    };
    const stopReading = readMessages(socket, 'response', {
      Message: IncomingMessage,
      maxHeaderSize: this.#options.maxHeaderSize ?? MAX_HEADER_SIZE,
      onError: (error) => {
        socket.destroy();
        disconnect(error);
      },
      onHead: (response, keepsAlive) => {
        const status = response.statusCode!;
        if (this.res) {
          socket.destroy();
          return 'nothing';
        }
        if ((response.upgrade ||= this.method === 'CONNECT')) return 'upgrade';
        else if (status >= 100 && status < 200 && status !== 101) {
          if (status === 100) this.emit('continue');
          this.emit('information', response);
        } else {
          this.shouldKeepAlive &&= keepsAlive;
          this.#settle();
          this.res = Object.assign(response, { req: this }).on('end', onEnd);
          if (this.aborted || !this.emit('response', response)) response._dump();
          if (this.method === 'HEAD') return 'no body';
        }
        return 'body';
      },
      onUpgrade: (response, rest) => {
        release();
        this.#settle();
        this.res = response;
        socket._httpMessage = null;
        socket.emit('agentRemove');
        const event = this.method === 'CONNECT' ? 'connect' : 'upgrade';
        if (!this.emit(event, response, socket, rest)) socket.destroy();
        this._emitClose();
      },
    });
    for (const [name, listener] of listeners) socket.on(name, listener);
    if (this.#options.timeout !== undefined) socket.setTimeout(this.#options.timeout);
    return release;
  }

  /** As in Node.js, an upload stalls if the whole response arrives first. */
  protected override _onDrained(): void {
    if (!this.res?.complete) super._onDrained();
  }

  override destroy(error?: Error): this {
    this.#settle('was aborted');
    if (!this.destroyed) this.res?._dump();
    return super.destroy(error);
  }

  /** A finished exchange leaves its socket to the next request. */
  protected override _disconnect(error: Error | undefined): void {
    if (!this.writableFinished || !this.res?.complete) this.socket?.destroy(error);
  }

  abort(): void {
    if (!this.aborted) nextTick(() => this.emit('abort'));
    this.aborted = true;
    this.destroy();
  }

  setNoDelay(isEnabled?: boolean): void {
    this._withSocket((socket) => socket.setNoDelay(isEnabled));
  }

  setSocketKeepAlive(isEnabled?: boolean, delayMs?: number): void {
    this._withSocket((socket) => socket.setKeepAlive(isEnabled, delayMs));
  }
}
