/** Pipeline barriers, and the limits that keep clients from exhausting a node. */

import { type Duplex, duplexPair } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type RespOptions, RespServer } from '../../../src/server/resp/resp-server';
import { InMemoryStore } from '../../support/in-memory-store';
import { request } from '../../support/resp-servers';
import { BlockingStore } from '../../support/stub-stores';
import { putCommand } from '../../../src/hash-table/requests/command';

const MIB = 1_048_576;
const LARGE = 'x'.repeat(MIB);
const sockets: Duplex[] = [];

const PER_KEY = { multiKeyTransactions: true };

/** A server on in-memory sockets, where progress depends only on turns of the event loop. */
function serve(store: InMemoryStore, options?: RespOptions) {
  const server = new RespServer(store, options);
  const connect = (...chunks: (string | Buffer)[]) => {
    const [client, served] = duplexPair();
    sockets.push(served);
    server.accept(served);
    for (const chunk of chunks) client.write(chunk);
    return { client, served };
  };
  return { connect, ask: (bytes: string | Buffer) => text(connect(bytes).client.end()) };
}

async function settle(): Promise<void> {
  for (let turn = 0; turn < 10; turn++) await nextTurn();
}

function keys(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${prefix}${i}`);
}

function storeWithLargeValue(): InMemoryStore {
  const store = new InMemoryStore();
  store.write(putCommand('large', LARGE), () => undefined);
  return store;
}

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

describe('ordering', () => {
  test.each([
    ['DBSIZE', 'count'],
    ['SCAN 0', 'scan'],
  ] as const)('%s waits for earlier commands and holds back later ones', async (line, method) => {
    const store = new BlockingStore();
    const barrier = jest.spyOn(store, method).mockImplementation(() => undefined);
    serve(store).connect(`SET a 1\r\n${line}\r\nSET b 1\r\n`);
    await settle();
    expect(barrier).not.toHaveBeenCalled();
    store.release('a');
    await settle();
    expect(store.begun).toEqual(['a']);
    (barrier.mock.calls[0]!.at(-1) as () => void)();
    await settle();
    expect(store.begun).toEqual(['a', 'b']);
  });

  test('no command overtakes the last key of a long MSET', async () => {
    const lines = `MSET ${keys('k', 500).join(' v ')} v\r\nGET k499\r\nDBSIZE\r\n`;
    expect(await serve(new InMemoryStore(), PER_KEY).ask(lines)).toBe('+OK\r\n$1\r\nv\r\n:500\r\n');
  });
});

describe('operations in flight', () => {
  test('are limited for the whole node, and waiting connections take turns', async () => {
    const store = new BlockingStore();
    const { connect } = serve(store);
    for (const prefix of 'abcdefghij') connect(request('MGET', ...keys(prefix, 128)));
    await settle();
    expect(store.begun).toHaveLength(1024);
    for (const key of keys('a', 4)) store.release(key);
    await settle();
    expect(store.begun.slice(1024)).toEqual(['i0', 'j0', 'i1', 'j1']);
  });

  test('are limited by the size of writes', async () => {
    const store = new BlockingStore();
    const { connect } = serve(store);
    for (const [i, expected] of [1, 2, 3, 4, 5, 6, 7, 8, 8].entries()) {
      connect(...keys(`${i}:`, 5).map((key) => request('SET', key, LARGE)));
      await settle();
      expect(store.begun).toHaveLength(expected);
    }
  });

  test("are limited by the size of the connection's recent reads", async () => {
    const store = storeWithLargeValue();
    const { connect } = serve(store);
    const { served } = connect('STRLEN large\r\n');
    await settle();
    const read = jest.spyOn(store, 'read').mockImplementation(() => undefined);
    served.push(request('MGET', ...keys('k', 100)));
    await settle();
    expect(read).toHaveBeenCalledTimes(4);
    connect(request('MGET', ...keys('k', 100)));
    await settle();
    expect(read).toHaveBeenCalledTimes(104);
  });

  test('MGET stops reading once its reply is too large', async () => {
    const store = storeWithLargeValue();
    const read = jest.spyOn(store, 'read');
    expect(await serve(store).ask(`MGET${' large'.repeat(10_000)}\r\n`)).toContain(
      'request fewer keys',
    );
    // The first window of 128, and three that joined it once the size was known.
    expect(read).toHaveBeenCalledTimes(131);
  });
});

describe('client memory', () => {
  test.each<[string, (string | Buffer)[]]>([
    ['an incomplete request', [request('MSET', 'a', LARGE, 'b', LARGE).subarray(0, -1)]],
    ['many empty arguments', [`*99999\r\n${'$0\r\n\r\n'.repeat(30_000)}`]],
    ['single bytes', ['*1\r\n$99999\r\n', ...new Array<string>(10_000).fill('x')]],
    ['unread replies', ['GET large\r\n'.repeat(3)]],
    ['the values of an MGET', [`MGET${' large'.repeat(100)}\r\n`]],
    [
      'names',
      [request('CLIENT', 'SETNAME', LARGE), request('CLIENT', 'SETINFO', 'LIB-VER', LARGE)],
    ],
  ])('a connection that holds too much in %s is closed, and no other', async (_, chunks) => {
    const { connect, ask } = serve(storeWithLargeValue(), { clientBytesMax: 2 * MIB });
    const small = connect('PI');
    const large = connect(...chunks);
    await settle();
    expect(large.served.destroyed).toBe(true);
    expect(await text(small.client.end('NG\r\n'))).toBe('+PONG\r\n');
    expect(await ask('INFO\r\n')).toMatch(/mem_clients_normal:0\r.*evicted_clients:1\r/s);
  });

  test('eviction drops the queued writes of the largest connection', async () => {
    const store = new BlockingStore();
    const { connect } = serve(store, { clientBytesMax: 3 * MIB });
    const largest = connect(request('SET', 'a', LARGE), request('SET', 'a', LARGE));
    const latest = connect(request('SET', 'b', LARGE));
    await settle();
    store.release('a');
    await settle();
    expect([largest.served.destroyed, latest.served.destroyed]).toEqual([true, false]);
    expect(store.begun).toEqual(['a', 'b']);
  });

  test('the queued writes of a disconnected client are dropped, and then its memory is free', async () => {
    const store = new BlockingStore();
    const { connect, ask } = serve(store);
    const { served } = connect('SET a 1\r\nSET a 2\r\nGET');
    await store.arrived(1);
    served.destroy();
    await settle();
    store.release('a');
    await settle();
    expect(store.begun).toEqual(['a']);
    expect(await ask('INFO\r\n')).toContain('mem_clients_normal:0\r');
  });
});

describe('the event loop', () => {
  test('a deep pipeline yields to other connections', async () => {
    const { connect, ask } = serve(new InMemoryStore());
    connect('PING\r\n'.repeat(1000)).client.resume();
    expect(await ask('INFO\r\n')).toContain('total_commands_processed:129\r');
  });

  test('long patterns get small pages, and longer ones are rejected', async () => {
    const store = new InMemoryStore();
    const scan = jest.spyOn(store, 'scan');
    const { ask } = serve(store);
    const longest = '?'.repeat(4096);
    await ask(`SCAN 0 COUNT 1000 MATCH user:*\r\nSCAN 0 COUNT 1000 MATCH ${longest}\r\n`);
    expect(scan.mock.calls.map(([, count]) => count)).toEqual([1000, 4]);
    expect(await ask(`SCAN 0 MATCH ${longest}?\r\nCONFIG GET ${longest} ?\r\n`)).toMatch(
      /^(-ERR pattern too long.*\r\n){2}$/,
    );
  });
});
