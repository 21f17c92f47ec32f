/** Tells over HTTP how a node is: to whoever keeps it running, and to Prometheus. */

import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import { InputError } from '../../scenario/input-error';
import type { Contact } from '../certificates';

/** More would hurt the node that they look at. */
const CONNECTIONS_MAX = 100;
/** Whoever asks does so within that time, and takes the answer. */
const PATIENCE_MS = 10_000;

export interface Watch {
  /** Why the node does not take part now; undefined where it does. */
  readonly trouble: () => string | undefined;
  /** For Prometheus; undefined until there is a node. */
  readonly metrics: () => Promise<string> | undefined;
}

/** @throws InputError where it cannot listen there */
export async function serveWatch({ host, port }: Contact, watch: Watch): Promise<Server> {
  const patience = { requestTimeout: PATIENCE_MS, headersTimeout: PATIENCE_MS };
  const server = createServer(patience, ({ method, url = '' }, response) => {
    if (method !== 'GET' && method !== 'HEAD') {
      response.setHeader('Allow', 'GET, HEAD');
      // What else it sends is not read.
      response.setHeader('Connection', 'close');
      say(response, 405, 'only GET and HEAD are served\n');
    } else void answer(response, url.replace(/\?.*$/s, ''), watch);
  });
  server.maxConnections = CONNECTIONS_MAX;
  server.setTimeout(PATIENCE_MS);
  server.listen(port, host);
  try {
    await once(server, 'listening');
  } catch (error) {
    throw new InputError(`--metrics-addr ${host}:${port}`, (error as Error).message);
  }
  return server;
}

async function answer(
  response: ServerResponse,
  path: string,
  { trouble, metrics }: Watch,
): Promise<void> {
  if (path === '/healthz') {
    const problem = trouble();
    say(response, problem === undefined ? 200 : 503, `${problem ?? 'ok'}\n`);
    return;
  }
  const text = path === '/metrics' ? await metrics() : undefined;
  if (text !== undefined) {
    say(response, 200, text, 'text/plain; version=0.0.4; charset=utf-8');
  } else if (path === '/metrics') say(response, 503, 'the node has not started yet\n');
  else say(response, 404, 'there are /healthz and /metrics\n');
}

function say(
  response: ServerResponse,
  status: number,
  text: string,
  type = 'text/plain; charset=utf-8',
): void {
  response.writeHead(status, {
    'Content-Type': type,
    'Content-Length': Buffer.byteLength(text),
    'Cache-Control': 'no-store',
  });
  response.end(text);
}
