/** The read cache of simulated clients. */

import {
  CACHE_DEFAULTS,
  CACHE_POLICIES,
  type CacheOptions,
} from '../../node/client/cache/cache-options';

/** The read cache of the clients that run the client library. Times are in ticks. */
export interface ClientCacheOptions {
  /**
   * The coherence policy. With `mixed`, the clients use `ttl`, `invalidate` and `validate` in turn.
   * `none` disables the cache but still measures the reads, as a baseline for comparisons.
   */
  readonly policy: 'none' | 'ttl' | 'invalidate' | 'validate' | 'mixed';
  /** How long an entry may be used, at least 1. `validate` ignores it. */
  readonly ttlTicks: number;
  /** The number of entries in each client's cache, from 1 to 1,000,000. */
  readonly maxEntries: number;
  /** Which keys to read ahead after a miss. */
  readonly prefetch: 'none' | 'sequential' | 'successor';
  /** How many keys to read ahead, from 1 to 64. */
  readonly prefetchDepth: number;
}

interface CachingClients {
  readonly libraryCount?: number;
  readonly cache?: ClientCacheOptions;
}

/**
 * Returns the settings of one client's cache, or undefined if it has none.
 * @param client the client's number; 0 for scripted operations
 */
export function cacheOf(
  { cache, libraryCount = 0 }: CachingClients = {},
  client: number,
): CacheOptions | undefined {
  if (cache === undefined || cache.policy === 'none' || client < 1 || client > libraryCount)
    return undefined;
  const inTurn = CACHE_POLICIES[(client - 1) % CACHE_POLICIES.length]!;
  return { ...CACHE_DEFAULTS, ...cache, policy: cache.policy === 'mixed' ? inTurn : cache.policy };
}

/** Whether some client's cache may return a value that has been overwritten. */
export function mayReadStale({ cache }: CachingClients = {}): boolean {
  return cache !== undefined && cache.policy !== 'none' && cache.policy !== 'validate';
}
