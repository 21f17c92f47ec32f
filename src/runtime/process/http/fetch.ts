/** `fetch`, with the headers, errors and time limit of the one in Node.js. */

import { Buffer } from 'buffer';
import { PassThrough, Readable, type Transform } from 'stream';
import {
  Headers,
  immutableHeaders,
  NO_BODY_STATUSES,
  Request,
  type RequestInit,
  Response,
} from './fetch-types';
import { agentPerBoot } from './http-agent';
import { ClientRequest } from './http-client';
import { type IncomingMessage, pairsOf } from './http-incoming';
import { failedRequests, isObject } from '../execution';
import { failure } from '../node-errors';
import { rejectApi } from '../unsupported';

export { Headers, Request, Response };

const REDIRECTS_MAX = 20;
const CONNECT_TIMEOUT_MS = 10_000;
const SILENCE_TIMEOUT_MS = 300_000;
const agent = agentPerBoot({ keepAlive: true, timeout: 4000 });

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
  'accept-encoding': 'gzip, deflate',
};
const NO_CACHE = { pragma: 'no-cache', 'cache-control': 'no-cache' };
const CACHE_HEADERS: Record<string, Record<string, string>> = {
  'no-store': NO_CACHE,
  reload: NO_CACHE,
  'no-cache': { 'cache-control': 'max-age=0' },
};

/** Node.js reports a close differently from a reset, which has a system call. */
function networkError(message: string, error: Error & { code?: string }): Error {
  const isClose = error.code === 'ECONNRESET' && !('syscall' in error);
  const closed = Object.assign(failure('UND_ERR_SOCKET', 'other side closed'), {
    name: 'SocketError',
  });
  return new TypeError(message, { cause: isClose ? closed : error });
}

/** Returns the reason why Node.js does not send a request, if there is one. */
function objection(port: string, headers: Headers, body: unknown): Error | undefined {
  if (BLOCKED_PORTS.includes(port)) return new Error('bad port');
  const name = ['transfer-encoding', 'keep-alive', 'upgrade'].find((each) => headers.has(each));
  if (name) return failure('UND_ERR_INVALID_ARG', `invalid ${name} header`);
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
    const response = await exchange(request, body);
    const { status } = response;
    const location = /^30[12378]$/.test(String(status)) ? response.headers.get('location') : null;
    const { url, method, headers, redirect, signal, cache, mode } = request;
    if (location === null || redirect === 'manual')
      return Object.assign(response, {
        type: 'basic',
        url: url.split('#')[0],
        redirected: redirects > 0,
      });
    if (redirect === 'error') throw networkError('fetch failed', new Error('unexpected redirect'));
    if (redirects === REDIRECTS_MAX)
      throw networkError('fetch failed', new Error('redirect count exceeded'));
    const becomesGet = status === 303 ? method !== 'HEAD' : status < 303 && method === 'POST';
    const next = new URL(location, url);
    if (becomesGet) body = null;
    if (body instanceof Readable) throw networkError('fetch failed', new Error());
    for (const name of becomesGet ? ['content-type', 'content-length'] : []) headers.delete(name);
    if (next.origin !== new URL(url).origin)
      ['authorization', 'cookie'].forEach(headers.delete.bind(headers));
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
  const all = [
    ['host', host],
    ['connection', 'keep-alive'],
    ...Headers.asWritten(headers).filter(([name]) => !/^(host|connection)$/i.test(name)),
  ];
  const defaults = Object.entries({
    ...DEFAULT_HEADERS,
    'sec-fetch-mode': mode,
    ...CACHE_HEADERS[cache],
  });
  all.push(...defaults.filter(([name]) => !headers.has(name)));
  if (Buffer.isBuffer(body) && !headers.has('content-length'))
    all.push(['content-length', String(body.length)]);
  return new Promise<Response>((resolve, reject) => {
    const request = new ClientRequest(url, { method, headers: all, agent: agent.get() });
    // The constructor has changed it to uppercase.
    request.method = method;
    let content: Transform | undefined;
    const fail = (error: Error) => {
      if (isObject(error)) failedRequests.set(error, `${method} ${url}`);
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
    request.on('error', onError).on('error', forgetSignal);
    request.on('socket', (socket: NonNullable<ClientRequest['socket']>) => {
      socket.setTimeout(socket.connecting ? CONNECT_TIMEOUT_MS : SILENCE_TIMEOUT_MS);
      if (socket.connecting) socket.once('connect', () => socket.setTimeout(SILENCE_TIMEOUT_MS));
    });
    request.on('timeout', () => {
      const phase = request.socket!.connecting ? 'Connect' : content ? 'Body' : 'Headers';
      onError(failure(`UND_ERR_${phase.toUpperCase()}_TIMEOUT`, `${phase} Timeout Error`));
    });
    request.on('response', (message: IncomingMessage) => {
      const [status, statusText] = [message.statusCode!, message.statusMessage!];
      const hasBody = method !== 'HEAD' && !NO_BODY_STATUSES.includes(status);
      const isCompressed =
        hasBody && /^(gzip|deflate)$/.test(message.headers['content-encoding'] ?? '');
      // Reading ahead frees the connection even if the program ignores a short body.
      content = isCompressed
        ? (require('../utilities/zlib') as typeof import('../utilities/zlib')).createUnzip()
        : new PassThrough();
      // The message only says that it was aborted. The request knows whether a reset did that.
      message.on('error', (error: Error) => {
        onError(request.errored ?? error);
      });
      message.pipe(content);
      content.on('error', () => undefined).on('close', () => message.destroy());
      content.on('close', forgetSignal);
      if (!hasBody) content.resume();
      const response = new Response(hasBody ? content : null, {
        headers: pairsOf(message.rawHeaders),
      });
      immutableHeaders.add(response.headers);
      // A server may send a status that the constructor rejects.
      resolve(Object.assign(response, { status, statusText, ok: status < 300 }));
    });
    if (body instanceof Readable) body.on('error', onError).pipe(request);
    else request.end(body);
  });
}
