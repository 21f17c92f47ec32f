/**
 * `fetch`, with the headers, errors and time limit of the one in Node.js.
 *
 * It parses responses as strictly as `http`, whereas Node.js tolerates a space in a header's name
 * or a body after status 204. It may reuse a connection where Node.js would open another, and
 * leaves the connection of an unread response open, which Node.js closes during garbage collection.
 */

import type { Socket } from 'node:net';
import { Buffer } from 'buffer';
import { PassThrough, Readable, type Transform } from 'stream';
import { setFields } from '../read-only-fields';
import { reportTimersAs } from '../timers';
import {
  Headers,
  immutableHeaders,
  NO_BODY_STATUSES,
  Request,
  type RequestInit,
  Response,
  signalsOfResponses,
} from './fetch-types';
import { Agent, agentPerBoot, keepAliveHintMs } from './http-agent';
import { ClientRequest } from './http-client';
import { type IncomingMessage, pairsOf } from './http-incoming';
import { isToken } from './http-outgoing';
import { failedRequests, isObject } from '../execution';
import { failure } from '../node-errors';
import { rejectApi } from '../unsupported';

export { Headers, Request, Response };

const REDIRECTS_MAX = 20;
const CONNECT_TIMEOUT_MS = 10_000;
const SILENCE_TIMEOUT_MS = 300_000;
/** An idle connection is closed `margin` before the time that the server has announced. */
const IDLE_MS = { default: 4000, margin: 2000, max: 600_000 };

class Pool extends Agent {
  override keepSocketAlive(socket: Socket): boolean {
    const hintMs = keepAliveHintMs(socket);
    const idleMs = hintMs === undefined ? IDLE_MS.default : hintMs - IDLE_MS.margin;
    if (idleMs <= 0) return false;
    // A search would take a shorter time for the timeout of a request.
    reportTimersAs(IDLE_MS.default, () => socket.setTimeout(Math.min(idleMs, IDLE_MS.max)));
    return true;
  }
}

const agent = agentPerBoot(() => new Pool({ keepAlive: true, keepAliveMsecs: 60_000 }));

/** The Fetch standard blocks the ports of other protocols. */
const BLOCKED_PORTS =
  `1 7 9 11 13 15 17 19 20 21 22 23 25 37 42 43 53 69 77 79 87 95 101 102 103 104
  109 110 111 113 115 117 119 123 135 137 139 143 161 179 389 427 465 512 513 514 515 526 530 531 532
  540 548 554 556 563 587 601 636 989 990 993 995 1719 1720 1723 2049 3659 4045 4190 5060 5061 6000
  6566 6665 6666 6667 6668 6669 6679 6697 10080`.split(/\s+/);

const DEFAULT_HEADERS = {
  accept: '*/*',
  'accept-language': '*',
  'sec-fetch-mode': 'cors',
  'user-agent': 'node',
};
const NO_CACHE = { pragma: 'no-cache', 'cache-control': 'no-cache' };
const CACHE_HEADERS: Record<string, Record<string, string>> = {
  'no-store': NO_CACHE,
  reload: NO_CACHE,
  'no-cache': { 'cache-control': 'max-age=0' },
};

const CONDITION = /^if-((un)?modified-since|(none-)?match|range)$/i;
const BODY_HEADERS = 'type length encoding language location'
  .split(' ')
  .map((name) => `content-${name}`);
const CREDENTIALS = ['authorization', 'proxy-authorization', 'cookie'];

type CodedError = Error & { code?: string | undefined; reason?: string };

const named = (name: string, code: string, message: string) =>
  Object.assign(failure(`UND_ERR_${code}`, message), { name: `${name}Error` });

const lengthMismatch = () =>
  named(
    'ResponseContentLengthMismatch',
    'RES_CONTENT_LENGTH_MISMATCH',
    'Response body length does not match content-length header',
  );

/** Translates an error of `http`, where a reset differs from a close by its system call. */
function networkError(message: string, cause: CodedError): Error {
  if (cause.code === 'ECONNRESET' && !('syscall' in cause))
    cause = named('Socket', 'SOCKET', 'other side closed');
  else if (cause.code === 'HPE_HEADER_OVERFLOW')
    cause = named('HeadersOverflow', 'HEADERS_OVERFLOW', 'Headers Overflow Error');
  else if (cause.code === 'HPE_UNEXPECTED_CONTENT_LENGTH') cause = lengthMismatch();
  else if (String(cause.code).startsWith('HPE_')) {
    const text = `Response does not match the HTTP/1.1 protocol (${String(cause.reason)})`;
    cause = Object.assign(new Error(text), { name: 'HTTPParserError', code: undefined });
  }
  return new TypeError(message, { cause });
}

/** Returns the streams that decode a body. If any coding is unknown, the body stays as it is. */
function decodersOf(header = ''): Transform[] {
  const codings = header.toLowerCase().split(/ *, */);
  if (!codings.every((name) => /^((x-)?gzip|deflate|br)$/.test(name))) return [];
  if (codings.includes('br')) rejectApi('Brotli in fetch');
  const zlib = require('../utilities/zlib') as typeof import('../utilities/zlib');
  return codings.map(zlib.createUnzip);
}

/** Returns the reason why Node.js does not send a request, if there is one. */
function objection(port: string, headers: Headers, body: unknown): Error | undefined {
  if (BLOCKED_PORTS.includes(port)) return new Error('bad port');
  const name = ['transfer-encoding', 'keep-alive', 'upgrade'].find((each) => headers.has(each));
  if (name) return failure('UND_ERR_INVALID_ARG', `invalid ${name} header`);
  if (!(headers.get('connection') ?? 'close').split(',').every((each) => isToken(each.trim())))
    return failure('UND_ERR_INVALID_ARG', 'invalid connection header');
  if (headers.has('expect')) return failure('UND_ERR_NOT_SUPPORTED', 'expect header not supported');
  const length = headers.get('content-length');
  if (length === null || !Buffer.isBuffer(body) || Number(length) === body.length) return undefined;
  const message = 'Request body length does not match content-length header';
  return failure('UND_ERR_REQ_CONTENT_LENGTH_MISMATCH', message);
}

export async function fetch(input: Request | URL | string, init?: RequestInit): Promise<Response> {
  let request = new Request(input, init);
  let body = Request.take(request);
  for (let redirects = 0; ; redirects++) {
    let response = await exchange(request, body);
    if (response.status === 421 && !(body instanceof Readable))
      response = await exchange(request, body);
    const { status } = response;
    if (status === 407) throw networkError('fetch failed', new Error());
    const location = /^30[12378]$/.test(String(status)) ? response.headers.get('location') : null;
    const { url, method, headers, redirect, signal, cache, mode } = request;
    if (location === null || redirect === 'manual')
      return setFields(response, {
        type: 'basic',
        url: url.split('#')[0]!,
        redirected: redirects > 0,
      });
    if (redirect === 'error') throw networkError('fetch failed', new Error('unexpected redirect'));
    if (redirects === REDIRECTS_MAX)
      throw networkError('fetch failed', new Error('redirect count exceeded'));
    const becomesGet = status === 303 ? method !== 'HEAD' : status < 303 && method === 'POST';
    if (!URL.canParse(location, url))
      throw networkError('fetch failed', failure('ERR_INVALID_URL', 'Invalid URL', TypeError));
    const next = new URL(location, url);
    if (!/^https?:$/.test(next.protocol))
      throw networkError('fetch failed', new Error('URL scheme must be a HTTP(S) scheme'));
    if (becomesGet) body = null;
    if (body instanceof Readable) throw networkError('fetch failed', new Error());
    for (const name of becomesGet ? BODY_HEADERS : []) headers.delete(name);
    if (next.origin !== new URL(url).origin) CREDENTIALS.forEach(headers.delete.bind(headers));
    request = new Request(next, {
      method: becomesGet ? 'GET' : method,
      headers,
      signal,
      cache,
      mode,
    });
  }
}

function exchange(
  { url, method, headers, signal, cache, mode }: Request,
  body: Buffer | Readable | null,
) {
  const { protocol, host, port } = new URL(url);
  if (protocol !== 'http:') rejectApi(`${protocol.slice(0, -1)} in fetch`);
  signal.throwIfAborted();
  const problem = objection(port, headers, body);
  if (problem) throw networkError('fetch failed', problem);
  const closes = method === 'HEAD' || /(^|,) *close *(,|$)/i.test(headers.get('connection') ?? '');
  const all = [
    ['host', host],
    ['connection', closes ? 'close' : 'keep-alive'],
    ...Headers.asWritten(headers).filter(([name]) => !/^(host|connection)$/i.test(name)),
  ];
  const isConditional = cache === 'default' && all.some(([name]) => CONDITION.test(name!));
  const defaults = Object.entries({
    ...DEFAULT_HEADERS,
    'sec-fetch-mode': mode,
    ...(isConditional ? NO_CACHE : CACHE_HEADERS[cache]),
    'accept-encoding': headers.has('range') ? 'identity' : 'gzip, deflate',
  });
  all.push(...defaults.filter(([name]) => !headers.has(name)));
  if (body && !headers.has('content-length'))
    all.push(
      body instanceof Readable
        ? ['transfer-encoding', 'chunked']
        : ['content-length', String(body.length)],
    );
  return new Promise<Response>((resolve, reject) => {
    const request = new ClientRequest(url, { method, headers: all, agent: agent.get() });
    // The constructor has changed it to uppercase.
    request.method = method;
    let content: Transform | undefined;
    const fail = (error: Error) => {
      if (isObject(error)) failedRequests.set(error, `${method} ${url}`);
      forgetSignal();
      reject(error);
      content?.destroy(error);
      request.destroy();
    };
    const abort = () => {
      fail(signal.reason as Error);
    };
    const onError = (error: Error) => {
      fail(networkError(content ? 'terminated' : 'fetch failed', error));
    };
    const forgetSignal = signal.removeEventListener.bind(signal, 'abort', abort);
    signal.addEventListener('abort', abort);
    // Without keep-alive, a close or a reset ends the body, and only a length shows that it is cut.
    const endsBody = ({ code }: CodedError) =>
      content && !request.shouldKeepAlive && code === 'ECONNRESET';
    request.on('error', (error: Error) => {
      if (!request.res?.complete && !endsBody(error)) onError(error);
    });
    request.on('continue', () => {
      onError(named('Socket', 'SOCKET', 'bad response'));
    });
    request.on('upgrade', () => {
      onError(named('Socket', 'SOCKET', 'bad upgrade'));
    });
    request.on('socket', (socket: Socket) => {
      socket.setTimeout(socket.connecting ? CONNECT_TIMEOUT_MS : SILENCE_TIMEOUT_MS);
      if (socket.connecting) socket.once('connect', () => socket.setTimeout(SILENCE_TIMEOUT_MS));
    });
    request.on('timeout', () => {
      const phase = request.socket!.connecting ? 'Connect' : content ? 'Body' : 'Headers';
      onError(named(`${phase}Timeout`, `${phase.toUpperCase()}_TIMEOUT`, `${phase} Timeout Error`));
    });
    request.on('response', (message: IncomingMessage) => {
      const status = message.statusCode!;
      const statusText = message.statusMessage!;
      const hasBody = method !== 'HEAD' && !NO_BODY_STATUSES.includes(status);
      const decoders = decodersOf(hasBody ? message.headers['content-encoding'] : '');
      // Reading ahead frees the connection even if the program ignores a short body.
      content = new PassThrough();
      const first = decoders.reduce((next, decoder) => {
        decoder.on('error', onError).pipe(next);
        return decoder;
      }, content);
      // A complete response cancels the rest of an upload.
      message.on('end', () => request.finished || request.destroy()).pipe(first);
      message.on('error', (error: Error) => {
        if (!endsBody(error)) onError(error);
        else if (message.headers['content-length'] === undefined) first.end(message.read());
        else onError(lengthMismatch());
      });
      content.on('error', () => undefined).on('close', () => message.destroy());
      content.on('close', forgetSignal);
      if (!hasBody) content.resume();
      const response = new Response(hasBody ? content : null, {
        headers: pairsOf(message.rawHeaders),
      });
      immutableHeaders.add(response.headers);
      if (hasBody) signalsOfResponses.set(response, signal);
      // A server may send a status that the constructor rejects.
      resolve(setFields(response, { status, statusText, ok: status < 300 }));
    });
    if (body instanceof Readable) body.on('error', onError).pipe(request as unknown as Transform);
    else request.end(body);
  });
}
