/** What requests and responses have in common when they are sent: headers and framing. */

import type { Socket } from 'node:net';
import { Buffer } from 'buffer';
import { Writable } from 'stream';
import { type Pairs, pairsOf } from './http-incoming';
import { nextTick } from '../jobs';
import { labelNextWrite } from '../net/net';
import { failure } from '../node-errors';
import { rejectOptions } from '../unsupported';

export type Done = (error?: Error | null) => void;
type Value = string | number | readonly string[];
export type HeaderList = Record<string, Value> | readonly Value[];

/** The number of characters of a body that reports show. */
const SUMMARY_LENGTH = 60;

export function validateHeaderName(name: unknown, label = 'Header name'): void {
  if (typeof name === 'string' && /^[\w^`!#$%&'*+.|~-]+$/.test(name)) return;
  const message = `${label} must be a valid HTTP token ["${String(name)}"]`;
  throw failure('ERR_INVALID_HTTP_TOKEN', message, TypeError);
}

export function validateHeaderValue(name: string, value: Value | undefined): void {
  if (value === undefined) {
    const message = `Invalid value "undefined" for header "${name}"`;
    throw failure('ERR_HTTP_INVALID_HEADER_VALUE', message, TypeError);
  }
  if (/[^\t\x20-\x7e\x80-\xff]/.test(String(value)))
    throw failure('ERR_INVALID_CHAR', `Invalid character in header content ["${name}"]`, TypeError);
}

function linesOf(headers: Iterable<readonly [string, Value]>): string {
  let lines = '';
  for (const [name, value] of headers) {
    if (!Array.isArray(value)) lines += `${name}: ${value as string}\r\n`;
    else if (/^cookie$/i.test(name)) lines += `${name}: ${value.join('; ')}\r\n`;
    else for (const each of value) lines += `${name}: ${each}\r\n`;
  }
  return `${lines}\r\n`;
}

function summaryOf(body: Buffer): string {
  const text = body.toString('utf8', 0, 4 * SUMMARY_LENGTH).replace(/\s+/g, ' ');
  const start = text.slice(0, SUMMARY_LENGTH);
  if (/[\p{Cc}\uFFFD]/u.test(start)) return `${body.length} bytes`;
  return start === text ? text : `${start}...`;
}

export abstract class OutgoingMessage extends Writable {
  socket: Socket | null = null;
  shouldKeepAlive = true;
  chunkedEncoding = false;
  useChunkedEncodingByDefault = true;
  strictContentLength = false;
  sendDate = false;
  finished = false;
  /** Middleware reads these two, and calls `_implicitHeader`. */
  _header: string | null = null;
  _hasBody = true;
  /** Known if `end` supplies the whole body. */
  protected _contentLength: number | null = null;
  readonly #headers = new Map<string, readonly [string, Value]>();
  #trailers: Pairs<Value> = [];
  /** The name in faults and reports, while the head has not been sent. */
  #label: string | undefined;
  #isComplete = false;

  abstract _implicitHeader(): void;

  get headersSent(): boolean {
    return this._header !== null;
  }

  get connection(): Socket | null {
    return this.socket;
  }

  protected _requireNoHead(action: string): void {
    const message = `Cannot ${action} headers after they are sent to the client`;
    if (this._header !== null) throw failure('ERR_HTTP_HEADERS_SENT', message);
  }

  setHeader(name: string, value: Value): this {
    this._requireNoHead('set');
    validateHeaderName(name);
    validateHeaderValue(name, value);
    this.#headers.set(name.toLowerCase(), [name, value]);
    return this;
  }

  appendHeader(name: string, value: Value): this {
    const old = this.getHeader(name);
    return this.setHeader(name, old === undefined ? value : ([old, value].flat() as string[]));
  }

  setHeaders(headers: Iterable<[string, Value]>): this {
    return this._setAll([...headers]);
  }

  /** Takes an object, a list of pairs, or a list in which names and values alternate. */
  protected _setAll(headers?: HeaderList | Pairs<Value> | null): this {
    let pairs = Object.entries(headers ?? {}) as Pairs<Value>;
    if (Array.isArray(headers))
      pairs = Array.isArray(headers[0]) ? headers : pairsOf(headers as Value[]);
    for (const [name] of pairs) this.removeHeader(name);
    for (const [name, value] of pairs) this.appendHeader(name, value);
    return this;
  }

  removeHeader(name: string): void {
    this._requireNoHead('remove');
    this.#headers.delete(name.toLowerCase());
  }

  getHeader(name: string): Value | undefined {
    return this.#headers.get(name.toLowerCase())?.[1];
  }

  hasHeader(name: string): boolean {
    return this.#headers.has(name.toLowerCase());
  }

  getHeaderNames(): string[] {
    return [...this.#headers.keys()];
  }

  getRawHeaderNames(): string[] {
    return Array.from(this.#headers.values(), ([name]) => name);
  }

  getHeaders(): object {
    const entries = Array.from(this.#headers, ([key, [, value]]) => [key, value] as const);
    return Object.setPrototypeOf(Object.fromEntries(entries), null) as object;
  }

  addTrailers(trailers: Record<string, Value> | Pairs<Value>): void {
    this.#trailers = Array.isArray(trailers) ? trailers : Object.entries(trailers);
  }

  /**
   * Fixes the head, which is sent with the first bytes of the body.
   * @param defaults headers to add, unless the program has set them
   * @param framesBody whether to add a header that says where the body ends
   */
  protected _storeHead(line: string, label: string, defaults: Pairs, framesBody: boolean): void {
    rejectOptions('http', this, ['strictContentLength']);
    const added = defaults.filter(([name]) => !this.hasHeader(name));
    if (
      framesBody &&
      this.useChunkedEncodingByDefault &&
      !this.hasHeader('content-length') &&
      !this.hasHeader('transfer-encoding')
    ) {
      this.chunkedEncoding = this._contentLength === null;
      if (this.chunkedEncoding) added.push(['Transfer-Encoding', 'chunked']);
      else added.push(['Content-Length', String(this._contentLength)]);
    }
    if (/\bchunked\b/i.test(String(this.getHeader('transfer-encoding'))))
      this.chunkedEncoding = this._hasBody;
    if (/\bclose\b/i.test(String(this.getHeader('connection')))) this.shouldKeepAlive = false;
    this._header = `${line}\r\n${linesOf([...this.#headers.values(), ...added])}`;
    this.#label = label;
  }

  flushHeaders(): void {
    if (!this.finished) this.write('');
  }

  setTimeout(delayMs: number, listener?: () => void): this {
    // As in Node.js, the limit does not cover the wait for a connection.
    this._withSocket((socket) =>
      socket.connecting
        ? socket.once('connect', () => socket.setTimeout(delayMs))
        : socket.setTimeout(delayMs),
    );
    return listener ? this.on('timeout', listener) : this;
  }

  protected _withSocket(use: (socket: Socket) => unknown): void {
    if (this.socket) use(this.socket);
    else this.once('socket', use);
  }

  override write(...args: unknown[]): boolean {
    if (this.finished) return this.#rejectWrite(args.at(-1));
    if (this._header === null) this._implicitHeader();
    // The writes of one tick leave together.
    if (this.writableCorked === 0) {
      this.cork();
      nextTick(this.uncork.bind(this));
    }
    return super.write(...(args as [unknown]));
  }

  override end(...args: unknown[]): this {
    const [chunk, encoding] = args.filter((each) => typeof each !== 'function');
    if (this.finished && chunk) this.#rejectWrite(args.at(-1));
    if (this.finished) return chunk ? this : super.end(...(args as []));
    if (this._header === null) {
      this._contentLength = Buffer.byteLength((chunk ?? '') as string, encoding as BufferEncoding);
      this._implicitHeader();
    }
    this.finished = true;
    this.cork();
    return super.end(...(args as []));
  }

  /** Unlike other streams, a message survives this error. */
  #rejectWrite(callback: unknown): false {
    const error = failure('ERR_STREAM_WRITE_AFTER_END', 'write after end');
    nextTick(() => {
      if (typeof callback === 'function') (callback as Done)(error);
      if (!this.destroyed) this.emit('error', error);
    });
    return false;
  }

  override _writev(chunks: { chunk: Buffer }[], done: Done): void {
    const body = Buffer.concat(this._hasBody ? chunks.map(({ chunk }) => chunk) : []);
    const isChunk = this.chunkedEncoding && body.length > 0;
    // A stream passes all that it has buffered, so nothing follows these chunks after `end`.
    this.#isComplete = this.finished;
    const label = this.#label;
    this.#label = undefined;
    const before =
      (label ? this._header! : '') + (isChunk ? `${body.length.toString(16)}\r\n` : '');
    let after = isChunk ? '\r\n' : '';
    if (this.chunkedEncoding && this.finished) after += `0\r\n${linesOf(this.#trailers)}`;
    const bytes = Buffer.concat([
      Buffer.from(before, 'latin1'),
      body,
      Buffer.from(after, 'latin1'),
    ]);
    this._withSocket((socket) => {
      // A failure of the socket destroys the message, which reports it.
      const written: Done = (error) => {
        if (error && !this.destroyed) this.once('close', done.bind(undefined, error));
        else done(error);
      };
      if (label) labelNextWrite(socket, { name: label, summary: summaryOf(body) });
      if (!socket.writable) written(failure('ERR_STREAM_DESTROYED', 'The socket is closed'));
      else if (bytes.length === 0) done();
      else socket.write(bytes, written);
    });
  }

  override _final(done: Done): void {
    if (this.#isComplete) done();
    else this._writev([], done);
  }
}

// Unlike other streams, a message can be ended after its connection has closed.
Object.defineProperty(OutgoingMessage.prototype, 'writableEnded', {
  get(this: OutgoingMessage) {
    return this.finished;
  },
});
