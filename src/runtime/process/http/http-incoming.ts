/** Turns the bytes of a socket into HTTP requests or responses. */

import type { Socket } from 'node:net';
import { finished, Readable } from 'stream';
import { bindContext } from '../context';
import { bindListener } from '../failed-assertions';
import { type Kind, type Next, Parser } from './http-parser';
import { nextTick } from '../jobs';
import { AbortController } from '../utilities/abort';

export const MAX_HEADER_SIZE = 16_384;

/** Node.js keeps only the first of several headers with one of these names. */
const SINGLE =
  /^(age|(proxy-)?authorization|content-(length|type)|etag|expires|from|host|if-(un)?modified-since|last-modified|location|max-forwards|referer|retry-after|server|user-agent)$/;

export type Pairs<T = string> = (readonly [string, T])[];

export function pairsOf<T>(flat: readonly T[]): Pairs<T> {
  const pairs: Pairs<T> = [];
  for (let i = 0; i < flat.length; i += 2) pairs.push([String(flat[i]), flat[i + 1]!]);
  return pairs;
}

function distinct(raw: readonly string[]): Record<string, string[]> {
  const headers = Object.create(null) as Record<string, string[]>;
  for (const [name, value] of pairsOf(raw)) (headers[name.toLowerCase()] ??= []).push(value);
  return headers;
}

function joined(raw: readonly string[]): Record<string, string> {
  const headers: Record<string, string | string[]> = {};
  for (const [written, value] of pairsOf(raw)) {
    const name = written.toLowerCase();
    const old = Object.hasOwn(headers, name) ? headers[name] : undefined;
    if (old === undefined) headers[name] = name === 'set-cookie' ? [value] : value;
    else if (Array.isArray(old)) old.push(value);
    else if (!SINGLE.test(name)) headers[name] = old + (name === 'cookie' ? '; ' : ', ') + value;
  }
  return headers as Record<string, string>;
}

/** As in Node.js, a copy such as `{ ...request }` has no `headers`. */
const HEADERS = Symbol('headers');

const controllers = new WeakMap<object, AbortController>();

/** Returns the controller of `message.signal`, which few messages need. */
export function controllerOf(message: object): AbortController {
  if (!controllers.has(message)) controllers.set(message, new AbortController());
  return controllers.get(message)!;
}

export class IncomingMessage extends Readable {
  httpVersion = '';
  method: string | null = null;
  url = '';
  statusCode: number | null = null;
  statusMessage: string | null = null;
  rawHeaders: string[] = [];
  [HEADERS]: Record<string, string> = {};
  rawTrailers: string[] = [];
  trailers: Record<string, string> = {};
  upgrade = false;
  complete = false;
  aborted = false;
  /** `stream` recognizes a message by these two, and then spares the socket of a request. */
  _consuming = false;
  _dumped = false;
  declare readonly _readableState: { readingMore: boolean };

  constructor(public socket: Socket | null) {
    // Packages that inject requests pass no socket.
    super({ highWaterMark: socket?.readableHighWaterMark });
    // Reading ahead would make a message that the program ignores look consumed.
    this._readableState.readingMore = true;
  }

  get connection(): Socket | null {
    return this.socket;
  }

  get headers(): Record<string, string> {
    return this[HEADERS];
  }

  set headers(headers: Record<string, string>) {
    this[HEADERS] = headers;
  }

  get signal(): unknown {
    return controllerOf(this).signal;
  }

  get headersDistinct(): object {
    return distinct(this.rawHeaders);
  }

  get trailersDistinct(): object {
    return distinct(this.rawTrailers);
  }

  setTimeout(delayMs: number, listener?: () => void): this {
    this.socket!.setTimeout(delayMs);
    return listener ? this.on('timeout', listener) : this;
  }

  override _read(): void {
    if (!this._consuming) this._readableState.readingMore = false;
    this._consuming = true;
    if (!this.complete) this.socket?.resume();
  }

  /** Discards the rest of the body. */
  _dump(): void {
    this._dumped = true;
    this.removeAllListeners('data');
    if (this.complete && !this.destroyed && this.readableLength === 0) this.read(0);
    else this.resume();
  }

  /** Closes a message without a body, and emits no event for that. */
  _dumpAndCloseReadable(): void {
    const states = ['ended', 'endEmitted', 'destroyed', 'closed', 'closeEmitted'];
    this._dumped = true;
    for (const name of states) Reflect.set(this._readableState, name, true);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    const report = () => {
      nextTick(() => {
        done(this.listenerCount('error') > 0 ? error : null);
      });
    };
    this.aborted = !this.readableEnded || !this.complete;
    if (this.aborted) {
      this.emit('aborted');
      controllerOf(this).abort();
    }
    if (this.aborted && this.socket?.destroyed === false)
      finished(this.socket.destroy(error ?? undefined), report);
    else if (error || this.aborted) report();
    else done(null);
  }
}

export type Part = Parser['incomplete'];

/** The options and properties of servers and requests that would change how they parse or send. */
export const UNSUPPORTED_OPTIONS = `insecureHTTPParser joinDuplicateHeaders uniqueHeaders
  maxHeadersCount rejectNonStandardBodyWrites httpAllowHalfOpen httpValidation`.split(/\s+/);

interface Reader {
  readonly Message: typeof IncomingMessage;
  readonly maxHeaderSize: number;
  onHead(message: IncomingMessage, keepsAlive: boolean): Next;
  /** Called where Node.js runs its jobs within a read, such as after each part of a body. */
  runJobs?(): void;
  onUpgrade(message: IncomingMessage, rest: Buffer): void;
  /** Called after each read that leaves the body of an upgrade incomplete. */
  onUpgradeBody?(message: IncomingMessage): void;
  onError(error: Error): void;
  /** Called after each chunk and each message, with the part of a message that is incomplete. */
  onWait?(part: Part): void;
}

/** Returns a function that stops reading, and gives an error if that cuts off a message. */
export function readMessages(socket: Socket, kind: Kind, reader: Reader): () => Error | undefined {
  let message: IncomingMessage | undefined;
  // From the first trailers on, Node.js passes headers through a callback that also runs jobs.
  let hasHadTrailers = false;
  const parser = new Parser(kind, reader.maxHeaderSize, {
    onHead: ({ start, rawHeaders, upgrade, keepsAlive }) => {
      if (hasHadTrailers) reader.runJobs?.();
      const httpVersion = start[kind === 'request' ? 2 : 0]!.slice('HTTP/'.length);
      const [httpVersionMajor, httpVersionMinor] = httpVersion.split('.').map(Number);
      message = Object.assign(
        new reader.Message(socket),
        { httpVersionMajor, httpVersionMinor, httpVersion },
        { rawHeaders, headers: joined(rawHeaders), upgrade },
        kind === 'request'
          ? { method: start[0], url: start[1] }
          : { statusCode: Number(start[1]), statusMessage: start[2] },
      );
      return reader.onHead(message!, keepsAlive);
    },
    onBody: (bytes) => {
      if (!message!._dumped && !message!.push(bytes)) socket.pause();
      reader.runJobs?.();
    },
    onComplete: (rawTrailers) => {
      hasHadTrailers ||= rawTrailers.length > 0;
      if (rawTrailers.length > 0) reader.runJobs?.();
      reader.onWait?.(undefined);
      Object.assign(message!, { complete: true, rawTrailers, trailers: joined(rawTrailers) }).push(
        null,
      );
      socket.resume();
    },
  });
  const onData = bindListener((bytes: Buffer) => {
    const used = parser.read(bytes);
    if (parser.state === 'stopped') return;
    if (parser.error) reader.onError(parser.error);
    else if (parser.state === 'upgraded') {
      Reflect.set(socket.off('data', onData), 'readableFlowing', null);
      reader.onUpgrade(message!, bytes.subarray(used));
    } else if (message?.complete && message.statusCode! >= 200) socket.off('data', onData);
    else if (parser.incomplete) {
      reader.onWait?.(parser.incomplete);
      if (message?.upgrade) reader.onUpgradeBody?.(message);
    }
  });
  socket.on('data', onData).resume();
  return bindContext(() => {
    socket.off('data', onData);
    if (parser.error === undefined) parser.finish();
    return parser.error;
  });
}
