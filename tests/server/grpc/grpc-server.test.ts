/** The limits and lifecycle of the gRPC listener, for a node that is still starting. */

import { once } from 'node:events';
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { status } from '@grpc/grpc-js';
import { PROTO_FILE } from '../../../src/io/bundled-proto';
import { GrpcServer } from '../../../src/server/grpc/grpc-server';
import { freePort } from '../../support/free-port';

const EMPTY_MESSAGE = Buffer.alloc(5);
const PUT = '/ringsim.KVStore/Put';

let server: GrpcServer;
let port: number;
let isHealthy: boolean;

async function start(): Promise<void> {
  port = await freePort();
  isHealthy = false;
  server = new GrpcServer(
    { host: '127.0.0.1', port, protoFile: PROTO_FILE, password: 'password' },
    { services: () => undefined, isHealthy: () => isHealthy },
  );
  await server.open();
}

afterEach(async () => {
  server.disconnect();
  await server.close();
  jest.useRealTimers();
});

function open(): ClientHttp2Session {
  return connect(`http://127.0.0.1:${port}`).on('error', () => undefined);
}

function begin(session: ClientHttp2Session, path: string, password = 'password') {
  const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc' };
  const stream = session.request({ ...headers, authorization: `Bearer ${password}` });
  return stream.on('error', () => undefined).resume();
}

async function errorCode(...args: Parameters<typeof begin>): Promise<number> {
  const stream = begin(...args).end(EMPTY_MESSAGE);
  const [headers] = (await once(stream, 'response')) as [IncomingHttpHeaders];
  return Number(headers['grpc-status']);
}

const closed = (session: ClientHttp2Session) =>
  new Promise((resolve) => session.on('close', resolve));

test('a starting node reports that a write had no effect', async () => {
  await start();
  const session = open();
  expect(await errorCode(session, PUT)).toBe(status.ABORTED);
  expect(await errorCode(session, '/ringsim.KVStore/Get')).toBe(status.UNAVAILABLE);
});

test('a health watch needs no password, follows the node, and ends when the node stops', async () => {
  await start();
  const watch = begin(open(), '/grpc.health.v1.Health/Watch', '').end(EMPTY_MESSAGE);
  const nextStatus = async () => ((await once(watch, 'data')) as [Buffer])[0].at(-1);
  const [SERVING, NOT_SERVING] = [1, 2];
  expect(await nextStatus()).toBe(NOT_SERVING);
  isHealthy = true;
  expect(await nextStatus()).toBe(SERVING);
  const [[trailers]] = (await Promise.all([
    once(watch, 'trailers'),
    server.close(),
  ])) as unknown as [[IncomingHttpHeaders]];
  expect(Number(trailers['grpc-status'])).toBe(status.UNAVAILABLE);
});

test('closes connections that do not authenticate or do not finish a request', async () => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] });
  await start();
  const [idle, anonymous, stalled] = [open(), open(), open()];
  const haveClosed = Promise.all([anonymous, stalled].map(closed));
  await errorCode(idle, PUT);
  begin(stalled, PUT);
  for (const session of [anonymous, stalled])
    expect(await errorCode(session, PUT, 'wrong')).toBe(status.UNAUTHENTICATED);
  jest.advanceTimersByTime(60_000);
  await haveClosed;
  expect(await errorCode(idle, PUT)).toBe(status.ABORTED);
});

test('rejects calls beyond the limit until others have ended', async () => {
  await start();
  const sessions = Array.from({ length: 16 }, open);
  const stalled = sessions.flatMap((session) =>
    Array.from({ length: 64 }, () => begin(session, PUT)),
  );
  // The reply to a later call shows that the server has seen the earlier ones.
  await Promise.all(sessions.map((session) => errorCode(session, PUT, 'wrong')));
  expect(await errorCode(sessions[0]!, PUT)).toBe(status.RESOURCE_EXHAUSTED);
  await once(stalled[0]!.end(EMPTY_MESSAGE), 'response');
  expect(await errorCode(sessions[0]!, PUT)).toBe(status.ABORTED);
});
