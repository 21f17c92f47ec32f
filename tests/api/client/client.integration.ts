/** The client library against real nodes in this process. */

import { getEventListeners, once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { type Client, ClientError, connect } from '../../../src/api/client';
import { ClusterClient } from '../../../src/node/client/cluster-client';
import { defaultSettings } from '../../../src/server/config/settings';
import { CA, NODE_TLS } from '../../support/certificates';
import { freePort } from '../../support/free-port';
import { call, until } from '../../support/node-client';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';
import { withStubServer } from '../../support/resp-servers';

const addressOf = (port: number) => `${LOOPBACK}:${port}`;

/** Runs `work` against a cluster of its own. */
async function withNode(
  options: Parameters<RealNodes['start']>[1],
  work: (address: string, own: RealNodes) => Promise<void>,
): Promise<void> {
  const own = new RealNodes();
  try {
    await own.start(1, options);
    await work(addressOf(own.ports[0]!), own);
  } finally {
    await own.end();
  }
}

describe('a connected client', () => {
  const nodes = new RealNodes();
  let client: Client;

  beforeAll(async () => {
    await nodes.start(1);
    client = await connect([addressOf(await freePort()), addressOf(nodes.ports[0]!)]);
  });

  afterAll(async () => {
    client.close();
    await nodes.end();
  });

  test('shares keys and text with Redis clients, and is counted in INFO', async () => {
    const key = '\ufeffclé 😀';
    await client.put(key, 'thé');
    expect(await call(nodes.ports[0]!, 'GET', key)).toBe('thé');
    await call(nodes.ports[0]!, 'SET', key, '');
    expect(await client.get(key)).toBe('');
    expect([await client.delete(key), await client.delete(key)]).toEqual([true, false]);
    expect(await client.get(key)).toBeUndefined();
    expect(await call(nodes.ports[0]!, 'INFO', 'operations')).toMatch(
      /read_ok:2\s+read_missing:1[^]*put_ok:2[^]*delete_ok:1\s+delete_missing:1/,
    );
  });

  test('stores a binary value of the maximum size under a key of the maximum size', async () => {
    const key = 'k'.repeat(1024);
    const value = Buffer.alloc(1_048_577, Buffer.from([0, 255, 13, 10, 128])).subarray(1);
    await client.put(key, value);
    expect(value.equals((await client.getBytes(key))!)).toBe(true);
  });

  test('passes a TTL to the cluster', async () => {
    await client.put('brief', 'v', { ttlMs: 500_000 });
    await client.put('lasting', 'v', { ttlMs: Number.MAX_SAFE_INTEGER });
    expect(await call(nodes.ports[0]!, 'TTL', 'brief')).toBeCloseTo(500, -2);
    expect(await client.get('lasting')).toBe('v');
  });

  test('runs more calls than fit in flight, and scans several pages', async () => {
    const { signal } = new AbortController();
    const keys = Array.from({ length: 1_300 }, (_, i) => `many${i}`);
    const puts = keys.map((key) => client.put(key, '', { signal, timeoutMs: 50_000 }));
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    await Promise.all(puts);
    expect(getEventListeners(signal, 'abort')).toEqual([]);
    const found: string[] = [];
    for await (const key of client.scan()) if (key.startsWith('many')) found.push(key);
    expect(found.sort()).toEqual(keys.sort());
  });

  test('an aborted write that was not committed has no effect', async () => {
    const controller = new AbortController();
    const put = client.put('aborted', 'v', controller);
    controller.abort();
    await expect(put).rejects.toMatchObject({ code: 'ABORTED', mayBeApplied: false });
    await expect(client.get('aborted', controller)).rejects.toMatchObject({ code: 'ABORTED' });
    expect(await client.get('aborted')).toBeUndefined();
  });

  test.each<[string, () => Promise<unknown>]>([
    ['key must be a non-empty string', () => client.get('')],
    ['key must be a non-empty string', () => client.delete(7 as never)],
    ['key must not start with U+0000', () => client.get('\0ring')],
    ['key must not contain a lone surrogate', () => client.get('\ud800')],
    ['key has 1026 bytes, but the limit is 1024', () => client.get('é'.repeat(513))],
    ['value must be a string or a Uint8Array', () => client.put('k', 7 as never)],
    ['value has 1048577 bytes', () => client.put('k', new Uint8Array(1_048_577))],
    ['ttlMs must be an integer from 1', () => client.put('k', 'v', { ttlMs: 0 })],
    ['timeoutMs must be an integer from 1', () => client.get('k', { timeoutMs: Infinity })],
    [
      'put has no option "ttl"; did you mean ttlMs?',
      () => client.put('k', 'v', { ttl: 5 } as never),
    ],
    [
      'put must be an object such as { ttlMs: ... }, got Number',
      () => client.put('k', 'v', 5000 as never),
    ],
    [
      'get has no option "ttlMs"; expected one of timeoutMs, signal',
      () => client.get('k', { ttlMs: 5 } as never),
    ],
    ['got AbortSignal', () => client.getSiblings('k', new AbortController().signal as never)],
    ['delete must be an object', () => client.delete('k', 'other' as never)],
    [
      'compareAndSet has no option "context"',
      () => client.compareAndSet('k', 'a', 'b', { context: '' } as never),
    ],
    ['increment has no option "ttlMs"', () => client.increment('k', 1, { ttlMs: 5 } as never)],
    ['lock has no option "wait"', () => client.lock('k', { ttlMs: 5, wait: 5 } as never)],
    [
      'scan must be an object',
      () => {
        const keys = client.scan('k*' as never);
        return keys[Symbol.asyncIterator]().next();
      },
    ],
    [
      'connect has no option "timeout"; did you mean timeoutMs?',
      () => connect(addressOf(nodes.ports[0]!), { timeout: 5 } as never),
    ],
    [
      'tls has no option "cert"',
      () => connect(addressOf(nodes.ports[0]!), { tls: { cert: '' } as never }),
    ],
    ['address must be host:port, got "localhost"', () => connect('localhost')],
    ['address must be host:port, got "localhost:65536"', () => connect('localhost:65536')],
    ['address must be host:port or a list', () => connect([])],
  ])('rejects a bad argument: %s', async (message, run) => {
    const rejection = expect(run()).rejects;
    await rejection.toThrow(ClientError);
    await rejection.toThrow(message);
    await rejection.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });
});

test('uses TLS and a password, and explains why it cannot connect', async () => {
  await withNode({ password: 'sésame', certificates: NODE_TLS }, async (address) => {
    const tls = { ca: CA.toString() };
    const client = await connect(address, { password: 'sésame', tls });
    await client.put('k', 'v').finally(() => {
      client.close();
    });
    const rejected = { code: 'AUTHENTICATION' };
    await expect(connect(address, { password: 'wrong', tls })).rejects.toMatchObject(rejected);
    await expect(connect(address, { tls })).rejects.toMatchObject(rejected);
    await expect(connect(address, { tls: true })).rejects.toThrow(/certificate/);
    await expect(connect(address)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });
});

test('works through a seed if the advertised address is unreachable', async () => {
  await withNode({ advertise: { host: LOOPBACK, port: await freePort() } }, async (address) => {
    const client = await connect(address);
    await client.put('k', 'v');
    expect(await client.get('k')).toBe('v');
    client.close();
  });
});

test('reports a full cluster, a stopped one, a replaced one and a closed client', async () => {
  const settings = defaultSettings();
  const small = { ...settings, store: { ...settings.store!, maxMemoryBytes: 500_000 } };
  await withNode({ settings: small }, async (address, own) => {
    const client = await connect(address);
    const full = { code: 'NO_SPACE', mayBeApplied: false };
    await expect(client.put('k', new Uint8Array(1_000_000))).rejects.toMatchObject(full);
    const disconnected = jest.spyOn(ClusterClient.prototype, 'onDisconnected');
    await own.stop();
    await until(() => disconnected.mock.calls.some(([node]) => node === address));
    disconnected.mockRestore();
    await expect(client.put('k', 'v', { timeoutMs: 100 })).rejects.toMatchObject({
      code: 'TIMEOUT',
      mayBeApplied: false,
      message: expect.stringContaining(`timed out after 100 ms: ${address}: connection `) as string,
    });
    await withNode({ port: own.ports[0]! }, async () => {
      await expect(client.put('k', 'v')).rejects.toMatchObject({
        code: 'TIMEOUT',
        mayBeApplied: false,
        message: expect.stringMatching(/^wrong cluster .*different cluster.*new client/) as string,
      });
      expect(await call(own.ports[0]!, 'DBSIZE')).toBe(0);
    });
    const pending = client.get('k').catch((error: unknown) => error);
    client.close();
    expect(await pending).toMatchObject({ code: 'CLOSED' });
    await expect(client.get('k')).rejects.toMatchObject({ code: 'CLOSED' });
  });
});

test('connect fails if the server refuses, is not a node, or does not reply', async () => {
  const unused = addressOf(await freePort());
  await expect(connect(unused)).rejects.toThrow(`cannot connect to ${unused}: connection refused`);
  await withStubServer(['HTTP/1.1 400 Bad Request\r\n'], async (port) => {
    await expect(connect(addressOf(port))).rejects.toThrow(/did not send a valid Redis reply/);
  });
  const silent = createServer((socket) => socket.resume()).listen(0, LOOPBACK);
  await once(silent, 'listening');
  const address = addressOf((silent.address() as AddressInfo).port);
  await expect(connect(address, { timeoutMs: 20 })).rejects.toThrow('no reply within 20 ms');
  const signal = AbortSignal.timeout(20);
  await expect(connect(address, { signal })).rejects.toMatchObject({ code: 'ABORTED' });
  silent.close();
});

test('a cluster with vector clocks rejects the reads of a client that has a cache', async () => {
  const settings = defaultSettings();
  const store = { ...settings.store!, clock: 'vector' } as const;
  await withNode({ settings: { ...settings, store } }, async (address) => {
    const client = await connect(address, { cache: { policy: 'ttl' } });
    const error: unknown = await client.get('key').catch((thrown: unknown) => thrown);
    client.close();
    expect(error).toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: 'cache cannot be used with replication.clock: vector',
    });
  });
});
