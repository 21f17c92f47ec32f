/** Unmodified lock and rate-limit libraries against three processes and their proxy. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Options } from 'express-rate-limit';
import { Redis } from 'ioredis';
import { type RedisReply, RedisStore } from 'rate-limit-redis';
import { RateLimiterRedis, RateLimiterRes } from 'rate-limiter-flexible';
import { Mutex } from 'redis-semaphore';
import { TempDirectory } from '../../support/cli-program';
import { stopClusters, startCluster } from '../../support/cluster-command';
import { freePorts } from '../../support/free-port';
import { call } from '../../support/node-client';
import { LOOPBACK } from '../../support/real-nodes';
import { scaledTrials } from '../../support/trials';

interface RedlockLock {
  extend(ttlMs: number): Promise<RedlockLock>;
  unlock(): Promise<void>;
}
type RedlockClass = new (
  clients: Redis[],
  options: object,
) => { lock(key: string, ttlMs: number): Promise<RedlockLock> };

const Redlock = jest.requireActual<RedlockClass>('redlock');

/** Longer than the test, so that only a release frees a lock and no window ends. */
const TTL_MS = 3_600_000;
const ROUNDS = scaledTrials(16);
/** With more keys than nodes, the killed node almost certainly coordinates some. */
const KEYS = 4;

/** Returns a function that counts one use of a key, and returns the count. */
type Counter = (redis: Redis) => Promise<(key: string) => Promise<number>>;

/** Loses counts unless a lock excludes the other clients. */
async function incrementUnsafely(redis: Redis, key: string): Promise<number> {
  const count = Number(await redis.get(`count:${key}`)) + 1;
  await nextTurn();
  await redis.set(`count:${key}`, count);
  return count;
}

const COUNTERS: Readonly<Record<string, Counter>> = {
  redlock: (redis) => {
    const redlock = new Redlock([redis], { retryCount: -1, retryDelay: 20, retryJitter: 10 });
    return Promise.resolve(async (key) => {
      const lock = await (await redlock.lock(key, TTL_MS)).extend(TTL_MS);
      const count = await incrementUnsafely(redis, key);
      await lock.unlock();
      return count;
    });
  },
  'redis-semaphore': (redis) =>
    Promise.resolve(async (key) => {
      const options = { lockTimeout: TTL_MS, acquireTimeout: TTL_MS, retryInterval: 20 };
      const mutex = new Mutex(redis, key, options);
      await mutex.acquire();
      const count = await incrementUnsafely(redis, key);
      await mutex.release();
      return count;
    }),
  'rate-limit-redis': async (redis) => {
    const sendCommand = (name: string, ...args: string[]) =>
      redis.call(name, ...args) as Promise<RedisReply>;
    const store = new RedisStore({ sendCommand });
    await store.init({ windowMs: TTL_MS } as Options);
    return async (key) => (await store.increment(key)).totalHits;
  },
  'rate-limiter-flexible': (redis) => {
    const limiter = new RateLimiterRedis({ storeClient: redis, points: 1e6, duration: 3_600 });
    return Promise.resolve(async (key) => (await limiter.consume(key)).consumedPoints);
  },
};

const here = new TempDirectory();
const clients: Redis[] = [];
let ports: Record<'proxy' | 'node1' | 'node2' | 'node3', number>;

function connect(port: number): Redis {
  clients.push(new Redis(port, LOOPBACK));
  return clients.at(-1)!;
}

/** Counts on several keys through each port at once, and expects every count exactly once. */
async function expectExactCounts(
  name: string,
  prefix: string,
  through: readonly number[],
  onProgress: () => void = () => undefined,
): Promise<void> {
  const counters = await Promise.all(through.map((port) => COUNTERS[name]!(connect(port))));
  const countOn = async (key: string) => {
    const counts: number[] = [];
    await Promise.all(
      counters.map(async (count) => {
        for (let round = 0; round < ROUNDS; round++) {
          counts.push(await count(key));
          onProgress();
        }
      }),
    );
    return counts.sort((a, b) => a - b);
  };
  const keys = Array.from({ length: KEYS }, (_, i) => `${prefix}:${name}:${i}`);
  const expected = Array.from({ length: through.length * ROUNDS }, (_, i) => i + 1);
  expect(await Promise.all(keys.map(countOn))).toEqual(keys.map(() => expected));
}

beforeAll(async () => {
  const proxy = await freePorts(4);
  ports = { proxy, node1: proxy + 1, node2: proxy + 2, node3: proxy + 3 };
  const config = here.write('c.yaml', 'cluster: { redis: { multiKeyTransactions: true } }');
  await startCluster(here, 3, ports.node1, '--proxy', '--config', config).printed(/^To connect: /);
});

afterEach(() => {
  for (const client of clients.splice(0)) client.disconnect();
});

afterAll(async () => {
  await stopClusters();
  here.remove();
});

test.each(Object.keys(COUNTERS))('%s counts exactly through all nodes and the proxy', (name) =>
  expectExactCounts(name, 'healthy', Object.values(ports)),
);

test.each(['node1', 'proxy'] as const)('rate-limiter-flexible uses MULTI on %s', async (server) => {
  const storeClient = connect(ports[server]);
  const limiter = new RateLimiterRedis({ storeClient, points: 5, duration: 3_600 });
  expect(await limiter.get(server)).toBeNull();
  await limiter.set(server, 4, 3_600);
  expect(await limiter.consume(server)).toMatchObject({ remainingPoints: 0 });
  await expect(limiter.consume(server)).rejects.toBeInstanceOf(RateLimiterRes);
  expect(await limiter.get(server)).toMatchObject({ consumedPoints: 6 });
  // The config file applies to the nodes and to the proxy.
  const replies = await storeClient.multi().set('a', 1).set('b', 2).exec();
  expect(replies).toEqual([
    [null, 'OK'],
    [null, 'OK'],
  ]);
});

test('WATCH loses no update of competing clients', async () => {
  const increment = async (redis: Redis) => {
    for (let done = 0; done < ROUNDS;) {
      await redis.watch('watched');
      const next = Number(await redis.get('watched')) + 1;
      if ((await redis.multi().set('watched', next).exec()) !== null) done++;
    }
  };
  await Promise.all(Object.values(ports).map(connect).map(increment));
  expect(await call(ports.node1, 'GET', 'watched')).toBe(String(4 * ROUNDS));
});

test('all libraries count exactly while a node is killed', async () => {
  const info = (await call(ports.node1, 'INFO', 'server')) as string;
  const pid = Number(/process_id:(\d+)/.exec(info)![1]);
  let counted = 0;
  const onProgress = () => {
    // A quarter of all counts.
    if (++counted === 3 * KEYS * ROUNDS) process.kill(pid, 'SIGKILL');
  };
  const through = [ports.proxy, ports.node2, ports.node3];
  await Promise.all(
    Object.keys(COUNTERS).map((name) => expectExactCounts(name, 'killed', through, onProgress)),
  );
  expect(() => process.kill(pid, 0)).toThrow('ESRCH');
});
