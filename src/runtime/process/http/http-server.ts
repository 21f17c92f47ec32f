/** `http.Server` and its responses. */

import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { Buffer } from 'buffer';
import { omitUndefined } from '../../../common/omit-undefined';
import { utcNow } from '../language/date';
import {
  controllerOf,
  IncomingMessage,
  MAX_HEADER_SIZE,
  type Pairs,
  type Part,
  readMessages,
  UNSUPPORTED_OPTIONS,
} from './http-incoming';
import {
  type HeaderList,
  headerPairs,
  linesOf,
  validateHeaderName,
  type HttpSocket,
  OutgoingMessage,
  validateHeaderValue,
} from './http-outgoing';
import { STATUS_CODES } from './http-parser';
import { UpgradeStream } from './upgrade-stream';
import { interleaveJobs } from '../event-loop';
import { nextTick } from '../jobs';
import { net } from '../net/net';
import { failure, integerOf, invalidType, outOfRange } from '../node-errors';
import { monotonicMs, type Timeout, timerFunctions } from '../timers';
import { rejectOptions, unsupportedApi } from '../unsupported';

/** A server keeps an idle connection this much longer than it tells its clients. */
export const KEEP_ALIVE_MARGIN_MS = 1000;

const ERROR_STATUS: Record<string, number> = {
  HPE_HEADER_OVERFLOW: 431,
  ERR_HTTP_REQUEST_TIMEOUT: 408,
};

const isLimit = (timeMs: number) => Number.isFinite(timeMs) && timeMs > 0;

export const labelOf = (method: string, url = '') => `${method} ${url.split('?')[0]!}`;

export class ServerResponse extends OutgoingMessage {
  statusCode = 200;
  statusMessage: string | undefined;
  override sendDate = true;
  maxRequestsOnConnectionReached = false;
  _keepAliveTimeout = 0;
  _maxRequestsPerSocket = 0;
  _expect_continue = false;
  _sent100 = false;
  readonly #onClose = this._emitClose.bind(this);
  /** A router may change the request's URL. */
  readonly #request: string;

  constructor(readonly req: IncomingMessage) {
    super();
    this.useChunkedEncodingByDefault = req.httpVersion !== '1.0';
    this._hasBody = req.method !== 'HEAD';
    this.#request = labelOf(req.method!, req.url);
  }

  _implicitHeader(): void {
    this.writeHead(this.statusCode);
  }

  writeHead(status: number, reason?: string | HeaderList, headers?: HeaderList): this {
    this._requireNoHead('write');
    const code = (this.statusCode = status | 0);
    if (code < 100 || code > 999)
      throw failure('ERR_HTTP_INVALID_STATUS_CODE', `Invalid status code: ${status}`, RangeError);
    if (typeof reason === 'string') this.statusMessage = reason;
    this.statusMessage ??= STATUS_CODES[code] ?? 'unknown';
    validateHeaderValue('statusMessage', this.statusMessage);
    this._setAll(typeof reason === 'string' ? headers : (headers ?? reason));
    if (code < 200 || code === 204 || code === 304) this._hasBody = false;
    if (!this.useChunkedEncodingByDefault && !this.hasHeader('content-length'))
      this.shouldKeepAlive = false;
    // The client may or may not send the body that it has announced.
    if (this._expect_continue && !this._sent100) this.shouldKeepAlive = false;
    const defaults: Pairs = this.sendDate ? [['Date', utcNow()]] : [];
    const invitesMore = this.shouldKeepAlive && !this.maxRequestsOnConnectionReached;
    const max = this._maxRequestsPerSocket > 0 ? `, max=${this._maxRequestsPerSocket}` : '';
    defaults.push(['Connection', invitesMore ? 'keep-alive' : 'close']);
    if (invitesMore && this._keepAliveTimeout > 0 && !this.hasHeader('connection'))
      defaults.push(['Keep-Alive', `timeout=${Math.floor(this._keepAliveTimeout / 1000)}${max}`]);
    const line = `HTTP/1.1 ${code} ${this.statusMessage}`;
    this._storeHead(line, `${code} ${this.#request}`, defaults, this._hasBody);
    return this;
  }

  writeInformation(status: number, headers?: HeaderList | null, done?: () => void): boolean {
    this._requireNoHead('write');
    if (integerOf(status, 'statusCode', 199) < 100) throw outOfRange('statusCode');
    if (status === 101)
      throw failure('ERR_HTTP_INVALID_STATUS_CODE', 'Invalid status code: 101', RangeError);
    const head = `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'unknown'}\r\n`;
    const pairs = headerPairs(headers);
    for (const [name, value] of pairs) {
      validateHeaderName(name);
      validateHeaderValue(name, value);
    }
    this._withSocket((socket) => socket.write(head + linesOf(pairs), 'latin1', done));
    return true;
  }

  writeContinue(done?: () => void): void {
    this.writeInformation(100, null, done);
    this._sent100 = true;
  }

  writeProcessing(done?: () => void): void {
    this.writeInformation(102, null, done);
  }

  assignSocket(socket: HttpSocket): void {
    socket.on('close', this.#onClose)._httpMessage = this;
    this.emit('socket', (this.socket = socket));
    if (socket.writable) this._flush();
  }

  detachSocket(socket: HttpSocket): void {
    this.socket = socket.off('close', this.#onClose)._httpMessage = null;
  }
}

const TIMES_MS = {
  keepAliveTimeout: 5000,
  keepAliveTimeoutBuffer: KEEP_ALIVE_MARGIN_MS,
  headersTimeout: 60_000,
  requestTimeout: 300_000,
  connectionsCheckingInterval: 30_000,
};

const DEFAULTS = {
  ...TIMES_MS,
  maxHeaderSize: MAX_HEADER_SIZE,
  requireHostHeader: true,
  optimizeEmptyRequests: false,
  // eslint-disable-next-line @typescript-eslint/no-unused-vars -- a program's callback gets the request
  shouldUpgradeCallback(this: EventEmitter, _request: IncomingMessage): unknown {
    return this.listenerCount('upgrade') > 0;
  },
  IncomingMessage,
  ServerResponse,
};

/** Nothing can connect to an app, so its `net` has no servers. */
const NetServer = ((net as Partial<typeof net>).Server ??
  unsupportedApi('http.Server')) as typeof net.Server;

export class Server extends NetServer {
  timeout = 0;
  maxRequestsPerSocket = 0;
  declare keepAliveTimeout: number;
  declare keepAliveTimeoutBuffer: number;
  declare headersTimeout: number;
  declare requestTimeout: number;
  declare connectionsCheckingInterval: number;
  shouldUpgradeCallback: typeof DEFAULTS.shouldUpgradeCallback;
  #listeningSinceMs = 0;
  readonly #options: typeof DEFAULTS;
  /** Each function says whether its connection is idle. */
  readonly #connections = new Map<Socket, () => boolean>();

  constructor(...args: unknown[]) {
    const given = omitUndefined({ ...(typeof args[0] === 'object' && args[0]) });
    super({ ...given, allowHalfOpen: true });
    rejectOptions('http', given, UNSUPPORTED_OPTIONS);
    this.#options = { ...DEFAULTS, ...given };
    this.shouldUpgradeCallback = Reflect.get(this.#options, 'shouldUpgradeCallback');
    for (const name of Object.keys(TIMES_MS) as (keyof typeof TIMES_MS)[]) {
      this[name] = this.#options[name];
      if (typeof this[name] !== 'number') throw invalidType(name, 'number');
      if (!Number.isInteger(this[name]) || this[name] < 0) throw outOfRange(name);
    }
    if (!('headersTimeout' in given))
      this.headersTimeout = Math.min(this.headersTimeout, this.requestTimeout);
    if (this.headersTimeout > (this.requestTimeout || Infinity)) throw outOfRange('headersTimeout');
    this.on('listening', () => (this.#listeningSinceMs = monotonicMs()));
    if (typeof args.at(-1) === 'function') this.on('request', args.at(-1) as () => void);
    this.on('connection', this.#serve.bind(this));
  }

  setTimeout(delayMs: number, listener?: () => void): this {
    this.timeout = delayMs;
    return listener ? this.on('timeout', listener) : this;
  }

  override close(callback?: (error?: Error) => void): this {
    this.closeIdleConnections();
    return super.close(callback);
  }

  closeIdleConnections(): void {
    for (const [socket, isIdle] of this.#connections) if (isIdle()) socket.destroy();
  }

  closeAllConnections(): void {
    for (const socket of this.#connections.keys()) socket.destroy();
  }

  #serve(socket: Socket): void {
    /** The unfinished responses. The first one has the socket. */
    const responses: ServerResponse[] = [];
    let requests = 0;
    let upgraded: UpgradeStream | undefined;
    let deadline: Timeout | undefined;
    let startMs: number | undefined;
    rejectOptions('http', this, UNSUPPORTED_OPTIONS);
    // Both limits count from the start of a request, or of the connection. Zero means none.
    const onWait = (part: Part) => {
      deadline?.close();
      startMs = part && (startMs ?? monotonicMs());
      const limits = [this.requestTimeout, part === 'head' ? this.headersTimeout : 0].filter(
        isLimit,
      );
      if (startMs === undefined || limits.length === 0) return;
      // Node.js notices an expired limit only at its next periodic check.
      const dueMs = startMs + Math.min(...limits);
      const periodMs = this.connectionsCheckingInterval || 1;
      const checkMs = dueMs + periodMs - ((dueMs - this.#listeningSinceMs) % periodMs);
      deadline = timerFunctions.setTimeout(expire, checkMs - monotonicMs()).unref();
    };
    const onError = (error: Error & { code?: string }) => {
      socket.off('error', onError).on('error', () => undefined);
      if (this.emit('clientError', error, socket)) return;
      const status = ERROR_STATUS[error.code!] ?? 400;
      if (socket.writable && responses[0]?._headerSent !== true)
        socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]!}\r\nConnection: close\r\n\r\n`);
      socket.destroy(error);
    };
    const onFinish = () => {
      const response = responses.shift()!;
      if (!response.req._consuming && !response.req.readableFlowing) response.req._dump();
      response.detachSocket(socket);
      nextTick(response._emitClose.bind(response));
      if (!response.shouldKeepAlive) socket.end(() => socket.destroy());
      else if (responses.length > 0) responses[0]!.assignSocket(socket);
      else if (isLimit(this.keepAliveTimeout))
        socket.setTimeout(this.keepAliveTimeout + this.keepAliveTimeoutBuffer);
    };
    const listeners = Object.entries({
      error: onError,
      end: () => {
        const error = stopReading();
        if (error) onError(error);
        else socket.end();
      },
      timeout: () => {
        const [response] = responses;
        const request = response?.req.complete === false ? response.req : undefined;
        const heard = [request, response, this].map((each?: EventEmitter) =>
          each?.emit('timeout', socket),
        );
        if (!heard.includes(true)) socket.destroy();
      },
      close: () => {
        deadline?.close();
        this.#connections.delete(socket);
        for (const { req } of responses) {
          req.destroy(failure('ECONNRESET', 'aborted'));
          controllerOf(req).abort();
        }
        for (const waiting of responses.filter((each) => each.socket === null))
          waiting.destroy(failure('ECONNRESET', 'aborted'));
      },
    });
    const expire = () => {
      if (this.listening) onError(failure('ERR_HTTP_REQUEST_TIMEOUT', 'Request timeout'));
    };
    const eventOf = ({ method }: IncomingMessage) => (method === 'CONNECT' ? 'connect' : 'upgrade');
    const stopReading = readMessages(socket, 'request', {
      Message: this.#options.IncomingMessage,
      maxHeaderSize: this.#options.maxHeaderSize,
      onError,
      onWait,
      // A request's 'end' then comes from the parser, and lacks the stores of the handler.
      runJobs: () => {
        if (socket instanceof net.Socket) interleaveJobs();
      },
      onHead: (request, keepsAlive) => {
        if (socket.destroyed) return 'nothing';
        socket.setTimeout(this.timeout);
        if (
          request.upgrade &&
          (request.method === 'CONNECT' || this.shouldUpgradeCallback(request))
        )
          return 'upgrade';
        request.upgrade = false;
        const response = new this.#options.ServerResponse(request).on('finish', onFinish);
        response.shouldKeepAlive = keepsAlive;
        response._maxRequestsPerSocket = this.maxRequestsPerSocket;
        response._keepAliveTimeout = this.keepAliveTimeout;
        const hasBody =
          'content-length' in request.headers || 'transfer-encoding' in request.headers;
        if (this.#options.optimizeEmptyRequests && !hasBody) request._dumpAndCloseReadable();
        if (responses.push(response) === 1) response.assignSocket(socket);
        // Only the requests that pass these two tests count toward `maxRequestsPerSocket`.
        if (request.httpVersion !== '1.1') this.emit('request', request, response);
        else if (request.headers['host'] === undefined && this.#options.requireHostHeader)
          response.writeHead(400, { Connection: 'close' }).end();
        else this.#dispatch(request, response, ++requests);
        // eslint-disable-next-line @typescript-eslint/no-unnecessary-condition -- a listener may destroy it
        return socket.destroyed ? 'nothing' : 'body';
      },
      onUpgradeBody: (request) => {
        if (upgraded) return;
        upgraded = new UpgradeStream(socket, request);
        if (!this.emit('upgrade', request, upgraded, Buffer.alloc(0))) socket.destroy();
      },
      onUpgrade: (request, rest) => {
        onWait(undefined);
        for (const [name, listener] of listeners) socket.off(name, listener);
        this.#connections.delete(socket);
        if (upgraded) upgraded._forward(rest);
        else if (!this.emit(eventOf(request), request, socket, rest)) socket.destroy();
      },
    });
    for (const [name, listener] of listeners) socket.on(name, listener);
    onWait('head');
    this.#connections.set(
      Object.assign(socket.setTimeout(this.timeout), { server: this }),
      () =>
        (startMs === undefined || socket.bytesRead === 0) &&
        responses.every(({ finished }) => finished),
    );
  }

  /** @param count the number of requests on the connection, including this one */
  #dispatch(request: IncomingMessage, response: ServerResponse, count: number): void {
    const { expect } = request.headers;
    const limit = this.maxRequestsPerSocket || Infinity;
    response.maxRequestsOnConnectionReached = count >= limit;
    if (count > limit) {
      this.emit('dropRequest', request, request.socket);
      response.writeHead(503).end();
    } else if (expect === undefined) this.emit('request', request, response);
    else if (/\b100-continue\b/i.test(expect)) {
      response._expect_continue = true;
      if (this.emit('checkContinue', request, response)) return;
      response.writeContinue();
      this.emit('request', request, response);
    } else if (!this.emit('checkExpectation', request, response)) response.writeHead(417).end();
  }
}
