import { parseCacheFlags } from '../../../src/cli/commands/proxy/cache-flags';
import { type ClientCacheOptions, connect } from '../../../src/api/client';
import { checkCache } from '../../../src/api/client/arguments';
import { freePort } from '../../support/free-port';

const parse = (flags: object) => parseCacheFlags(flags as Parameters<typeof parseCacheFlags>[0]);

test("the proxy's flags and the library's options describe the same cache", () => {
  expect(parse({})).toBeUndefined();
  expect(parse({ cache: 'ttl' })).toEqual(checkCache({ policy: 'ttl' }));
  const common = { prefetch: 'successor' } as const;
  expect(
    parse({
      cache: 'ttl',
      cacheTtl: '2s',
      cacheEntries: '3',
      cacheSize: '1KiB',
      prefetchDepth: '5',
      ...common,
    }),
  ).toEqual(
    checkCache({
      policy: 'ttl',
      ttlMs: 2_000,
      maxEntries: 3,
      maxBytes: 1_024,
      prefetchDepth: 5,
      ...common,
    }),
  );
});

test.each([
  [{ prefetch: 'sequential' }, /--prefetch.*needs --cache/],
  [{ cache: 'ttl', cacheTtl: '5' }, /--cache-ttl.*such as 5s/],
  [{ cache: 'ttl', cacheSize: 'big' }, /--cache-size.*such as 64MiB/],
  [{ cache: 'ttl', prefetchDepth: '65' }, /--prefetch-depth.*from 1 to 64/],
])('the proxy rejects %j', (flags, message) => {
  expect(() => parse(flags)).toThrow(message);
});

test.each([
  ['ttl', 'the options of cache must be an object such as { policy: ... }, got String'],
  [{ policy: 'ttl', ttl: 5 }, 'cache has no option "ttl"; did you mean ttlMs?'],
  [{}, 'cache.policy must be one of ttl, invalidate, validate'],
  [{ policy: 'lru' }, 'got "lru"'],
  [{ policy: 'ttl', ttlMs: 0 }, 'cache.ttlMs must be an integer'],
  [{ policy: 'ttl', prefetch: true }, 'cache.prefetch must be one of'],
])('the library rejects %j before it connects', async (cache, message) => {
  const port = await freePort();
  const connecting = connect(`localhost:${port}`, { cache: cache as ClientCacheOptions });
  await expect(connecting).rejects.toThrow(message);
});
