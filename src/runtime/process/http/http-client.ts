/** `http.request`. */

import type { Socket } from 'node:net';
import { Buffer } from 'buffer';
import type { EndCall } from '../../process-types';
import { abortable, type AbortSignal } from '../utilities/abort';
import { active, bindContext, runInContext } from '../context';
import { host as simulator } from '../current-realm';
import { currentSite } from '../execution';
import { Agent, type Connect, connectWith, globalAgent, type Target } from './http-agent';
import {
  IncomingMessage,
  MAX_HEADER_SIZE,
  NEXT,
  type Pairs,
  readMessages,
  UNSUPPORTED_OPTIONS,
} from './http-incoming';
import { type Done, type HeaderList, OutgoingMessage, validateHeaderName } from './http-outgoing';
import { KEEP_ALIVE_MARGIN_MS, labelOf } from './http-server';
import { nextTick } from '../jobs';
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
  readonly maxHeaderSize?: number;
  readonly agent?: Agent | false | null;
  readonly createConnection?: Connect;
  readonly signal?: AbortSignal;
}

const USUALLY_WITHOUT_BODY = /^(GET|HEAD|DELETE|OPTIONS|TRACE|CONNECT)$/;

function optionsOf([first, second]: unknown[]): Options {
  const url = typeof first === 'string' ? new URL(first) : first;
  const given = url instanceof URL ? { ...urlToHttpOptions(url), ...(second as object) } : url;
  // Libraries pass null or an empty string for what a URL lacks.
  const entries = Object.entries(given ?? {});
  return Object.fromEntries(entries.filter(([, value]) => value !== null && value !== ''));
}

export class ClientRequest extends OutgoingMessage {
  method: string;
  path: string;
  readonly host: string;
  readonly protocol: string;
  readonly agent: Agent | undefined;
  res: IncomingMessage | null = null;
  aborted = false;
  reusedSocket = false;
  readonly #options: Options;
  /** Whether the socket now belongs to the agent, or to the protocol of an upgrade. */
  #isReleased = false;
  /** A pooled socket has the context of the request that opened it. */
  readonly #context = active.context;
  readonly #endCall: EndCall | undefined;

  constructor(...args: unknown[]) {
    super({ autoDestroy: false });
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
    if (/[^\x21-\xff]/.test(path)) {
      const message = 'Request path contains unescaped characters';
      throw failure('ERR_UNESCAPED_CHARACTERS', message, TypeError);
    }
    validateHeaderName(method, 'Method');
    [this.method, this.path] = [method.toUpperCase(), path];
    const host = (this.host = options.hostname ?? options.host ?? 'localhost');
    this.#endCall = simulator.onRequest?.(host, labelOf(this.method, path), currentSite());
    const defaultPort = options.defaultPort ?? this.agent?.defaultPort ?? 80;
    const port = Number(options.port ?? defaultPort);
    this._setAll(options.headers);
    const name = host.includes(':') ? `[${host}]` : host;
    if (options.setHost !== false && !this.hasHeader('host'))
      this.setHeader('Host', port === defaultPort ? name : `${name}:${port}`);
    if (auth !== undefined && !this.hasHeader('authorization'))
      this.setHeader('Authorization', `Basic ${Buffer.from(auth).toString('base64')}`);
    this.shouldKeepAlive =
      !!this.agent && (this.agent.keepAlive || this.agent.maxSockets < Infinity);
    if (typeof args.at(-1) === 'function') this.once('response', args.at(-1) as () => void);
    if (options.signal) {
      const untilClosed = (resolve: (value: unknown) => void) =>
        this.on('close', resolve).off.bind(this, 'close', resolve);
      abortable(options.signal, untilClosed).catch((error: unknown) =>
        this.destroy(error as Error),
      );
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

  _implicitHeader(): void {
    for (const each of [this, this.#options]) rejectOptions('http', each, UNSUPPORTED_OPTIONS);
    const defaults: Pairs = [['Connection', this.shouldKeepAlive ? 'keep-alive' : 'close']];
    const [line, label] = [`${this.method} ${this.path} HTTP/1.1`, labelOf(this.method, this.path)];
    this._storeHead(line, label, defaults, !USUALLY_WITHOUT_BODY.test(this.method));
  }

  onSocket(socket: Socket | undefined, error?: Error | null): void {
    // The socket may fail before the next tick.
    if (socket && !this.destroyed) runInContext(this.#context, this.#listenTo.bind(this, socket));
    nextTick(() => {
      if (!socket) this.destroy(error!);
      else if (this.destroyed) socket.destroy();
      else this.emit('socket', (this.socket = socket));
    });
  }

  #listenTo(socket: Socket): void {
    const listeners = Object.entries<(error: Error) => unknown>({
      error: (error: Error) => this.destroy(error),
      end: () => socket.destroy(),
      close: () => this.destroy(),
      timeout: () => [this, this.res].map((each) => each?.emit('timeout')),
    }).map(([name, listener]) => [name, bindContext(listener)] as const);
    const release = () => {
      stopReading();
      for (const [name, listener] of listeners) socket.off(name, listener);
      this.#isReleased = true;
    };
    const onEnd = () => {
      if (this.destroyed) return;
      if (!this.writableFinished) this.once('finish', onEnd);
      else if (!this.shouldKeepAlive || !socket.writable) socket.end(() => socket.destroy());
      else {
        release();
        this.destroy();
        const hint = /^timeout=(\d+)/.exec(this.res!.headers['keep-alive'] ?? '')?.[1];
        const serverMs = Number(hint ?? Infinity) * 1000 - KEEP_ALIVE_MARGIN_MS;
        if (serverMs <= 0) socket.destroy();
        else socket.setTimeout(Math.min(this.agent?.options.timeout ?? 0, serverMs)).emit('free');
      }
    };
    const stopReading = readMessages(socket, 'RESPONSE', {
      Message: IncomingMessage,
      maxHeaderSize: this.#options.maxHeaderSize ?? MAX_HEADER_SIZE,
      onError: (error) => this.destroy(error),
      onHead: (response, keepsAlive) => {
        const status = response.statusCode!;
        if (response.upgrade || this.method === 'CONNECT') return NEXT.upgrade;
        if (status === 100) this.emit('continue');
        if (status < 200) this.emit('information', response);
        if (status < 200 || this.destroyed) return NEXT.noBody;
        const hasBody = this.method !== 'HEAD' && status !== 304 && status !== 204;
        this.shouldKeepAlive &&= keepsAlive;
        this.#endCall?.();
        this.res = Object.assign(response, { req: this }).on('end', onEnd);
        if (!this.emit('response', response)) response.resume();
        return hasBody ? NEXT.body : NEXT.noBody;
      },
      onUpgrade: (response, rest) => {
        release();
        this.#endCall?.();
        this.res = response;
        socket.emit('agentRemove');
        const event = this.method === 'CONNECT' ? 'connect' : 'upgrade';
        if (!this.emit(event, response, socket, rest)) socket.destroy();
        this.destroy();
      },
    });
    for (const [name, listener] of listeners) socket.on(name, listener);
    if (this.#options.timeout !== undefined) socket.setTimeout(this.#options.timeout);
  }

  override _destroy(error: Error | null, done: Done): void {
    if (this.res === null) this.#endCall?.(this.socket?.destroyed ? 'failed' : 'was aborted');
    if (!this.#isReleased) this.socket?.destroy();
    if (this.res?.complete === false) this.res.destroy(failure('ECONNRESET', 'aborted'));
    const isQuiet = this.res !== null || (this.aborted && this.socket === null);
    done(error ?? (isQuiet ? null : failure('ECONNRESET', 'socket hang up')));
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
