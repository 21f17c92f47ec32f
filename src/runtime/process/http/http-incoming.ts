/** Turns the bytes of a socket into HTTP requests or responses. */

import type { Socket } from 'node:net';
import { HTTPParser } from 'http-parser-js';
import { Readable } from 'stream';
import { bindContext } from '../context';
import { failure } from '../node-errors';

export const MAX_HEADER_SIZE = 16_384;

// The parser counts a body toward its limit if a chunk ends with it, so `headError` checks the size.
Object.assign(HTTPParser, { encoding: 'latin1', maxHeaderSize: Infinity });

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

export class IncomingMessage extends Readable {
  httpVersion = '';
  method: string | null = null;
  url = '';
  statusCode: number | null = null;
  statusMessage: string | null = null;
  rawHeaders: string[] = [];
  headers: Record<string, string> = {};
  rawTrailers: string[] = [];
  trailers: Record<string, string> = {};
  upgrade = false;
  complete = false;
  aborted = false;

  constructor(public socket: Socket) {
    // Packages that inject requests pass no socket.
    super({ highWaterMark: (socket as Socket | undefined)?.readableHighWaterMark });
  }

  get connection(): Socket {
    return this.socket;
  }

  get headersDistinct(): object {
    return distinct(this.rawHeaders);
  }

  get trailersDistinct(): object {
    return distinct(this.rawTrailers);
  }

  setTimeout(delayMs: number, listener?: () => void): this {
    this.socket.setTimeout(delayMs);
    return listener ? this.on('timeout', listener) : this;
  }

  override _read(): void {
    if (!this.complete) this.socket.resume();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.readableEnded || !this.complete) {
      this.aborted = true;
      this.emit('aborted');
      this.socket.destroy(error ?? undefined);
    }
    done(this.listenerCount('error') > 0 ? error : null);
  }
}

/** What follows a head, as the parser numbers it. After an upgrade, the bytes are not HTTP. */
export const NEXT = { body: 0, noBody: 1, upgrade: 2 } as const;

export type Part = 'head' | 'body' | undefined;

/** The options and properties of servers and requests that would change how they parse or send. */
export const UNSUPPORTED_OPTIONS = `insecureHTTPParser joinDuplicateHeaders uniqueHeaders
  maxHeadersCount rejectNonStandardBodyWrites httpAllowHalfOpen`.split(/\s+/);

interface Reader {
  readonly Message: typeof IncomingMessage;
  readonly maxHeaderSize: number;
  onHead(message: IncomingMessage, keepsAlive: boolean): number;
  onUpgrade(message: IncomingMessage, rest: Buffer): void;
  onError(error: Error): void;
  /** Called after each chunk and each message, with the part of a message that is incomplete. */
  onWait?(part: Part): void;
}

const parseError = (code: string, reason: string) => failure(code, `Parse Error: ${reason}`);

/** Makes the checks of Node.js that the parser omits. */
function headError({ headers, rawHeaders, url }: IncomingMessage, limit: number) {
  const length = headers['content-length'];
  if (url.length + rawHeaders.join('').length >= limit)
    return parseError('HPE_HEADER_OVERFLOW', 'Header overflow');
  const isValid = length === undefined || (/^\d+$/.test(length) && !headers['transfer-encoding']);
  return isValid ? undefined : parseError('HPE_INVALID_CONTENT_LENGTH', 'Invalid Content-Length');
}

/** Returns a function that stops reading. */
export function readMessages(socket: Socket, type: 'REQUEST' | 'RESPONSE', reader: Reader) {
  const parser = new HTTPParser(type);
  let message: IncomingMessage;
  let error: Error | undefined;
  parser[HTTPParser.kOnHeadersComplete] = (info) => {
    const { versionMajor, versionMinor, headers, url, statusCode, statusMessage } = info;
    const httpVersion = `${versionMajor}.${versionMinor}`;
    message = Object.assign(
      new reader.Message(socket),
      { httpVersionMajor: versionMajor, httpVersionMinor: versionMinor, httpVersion },
      { rawHeaders: headers, headers: joined(headers), upgrade: info.upgrade },
      type === 'REQUEST'
        ? { method: HTTPParser.methods[info.method], url }
        : { statusCode, statusMessage },
    );
    error = headError(message, reader.maxHeaderSize);
    const next = error ? NEXT.upgrade : reader.onHead(message, info.shouldKeepAlive);
    message.upgrade = info.upgrade = next === NEXT.upgrade;
    return next;
  };
  parser[HTTPParser.kOnBody] = (chunk) => {
    if (!message.push(chunk)) socket.pause();
  };
  parser[HTTPParser.kOnHeaders] = (rawTrailers) => {
    Object.assign(message, { rawTrailers, trailers: joined(rawTrailers) });
  };
  parser[HTTPParser.kOnMessageComplete] = () => {
    message.complete = true;
    reader.onWait?.(undefined);
    message.push(null);
    socket.resume();
  };
  const onData = bindContext((chunk: Buffer) => {
    const used = parser.execute(chunk);
    if (typeof used !== 'number')
      error = parseError((used as { code?: string }).code ?? 'HPE_INVALID_METHOD', 'Not HTTP');
    if (error) {
      stop();
      reader.onError(error);
    } else if ((message as IncomingMessage | undefined)?.upgrade) {
      stop();
      Reflect.set(socket, 'readableFlowing', null);
      reader.onUpgrade(message, chunk.subarray(used as number));
    } else {
      const { state, line } = parser as unknown as { state: string; line: string };
      if (state.startsWith('BODY')) reader.onWait?.('body');
      else if (state === 'HEADER' || line !== '') reader.onWait?.('head');
    }
  });
  // The end of the connection completes a response that has no length.
  const onEnd = () => {
    if (parser.finish() && type === 'REQUEST')
      reader.onError(failure('HPE_INVALID_EOF_STATE', 'Parse Error'));
  };
  const stop = () => void socket.off('data', onData).off('end', onEnd);
  socket.on('data', onData).on('end', onEnd).resume();
  return stop;
}
