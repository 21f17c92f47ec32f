import { once } from 'node:events';
import { duplexPair } from 'node:stream';
import { RespServer } from '../../../src/server/resp/resp-server';
import { InMemoryStore } from '../../support/in-memory-store';
import {
  openConnection,
  exchange,
  request,
  readUntilClose,
  withServer,
} from '../../support/resp-servers';
import { BlockingStore } from '../../support/stub-stores';
import { putCommand, type Done } from '../../../src/hash-table/requests/command';

function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/** Longer than any test runs. */
const LONG_MS = 60_000;

describe('order', () => {
  test('replies keep the request order when the store finishes out of order', async () => {
    const store = new BlockingStore();
    await withServer(store, async (port) => {
      const answers = exchange(port, 'GET a\r\nPING\r\nSET b 1\r\nGET c\r\n');
      await store.arrived(3);
      for (const key of ['c', 'b', 'a']) store.release(key);
      expect(await answers).toBe('$-1\r\n+PONG\r\n+OK\r\n$-1\r\n');
    });
  });

  test('a request waits only for earlier requests on the same key', async () => {
    const store = new BlockingStore();
    await withServer(store, async (port) => {
      const answers = exchange(port, 'SET a 1\r\nGET a\r\nSET a 2\r\nGET b\r\nMGET b a\r\n');
      await store.arrived(2);
      expect(store.begun).toEqual(['a', 'b']);
      store.release('b');
      await store.arrived(3);
      expect(store.begun).toEqual(['a', 'b', 'b']);
      store.release('b');
      for (let arrived = 4; arrived <= 6; arrived++) {
        store.release('a');
        await store.arrived(arrived);
      }
      store.release('a');
      expect(await answers).toBe('+OK\r\n$1\r\n1\r\n+OK\r\n$-1\r\n*2\r\n$-1\r\n$1\r\n2\r\n');
    });
  });

  test('serves 10,000 pipelined requests with bounded concurrency', async () => {
    class CountingKeyValues extends InMemoryStore {
      inFlight = 0;
      maxInFlight = 0;
      override read(key: string, done: Done): void {
        this.maxInFlight = Math.max(this.maxInFlight, ++this.inFlight);
        setImmediate(() => {
          this.inFlight--;
          super.read(key, done);
        });
      }
    }
    const store = new CountingKeyValues();
    const indexes = Array.from({ length: 10_000 }, (_, i) => i);
    await withServer(store, async (port) => {
      const writes = indexes.map((i) => `SET key${i} ${i}\r\n`).join('');
      const reads = indexes.map((i) => `GET key${i}\r\n`).join('');
      const expected = indexes.map((i) => `$${String(i).length}\r\n${i}\r\n`).join('');
      expect(await exchange(port, writes + reads)).toBe('+OK\r\n'.repeat(10_000) + expected);
      expect(store.maxInFlight).toBe(128);
      const all = request('MGET', ...indexes.map((i) => `key${i}`));
      expect(await exchange(port, all)).toBe(`*10000\r\n${expected}`);
      expect(store.maxInFlight).toBe(128);
    });
  });
});

describe('limits', () => {
  test('a client that does not read its replies causes bounded work and is disconnected', async () => {
    class LargeKeyValues extends InMemoryStore {
      reads = 0;
      override read(key: string, done: Done): void {
        this.reads++;
        super.read(key, done);
      }
    }
    const store = new LargeKeyValues();
    const server = new RespServer(store, { timeoutMs: 50 });
    const [client, served] = duplexPair();
    server.accept(served);
    client.write(request('SET', 'a', 'x'.repeat(1_000_000)));
    // Each reply is 20 MB.
    client.write(`MGET${' a'.repeat(20)}\r\n`.repeat(10_000));
    await once(served, 'close');
    expect(store.reads).toBeGreaterThan(0);
    expect(store.reads).toBeLessThanOrEqual(256);
    await server.close();
  });

  test('the queue behind a slow request is bounded', async () => {
    const store = new InMemoryStore();
    const read = jest.spyOn(store, 'read');
    // The first read never completes.
    read.mockImplementationOnce(() => undefined);
    const server = new RespServer(store);
    const [client, served] = duplexPair();
    server.accept(served);
    client.write(Array.from({ length: 1000 }, (_, i) => `GET key${i}\r\n`).join(''));
    while (!served.isPaused()) await nextTurn();
    for (let turn = 0; turn < 10; turn++) await nextTurn();
    expect(read).toHaveBeenCalledTimes(128);
    served.destroy();
    await server.close();
  });

  test('a client that reads late receives every reply', async () => {
    const server = new RespServer(new InMemoryStore(), { timeoutMs: LONG_MS });
    const [client, served] = duplexPair();
    server.accept(served);
    client.end(`SET a ${'x'.repeat(10_000)}\r\n${'GET a\r\n'.repeat(1000)}`);
    // Wait for backpressure.
    while (!served.writableNeedDrain) await nextTurn();
    let length = 0;
    client.on('data', (chunk: Buffer) => (length += chunk.length));
    await once(client, 'end');
    expect(length).toBe('+OK\r\n'.length + 1000 * (10_000 + '$10000\r\n\r\n'.length));
    await server.close();
  });

  test('a partial request times out, but an idle connection stays open', async () => {
    const options = { timeoutMs: 50 };
    await withServer(
      new InMemoryStore(),
      async (port) => {
        const silent = await openConnection(port);
        const half = await openConnection(port);
        half.write('PING\r\n*2\r\n$3\r\nGET\r\n$10\r\nabc');
        expect(await readUntilClose(half)).toBe('+PONG\r\n');
        silent.end('PING\r\n');
        expect(await readUntilClose(silent)).toBe('+PONG\r\n');
      },
      options,
    );
  });

  describe('a slow client that makes progress does not time out', () => {
    beforeEach(() => {
      jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick', 'queueMicrotask'] });
    });
    afterEach(() => {
      jest.useRealTimers();
    });

    test('while sending requests', async () => {
      const server = new RespServer(new InMemoryStore(), { timeoutMs: 1000 });
      const [client, served] = duplexPair();
      server.accept(served);
      for (let time = 0; time < 5; time++) {
        client.write('PING\r\nPI');
        await once(client.resume(), 'data');
        jest.advanceTimersByTime(900);
        client.write('NG\r\n');
        await once(client, 'data');
      }
      expect(served.destroyed).toBe(false);
      client.write('PI');
      await nextTurn();
      jest.advanceTimersByTime(1000);
      expect(served.destroyed).toBe(true);
      await server.close();
    });

    test('while reading replies', async () => {
      const store = new InMemoryStore();
      store.write(putCommand('a', 'x'.repeat(1_048_576)), () => undefined);
      const server = new RespServer(store, { timeoutMs: 1000 });
      const [client, served] = duplexPair();
      server.accept(served);
      client.write('GET a\r\n'.repeat(5));
      for (let time = 0; time < 5; time++) {
        while (!served.writableNeedDrain) await nextTurn();
        jest.advanceTimersByTime(900);
        expect(served.destroyed).toBe(false);
        // Drains the buffer, which holds one reply.
        client.read();
      }
      served.destroy();
      await server.close();
    });
  });

  test('an oversized value is rejected, and the next request is served', async () => {
    await withServer(new InMemoryStore(), async (port) => {
      const largest = request('SET', 'a', Buffer.alloc(1_048_576));
      const larger = request('SET', 'a', Buffer.alloc(1_048_577));
      expect(await exchange(port, Buffer.concat([largest, larger, request('STRLEN', 'a')]))).toBe(
        '+OK\r\n-ERR argument of 1048577 bytes exceeds the limit of 1048576 bytes\r\n:1048576\r\n',
      );
    });
  });

  test('clients over the connection limit get an error', async () => {
    await withServer(
      new InMemoryStore(),
      async (port) => {
        const first = await openConnection(port);
        first.write('PING\r\n');
        await once(first, 'data');
        expect(await readUntilClose(await openConnection(port))).toBe(
          '-ERR max number of clients reached\r\n',
        );
        first.end();
        await once(first, 'close');
        expect(await exchange(port, 'PING\r\n')).toBe('+PONG\r\n');
      },
      { connectionsMax: 1 },
    );
  });

  test('a protocol error closes the connection after the earlier replies', async () => {
    await withServer(new InMemoryStore(), async (port) => {
      expect(await exchange(port, 'GET a\r\n*x\r\nPING\r\n')).toBe(
        '$-1\r\n-ERR Protocol error: invalid multibulk length\r\n',
      );
    });
  });
});

describe('protection', () => {
  test.each(['POST / HTTP/1.1\r\n', 'PUT / HTTP/1.1\r\nHost:localhost\r\n'])(
    'an HTTP request is disconnected before its body runs: %j',
    async (head) => {
      const store = new InMemoryStore();
      await withServer(store, async (port) => {
        expect(await exchange(port, `${head}\r\nSET a 1\r\n`)).toBe('');
      });
      expect(store.info()).toEqual({ Store: { keys: 0 } });
    },
  );

  const NO_AUTH = '-NOAUTH Authentication required.\r\n';
  const WRONG = '-WRONGPASS invalid username-password pair or user is disabled.\r\n';

  test.each([
    ['GET a\r\nfoo\r\nMULTI\r\nRESET\r\nQUIT\r\n', `${NO_AUTH.repeat(4)}+OK\r\n`],
    ['AUTH wrong\r\nGET a\r\n', WRONG + NO_AUTH],
    ['AUTH sécret\r\nGET a\r\nRESET\r\nGET a\r\n', `+OK\r\n$-1\r\n+RESET\r\n${NO_AUTH}`],
    ['AUTH default sécret\r\nGET a\r\n', '+OK\r\n$-1\r\n'],
    ['AUTH other sécret\r\nGET a\r\n', WRONG + NO_AUTH],
    ['HELLO 3 AUTH default wrong\r\nGET a\r\n', WRONG + NO_AUTH],
    [`${'x'.repeat(60_000)}\r\n`, NO_AUTH],
    [
      request('AUTH', 'x'.repeat(20_000)).toString(),
      '-ERR request exceeds the limit of 16384 bytes\r\n',
    ],
  ])('requires the password (%#)', async (text, expected) => {
    await withServer(
      new InMemoryStore(),
      async (port) => {
        expect(await exchange(port, text)).toBe(expected);
      },
      { password: 'sécret' },
    );
  });

  test('HELLO requires and accepts the password', async () => {
    await withServer(
      new InMemoryStore(),
      async (port) => {
        expect(await exchange(port, 'HELLO 3\r\n')).toMatch(/^-NOAUTH HELLO must be called/);
        expect(await exchange(port, 'HELLO 3 AUTH default x\r\nGET a\r\n')).toMatch(
          /^%7.*\r\n_\r\n$/s,
        );
      },
      { password: 'x' },
    );
  });

  test('AUTH fails if no password is configured', async () => {
    await withServer(new InMemoryStore(), async (port) => {
      expect(await exchange(port, 'AUTH x\r\n')).toMatch(
        /^-ERR AUTH <password> called without any/,
      );
    });
  });
});

test('close finishes requests in flight and disconnects every client', async () => {
  const store = new BlockingStore();
  const server = new RespServer(store);
  const { port } = await server.listen(0, '127.0.0.1');
  const idle = await openConnection(port);
  const busy = await openConnection(port);
  busy.write('SET a 1\r\n');
  await store.arrived(1);
  const closed = server.close();
  expect(await readUntilClose(idle)).toBe('');
  store.release('a');
  expect(await readUntilClose(busy)).toBe('+OK\r\n');
  await closed;
  await expect(openConnection(port)).rejects.toThrow('ECONNREFUSED');
});

test('listen fails if the address is in use', async () => {
  await withServer(new InMemoryStore(), async (port) => {
    await expect(new RespServer(new InMemoryStore()).listen(port, '127.0.0.1')).rejects.toThrow(
      'EADDRINUSE',
    );
  });
});
