/** The limits and lifecycle of the gRPC listener, for a node that is still starting. */

import { once } from 'node:events';
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { status } from '@grpc/grpc-js';
import { PROTO_FILE } from '../../../src/inputs/bundled-proto';
import { GrpcServer } from '../../../src/server/grpc/grpc-server';
import { freePort } from '../../support/free-port';

const EMPTY_MESSAGE = Buffer.alloc(5);
const PUT = '/ringsim.KVStore/Put';

let server: GrpcServer;
let port: number;
let isHealthy: boolean;

async function start(access: { password?: string } = { password: 'password' }): Promise<void> {
  port = await freePort();
  isHealthy = false;
  server = new GrpcServer(
    { host: '127.0.0.1', port, protoFile: PROTO_FILE, ...access },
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

function begin(session: ClientHttp2Session, path: string, password = 'password', extra = {}) {
  const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc' };
  const stream = session.request({ ...headers, ...extra, authorization: `Bearer ${password}` });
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

async function statusOf(path: string, message: readonly number[], headers: object = {}) {
  const stream = open().request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    authorization: 'Bearer password',
    ...headers,
  });
  const ended = new Promise<number>((resolve) => {
    const onHeaders = ({ 'grpc-status': code }: IncomingHttpHeaders) => {
      if (code !== undefined) resolve(Number(code));
    };
    stream.on('response', onHeaders).on('trailers', onHeaders);
  });
  stream.on('error', () => undefined).resume();
  stream.end(Buffer.from([0, 0, 0, 0, message.length, ...message]));
  return ended;
}

test('rejects a request that is cut off anywhere within a field', async () => {
  await start();
  const key = [0x0a, 1, 0x6b];
  const put = [...key, 0x12, 3, 0x61, 0x62, 0x63];
  for (let length = 0; length <= put.length; length++) {
    const isWhole = [0, key.length, put.length].includes(length);
    const code = await statusOf(PUT, put.slice(0, length));
    expect([length, code]).toEqual([length, isWhole ? status.ABORTED : status.INTERNAL]);
  }
  const unknownField = [0xf8, 1, 7];
  const keyAsNumber = [0x08, 0];
  expect(await statusOf(PUT, [...put, ...unknownField])).toBe(status.ABORTED);
  expect(await statusOf(PUT, keyAsNumber)).toBe(status.INTERNAL);
  expect(await statusOf(PUT, [0x0a, 1, 0xff])).toBe(status.INVALID_ARGUMENT);
});

test('the authentication scheme is case-insensitive, and the password is not', async () => {
  await start();
  const put = (authorization: string) => statusOf(PUT, [], { authorization });
  for (const value of ['bearer password', 'BEARER  password'])
    expect(await put(value)).toBe(status.ABORTED);
  for (const value of ['Bearer PASSWORD', 'password', 'Basic password'])
    expect(await put(value)).toBe(status.UNAUTHENTICATED);
});

test('only a deadline that has passed ends a call', async () => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] });
  await start();
  const session = open();
  const cases = { '720H': status.ABORTED, '43200M': status.ABORTED, '4294968S': status.ABORTED };
  for (const [timeout, code] of Object.entries({ ...cases, '1S': status.DEADLINE_EXCEEDED })) {
    const stream = begin(session, PUT, 'password', { 'grpc-timeout': timeout });
    const response = once(stream, 'response');
    // The reply to a later call shows that the server has seen this one.
    await errorCode(session, PUT);
    jest.advanceTimersByTime(2000);
    stream.end(EMPTY_MESSAGE);
    expect(await response).toContainEqual(expect.objectContaining({ 'grpc-status': `${code}` }));
  }
});

test('health checks accept service names with and without the package', async () => {
  await start();
  const check = (name: string) =>
    statusOf('/grpc.health.v1.Health/Check', [0x0a, name.length, ...Buffer.from(name)]);
  for (const name of ['KVStore', 'NodeInternal', 'ringsim.KVStore'])
    expect(await check(name)).toBe(status.OK);
  expect(await check('Other')).toBe(status.NOT_FOUND);
});

test('a health watch needs no password, follows the node, and ends when the node stops', async () => {
  await start();
  const watch = begin(open(), '/grpc.health.v1.Health/Watch', '').end(EMPTY_MESSAGE);
  const nextStatus = async () => ((await once(watch, 'data')) as [Buffer])[0].at(-1);
  const SERVING = 1;
  const NOT_SERVING = 2;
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
  const idle = open();
  const anonymous = open();
  const stalled = open();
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

test('without a password, a connection that makes no call stays open', async () => {
  await start({});
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] });
  const session = open();
  await once(session, 'remoteSettings');
  jest.advanceTimersByTime(3_600_000);
  expect(await errorCode(session, PUT)).toBe(status.ABORTED);
});
