/** Compatibility with unmodified Redis client libraries. */

import Redis from 'ioredis';
import { createClient } from 'redis';
import { InMemoryStore } from '../../support/in-memory-store';
import { withServer } from '../../support/resp-servers';

const HOST = '127.0.0.1';
const PASSWORD = 'secret';

async function withIoredis(work: (client: Redis) => Promise<void>): Promise<void> {
  await withServer(
    new InMemoryStore(),
    async (port) => {
      const client = new Redis({ host: HOST, port, password: PASSWORD, connectionName: 'test' });
      try {
        await work(client);
      } finally {
        await client.quit();
      }
    },
    { password: PASSWORD },
  );
}

describe('ioredis', () => {
  test('reads, writes and scans', async () => {
    await withIoredis(async (client) => {
      expect(await client.set('a', 'é', 'EX', 100)).toBe('OK');
      expect(await client.get('a')).toBe('é');
      expect(await client.ttl('a')).toBe(100);
      expect(await client.get('b')).toBeNull();
      expect(await client.client('GETNAME')).toBe('test');
      const bytes = Buffer.from([0, 10, 13, 255]);
      await Promise.all([client.mset('b', bytes), client.set('c', '')]);
      expect(await client.getBuffer('b')).toEqual(bytes);
      const found: string[] = [];
      for await (const keys of client.scanStream({ count: 1 })) found.push(...(keys as string[]));
      expect(found).toEqual(['a', 'b', 'c']);
      expect(await client.del('a', 'b', 'x')).toBe(2);
    });
  });

  test('pipelines in order', async () => {
    await withIoredis(async (client) => {
      const results = await client
        .pipeline()
        .set('a', 1)
        .get('a')
        .lpush('a', 1)
        .set('a', 2)
        .get('a')
        .exec();
      expect(results?.map(([error, result]) => error?.name ?? result)).toEqual([
        'OK',
        '1',
        'ReplyError',
        'OK',
        '2',
      ]);
    });
  });

  test('applies no part of a transaction on several keys', async () => {
    await withIoredis(async (client) => {
      await expect(client.multi().set('a', 1).set('b', 1).exec()).rejects.toThrow('EXECABORT');
      expect(await client.exists('a', 'b')).toBe(0);
    });
  });
});

describe.each([2, 3] as const)('node-redis with protocol %i', (RESP) => {
  test('reads, writes, scans and inspects the server', async () => {
    await withServer(
      new InMemoryStore(),
      async (port) => {
        const client = createClient({
          RESP,
          socket: { host: HOST, port },
          password: PASSWORD,
          name: 'test',
        });
        await client.connect();
        try {
          expect(await client.set('a', 'é', { expiration: { type: 'EX', value: 100 } })).toBe('OK');
          expect(await Promise.all([client.get('a'), client.ttl('a'), client.get('b')])).toEqual([
            'é',
            100,
            null,
          ]);
          await Promise.all([client.mSet({ b: '1' }), client.set('c', '2')]);
          expect(await client.mGet(['b', 'x', 'c'])).toEqual(['1', null, '2']);
          expect(await client.clientInfo()).toMatchObject({ name: 'test', resp: RESP });
          expect(await client.configGet('databases')).toEqual({ databases: '1' });
          expect(await client.commandCount()).toBeGreaterThan(20);
          const found: string[] = [];
          for await (const keys of client.scanIterator({ COUNT: 2 })) found.push(...keys);
          expect(found).toEqual(['a', 'b', 'c']);
          await expect(client.multi().set('d', '1').set('e', '1').exec()).rejects.toThrow();
          expect(await client.exists('d')).toBe(0);
          expect(await client.incr('b')).toBe(2);
        } finally {
          await client.close();
        }
      },
      { password: PASSWORD },
    );
  });
});
