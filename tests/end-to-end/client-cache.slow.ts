/** The read cache in simulated production clusters: hit ratios against theory, and coherence. */

import { cluster, type Duration, runScenario } from '../../src';

function run(duration: Duration, workload: object, options: object = {}) {
  const scenario = cluster({
    preset: 'production',
    nodes: 3,
    duration,
    network: { latency: '1ms' },
    workload: { clients: 1, libraryClients: 1, from: '1s', mix: { read: '100%' }, ...workload },
    expect: ['cacheCoherent'],
    ...options,
  });
  const result = runScenario(scenario, { seed: '1' });
  expect(result.expected.filter((check) => check.result !== 'pass')).toEqual([]);
  const cache = result.measures.cache!;
  return { ...cache, hitRatio: cache.hits / cache.reads, load: result.measures.load };
}

test.each([
  [0.5, 100],
  [4, 800],
])('a TTL cache under Poisson reads with λT = %d hits λT/(1+λT) of the time', (product, ttlMs) => {
  // Each of the four keys is read five times a second.
  const cache = { policy: 'ttl', ttl: `${ttlMs}ms` };
  const { hitRatio, reads } = run('150s', { cache, keys: 4, ratePerClient: '20/s' });
  const expected = product / (1 + product);
  // Four standard errors of independent reads. Hits vary less than that, as misses renew the cycle.
  expect(Math.abs(hitRatio - expected)).toBeLessThan(
    4 * Math.sqrt((expected * (1 - expected)) / reads),
  );
});

describe('a scan of more keys than the cache holds', () => {
  const KEYS = 40;
  /** The first pass writes the keys, so the reads of a run start with an empty cache. */
  const scan = (distribution: string, cache: object) =>
    run('60s', {
      keys: { count: KEYS, distribution },
      thinkTime: '50ms',
      cache: { policy: 'ttl', ttl: '60s', maxEntries: 12, ...cache },
    });

  test('never hits without prefetching', () => {
    expect(scan('sequential', {}).hits).toBe(0);
  });

  test.each([
    ['ttl', 1],
    ['invalidate', 3],
    ['validate', 4],
  ])('hits k/(k+1) of the time with %s and sequential prefetching of k = %d', (policy, k) => {
    const { hitRatio } = scan('sequential', { policy, prefetch: 'sequential', prefetchDepth: k });
    expect(hitRatio).toBeCloseTo(k / (k + 1), 1);
  });

  test('is predicted by successor prefetching after one pass, even in a shuffled order', () => {
    const { hits, reads } = scan('shuffled', { prefetch: 'successor', prefetchDepth: 3 });
    expect(hits / (reads - KEYS)).toBeCloseTo(3 / 4, 1);
  });
});

describe('with a second writer', () => {
  const shared = (policy: string, options?: object) =>
    run(
      '12s',
      {
        clients: 2,
        libraryClients: 2,
        cache: { policy },
        keys: 4,
        ratePerClient: '30/s',
        mix: { read: '90%', put: '10%' },
        retries: 0,
      },
      options,
    );

  test('staleness lasts seconds with ttl, milliseconds with invalidate, and never with validate', () => {
    expect(shared('ttl').staleTicks!.max).toBeGreaterThan(1_000);
    const invalidate = shared('invalidate');
    expect(invalidate.staleTicks?.max ?? 0).toBeLessThan(5);
    expect(invalidate.hitRatio).toBeGreaterThan(0.7);
    expect(shared('validate', { expect: ['cacheCoherent', 'linearizable'] }).staleReads).toBe(0);
  });

  test('a ring change leaves no entry with a node that no longer receives its writes', () => {
    const { staleTicks, hitRatio } = shared('invalidate', {
      later: ['n2', 'n3'],
      replication: { n: 1, r: 1, w: 1 },
      faults: [
        { at: '3s', start: 'n2' },
        { at: '6s', start: 'n3' },
      ],
    });
    expect(staleTicks?.max ?? 0).toBeLessThan(10);
    expect(hitRatio).toBeGreaterThan(0.5);
  });
});
