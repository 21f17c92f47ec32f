/** The HTTP server for `/healthz`, `/may-stop` and `/metrics`. */

import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import { InputError } from '../../common/input-error';
import type { StopProblem } from '../../node/cluster/health';
import type { Contact } from '../net/tls';

/** Maximum number of HTTP connections, which keeps monitoring traffic from overloading the node. */
const CONNECTIONS_MAX = 100;
/** Time limit for receiving a request, and for an idle socket. */
const TIMEOUT_MS = 10_000;

export interface MonitoredNode {
  /** Returns the reason why the node is unhealthy, or undefined if it is healthy. */
  readonly healthProblem: () => string | undefined;
  /** Returns a problem that does not make the node unhealthy, if there is one. */
  readonly healthWarning?: () => string | undefined;
  /** Returns why the node may not stop now, if it may not. A proxy has no such route. */
  readonly stopProblem?: () => StopProblem | undefined;
  /** Returns the metrics in the Prometheus text format, or undefined while the node is starting. */
  readonly metrics: () => Promise<string> | undefined;
}

/**
 * Starts serving `/healthz`, `/may-stop` and `/metrics`.
 * @throws InputError if the address is unavailable
 */
export async function startHttpServer(
  { host, port }: Contact,
  node: MonitoredNode,
): Promise<Server> {
  const timeouts = { requestTimeout: TIMEOUT_MS, headersTimeout: TIMEOUT_MS };
  const server = createServer(timeouts, ({ method, url = '' }, response) => {
    if (method !== 'GET' && method !== 'HEAD') {
      response.setHeader('Allow', 'GET, HEAD');
      // Close the connection instead of reading the request body.
      response.setHeader('Connection', 'close');
      respond(response, 405, 'only GET and HEAD are allowed\n');
    } else {
      handleRequest(response, url.replace(/\?.*$/s, ''), node).catch((error: unknown) => {
        respond(response, 500, `${String(error)}\n`);
      });
    }
  });
  server.maxConnections = CONNECTIONS_MAX;
  server.setTimeout(TIMEOUT_MS);
  server.listen(port, host);
  try {
    await once(server, 'listening');
  } catch (error) {
    throw new InputError(`--metrics-addr ${host}:${port}`, (error as Error).message);
  }
  return server.on('error', () => undefined);
}

async function handleRequest(
  response: ServerResponse,
  path: string,
  { healthProblem, healthWarning, stopProblem, metrics }: MonitoredNode,
): Promise<void> {
  if (path === '/healthz') {
    const problem = healthProblem();
    const warning = healthWarning?.();
    const text = `${problem ?? 'ok'}\n${warning === undefined ? '' : `warning: ${warning}\n`}`;
    respond(response, problem === undefined ? 200 : 503, text);
    return;
  }
  if (path === '/may-stop' && stopProblem !== undefined) {
    const problem = stopProblem();
    if (problem === undefined) respond(response, 200, 'ok\n');
    else respond(response, problem.isFinal ? 409 : 503, `${problem.text}\n`);
    return;
  }
  const text = path === '/metrics' ? await metrics() : undefined;
  if (text !== undefined) {
    respond(response, 200, text, 'text/plain; version=0.0.4; charset=utf-8');
  } else if (path === '/metrics') respond(response, 503, 'the node has not started yet\n');
  else respond(response, 404, 'not found; use /healthz, /may-stop or /metrics\n');
}

function respond(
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
