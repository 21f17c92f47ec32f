/** What requests and responses have in common when they are sent: headers and framing. */

import type { Socket } from 'node:net';
import { Buffer } from 'buffer';
import { getDefaultHighWaterMark, Stream } from 'stream';
import { type Pairs, pairsOf } from './http-incoming';
import { nextTick } from '../jobs';
import { labelNextWrite } from '../net/net';
import { failure, invalidType } from '../node-errors';
import { rejectOptions } from '../unsupported';

/** Packages that shut a server down read `_httpMessage` to tell whether a connection is busy. */
export type HttpSocket = Socket & { _httpMessage?: OutgoingMessage | null; _hadError?: boolean };
type Done = (error?: Error | null) => void;
type Value = string | number | readonly string[];
export type HeaderList = Record<string, Value> | readonly Value[];

/** The number of characters of a body that reports show. */
const SUMMARY_LENGTH = 60;

export const isToken = (text: string) => /^[\w^`!#$%&'*+.|~-]+$/.test(text);

export function validateHeaderName(name: unknown, label = 'Header name'): void {
  if (typeof name === 'string' && isToken(name)) return;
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

/** Takes an object, a list of pairs, or a list in which names and values alternate. */
export function headerPairs(headers?: HeaderList | Pairs<Value> | null): Pairs<Value> {
  if (!Array.isArray(headers)) return Object.entries(headers ?? {});
  return Array.isArray(headers[0]) ? headers : pairsOf(headers as Value[]);
}

export function linesOf(headers: Iterable<readonly [string, Value]>): string {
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

const destroyed = (method: string) =>
  failure('ERR_STREAM_DESTROYED', `Cannot call ${method} after a stream was destroyed`);
const latin1 = (text: string) => Buffer.from(text, 'latin1');
const callbackOf = (args: unknown[]) =>
  args.find((each) => typeof each === 'function') as Done | undefined;

/** It is not a `Writable`: a failed write does not destroy it, and its socket decides when it closes. */
export abstract class OutgoingMessage extends Stream {
  socket: HttpSocket | null = null;
  writable = true;
  destroyed = false;
  errored: Error | null | undefined = null;
  writableCorked = 0;
  writableObjectMode = false;
  /** The number of bytes that have not been passed to the socket. */
  outputSize = 0;
  /** `stream` recognizes a message by these four. */
  _closed = false;
  _defaultKeepAlive = true;
  _removedConnection = false;
  _removedContLen = false;
  _headerSent = false;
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
  /** The writes of one tick leave together. `body` is the part of `bytes` that reports show. */
  readonly #output: { bytes: Buffer[]; body: Buffer; done: Done | undefined }[] = [];
  /** The writes that will form one chunk of the chunked encoding, once the message is uncorked. */
  #chunk: { readonly parts: Buffer[]; readonly callbacks: Done[]; size: number } | undefined;
  #needsDrain = false;
  /** How sending the last bytes has ended: null for success. */
  #outcome: Error | null | undefined;
  readonly #endCallbacks: Done[] = [];
  /** It applies while the message has no socket. */
  protected _highWaterMark = getDefaultHighWaterMark(false);

  abstract _implicitHeader(): void;

  get headersSent(): boolean {
    return this._header !== null;
  }

  get connection(): Socket | null {
    return this.socket;
  }

  get closed(): boolean {
    return this._closed;
  }

  get writableEnded(): boolean {
    return this.finished;
  }

  get writableFinished(): boolean {
    return this.#outcome === null;
  }

  get writableLength(): number {
    const size = this.#chunk?.size ?? 0;
    const head = this._headerSent ? '' : (this._header ?? '');
    const chunkSize = size && size + `${head}${size.toString(16)}\r\n\r\n`.length;
    return this.outputSize + chunkSize + (this.socket?.writableLength ?? 0);
  }

  get writableHighWaterMark(): number {
    return this.socket?.writableHighWaterMark ?? this._highWaterMark;
  }

  get writableNeedDrain(): boolean {
    return this.#needsDrain && !this.destroyed && !this.finished;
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

  protected _setAll(headers?: HeaderList | Pairs<Value> | null): this {
    const pairs = headerPairs(headers);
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
    if (this._header === null) this._implicitHeader();
    this.#enqueue(latin1(''));
    this._flush();
  }

  setTimeout(delayMs: number, listener?: () => void): this {
    // The socket may belong to another request by now.
    if (this.destroyed) return this;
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

  cork(): void {
    this.writableCorked++;
  }

  uncork(): void {
    if (this.writableCorked > 0) this.writableCorked--;
    if (this.writableCorked === 0) this.#endChunk();
    this._flush();
  }

  write(chunk: unknown, ...rest: unknown[]): boolean {
    const body = bodyOf(chunk, rest[0]);
    const done = callbackOf(rest);
    if (this.finished || this.destroyed) return this.#rejectWrite(done);
    if (this._header === null) this._implicitHeader();
    if (!this._hasBody) {
      if (done) nextTick(done.bind(undefined, undefined));
      return true;
    }
    if (this.socket && this.writableCorked === 0) {
      this.cork();
      nextTick(this.uncork.bind(this));
    }
    const isBuffered = this.#addToChunk(body, done);
    if (!isBuffered) this.#enqueue(body, done);
    const isOpen = isBuffered || !this.socket?.destroyed;
    const hasRoom = isOpen && this.writableLength < this.writableHighWaterMark;
    this.#needsDrain ||= !hasRoom;
    return hasRoom;
  }

  end(...args: unknown[]): this {
    const done = callbackOf(args);
    const hasChunk = !!args[0] && args[0] !== done;
    if (this.finished && hasChunk) {
      if (!this.destroyed) this.#rejectWrite(done);
    } else if (done) this.#awaitEnd(done);
    if (this.finished) return this;
    const body = bodyOf(hasChunk && !this.destroyed ? args[0] : '', args[1]);
    if (this._header === null && !(hasChunk && this.destroyed)) {
      this._contentLength = body.length;
      this._implicitHeader();
    }
    const rest = !this._hasBody || this.#addToChunk(body) ? latin1('') : body;
    this.#endChunk();
    const finish = this.#finish.bind(this);
    const last = this.chunkedEncoding ? `0\r\n${linesOf(this.#trailers)}` : '';
    if (this._headerSent && !hasChunk && !last && this.writableLength === 0)
      nextTick(finish.bind(undefined, undefined));
    else this.#enqueue(rest, finish, last);
    this.finished = true;
    this.writableCorked = 0;
    this._flush();
    return this;
  }

  destroy(error?: Error): this {
    if (this.destroyed) return this;
    this.destroyed = true;
    this.errored = error;
    this.#endChunk();
    this._disconnect(error);
    return this;
  }

  protected _disconnect(error: Error | undefined): void {
    if (this.socket) this.socket.destroy(error);
    else nextTick(this._emitClose.bind(this));
  }

  _emitClose(): void {
    if (this._closed) return;
    this.destroyed = this._closed = true;
    this.emit('close');
  }

  protected _onDrained(): void {
    this.#needsDrain = false;
    this.emit('drain');
  }

  #awaitEnd(done: Done): void {
    if (this.#outcome === undefined) this.#endCallbacks.push(done);
    else if (this.#outcome) nextTick(done.bind(undefined, this.#outcome));
    else
      done(failure('ERR_STREAM_ALREADY_FINISHED', 'Cannot call end after a stream was finished'));
  }

  #finish(error?: Error | null): void {
    error ??= this.errored ?? this.socket?.errored;
    const outcome = (this.#outcome = error ?? (this.socket?._hadError ? destroyed('end') : null));
    for (const done of this.#endCallbacks.splice(0)) done(outcome);
    if (outcome === null) this.emit('finish');
  }

  /** Returns whether the write has become part of a chunk. */
  #addToChunk(body: Buffer, done?: Done): boolean {
    const isPart = body.length > 0 || this.#chunk !== undefined;
    if (!this.chunkedEncoding || this.writableCorked === 0 || !isPart) return false;
    const chunk = (this.#chunk ??= { parts: [], callbacks: [], size: 0 });
    chunk.parts.push(body);
    chunk.size += body.length;
    if (done) chunk.callbacks.push(done);
    return true;
  }

  #endChunk(): void {
    if (this.#chunk === undefined) return;
    const { parts, callbacks } = this.#chunk;
    const done: Done = (error) => {
      for (const callback of callbacks) callback(error);
    };
    this.#chunk = undefined;
    if (this.destroyed || this.socket?.destroyed)
      nextTick(done.bind(undefined, this.errored ?? this.socket?.errored ?? destroyed('write')));
    else this.#enqueue(Buffer.concat(parts), done);
  }

  #rejectWrite(done: Done | undefined): false {
    const error = this.finished
      ? failure('ERR_STREAM_WRITE_AFTER_END', 'write after end')
      : destroyed('write');
    nextTick(() => {
      done?.(error);
      if (!this.destroyed) this.emit('error', error);
    });
    return false;
  }

  /** As in Node.js, a write to a destroyed socket never calls back. */
  #enqueue(body: Buffer, done?: Done, after = ''): void {
    let before = this._headerSent ? '' : (this._header ?? '');
    this._headerSent = true;
    if (this.socket?.destroyed) return;
    if (this.chunkedEncoding && body.length > 0) {
      before = `${before}${body.length.toString(16)}\r\n`;
      after = `\r\n${after}`;
    }
    this.outputSize += before.length + body.length + after.length;
    this.#output.push({ bytes: [latin1(before), body, latin1(after)], body, done });
  }

  _flush(): void {
    const { socket } = this;
    if (!socket || this.writableCorked > 0 || this.#output.length === 0) return;
    if (socket.writableEnded) return;
    const output = this.#output.splice(0);
    const name = this.#label;
    this.outputSize = 0;
    this.#label = undefined;
    if (name)
      labelNextWrite(socket, {
        name,
        summary: summaryOf(Buffer.concat(output.map(({ body }) => body))),
      });
    socket.write(Buffer.concat(output.flatMap(({ bytes }) => bytes)), (error) => {
      if (!error && this.writableNeedDrain && this.writableLength === 0) this._onDrained();
      for (const { done } of output) done?.(error);
    });
    if (this.finished) this.emit('prefinish');
  }
}

function bodyOf(chunk: unknown, encoding: unknown): Buffer {
  if (typeof chunk === 'string') return Buffer.from(chunk, encoding as BufferEncoding);
  if (chunk instanceof Uint8Array) return Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
  if (chunk !== null) throw invalidType('chunk', 'string or an instance of Buffer or Uint8Array');
  throw failure('ERR_STREAM_NULL_VALUES', 'May not write null values to stream', TypeError);
}
