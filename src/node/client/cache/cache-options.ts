/** The settings of a client's read cache. */

export const CACHE_POLICIES = ['ttl', 'invalidate', 'validate'] as const;
export const PREFETCH_MODES = ['none', 'sequential', 'successor'] as const;

export type CachePolicy = (typeof CACHE_POLICIES)[number];
export type PrefetchMode = (typeof PREFETCH_MODES)[number];

export interface CacheOptions {
  readonly policy: CachePolicy;
  /** How long an entry may be used, counted from the start of its read. `validate` ignores it. */
  readonly ttlTicks: number;
  readonly maxEntries: number;
  /** The limit on the total length of the cached keys and values. */
  readonly maxBytes: number;
  readonly prefetch: PrefetchMode;
  /** The number of keys to prefetch after a miss. */
  readonly prefetchDepth: number;
}

export const CACHE_DEFAULTS: Omit<CacheOptions, 'policy'> = {
  ttlTicks: 5_000,
  maxEntries: 10_000,
  maxBytes: 64 * 1024 * 1024,
  prefetch: 'none',
  prefetchDepth: 4,
};

export const CACHE_ENTRIES_MAX = 1_000_000;
/** The limit on a client's prefetches in flight, and therefore also on `prefetchDepth`. */
export const PREFETCHES_MAX = 64;
