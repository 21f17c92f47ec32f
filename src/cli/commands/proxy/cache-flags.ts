/** The flags of the proxy's read cache. */

import type { Argv } from 'yargs';
import { InputError, quoteInput } from '../../../common/input-error';
import {
  CACHE_DEFAULTS,
  CACHE_ENTRIES_MAX,
  CACHE_POLICIES,
  type CacheOptions,
  type CachePolicy,
  PREFETCH_MODES,
  PREFETCHES_MAX,
  type PrefetchMode,
} from '../../../node/client/cache/cache-options';
import { parseSize, parseTime } from '../../../common/quantities';
import { parseIntegerFlag } from '../../flags/integer-flag';

interface CacheFlags {
  readonly cache: CachePolicy | undefined;
  readonly cacheTtl: string | undefined;
  readonly cacheEntries: string | undefined;
  readonly cacheSize: string | undefined;
  readonly prefetch: PrefetchMode | undefined;
  readonly prefetchDepth: string | undefined;
}

const { ttlTicks, maxEntries, maxBytes, prefetchDepth } = CACHE_DEFAULTS;

export function cacheFlags<T>(flags: Argv<T>) {
  const text = { type: 'string', requiresArg: true } as const;
  return flags.options({
    cache: {
      choices: CACHE_POLICIES,
      requiresArg: true,
      describe:
        'Cache reads: "ttl" uses an entry until it times out, "invalidate" also drops it when a node reports a change, and "validate" checks its version on every read; disabled by default',
    } as const,
    'cache-ttl': {
      ...text,
      describe: `Maximum age of a cache entry; ${ttlTicks / 1000}s by default`,
    },
    'cache-entries': {
      ...text,
      describe: `Maximum number of cache entries; ${maxEntries} by default`,
    },
    'cache-size': {
      ...text,
      describe: `Maximum size of the cached keys and values; ${maxBytes / 2 ** 20}MiB by default`,
    },
    prefetch: {
      choices: PREFETCH_MODES,
      requiresArg: true,
      describe:
        'Prefetch mode for cache misses: "sequential" increments the last number in the key, and "successor" fetches the key that was read next the previous time',
    } as const,
    'prefetch-depth': {
      ...text,
      describe: `Number of keys to read ahead; ${prefetchDepth} by default`,
    },
  });
}

/** @throws InputError if a value is invalid, or a cache setting is given without `--cache` */
export function parseCacheFlags(flags: CacheFlags): CacheOptions | undefined {
  const parse = <T, R>(flag: string, given: T | undefined, read: (flag: string, given: T) => R) => {
    if (given === undefined) return undefined;
    if (flags.cache === undefined) throw new InputError(flag, 'needs --cache POLICY');
    return read(flag, given);
  };
  const upTo = (max: number) => (flag: string, text: string) =>
    parseIntegerFlag(flag, text, 1, max);
  const settings = {
    ttlTicks: parse('--cache-ttl', flags.cacheTtl, parseTtl) ?? ttlTicks,
    maxEntries: parse('--cache-entries', flags.cacheEntries, upTo(CACHE_ENTRIES_MAX)) ?? maxEntries,
    maxBytes: parse('--cache-size', flags.cacheSize, parseBytes) ?? maxBytes,
    prefetch: parse('--prefetch', flags.prefetch, (_, mode) => mode) ?? CACHE_DEFAULTS.prefetch,
    prefetchDepth:
      parse('--prefetch-depth', flags.prefetchDepth, upTo(PREFETCHES_MAX)) ?? prefetchDepth,
  };
  return flags.cache && { policy: flags.cache, ...settings };
}

function parseTtl(flag: string, text: string): number {
  const time = parseTime(text);
  if (time !== undefined && 'micros' in time && time.micros >= 1000) return time.micros / 1000;
  throw new InputError(flag, `must be a time of at least 1ms, such as 5s, got ${quoteInput(text)}`);
}

function parseBytes(flag: string, text: string): number {
  const bytes = parseSize(text) ?? 0;
  if (bytes >= 1) return bytes;
  throw new InputError(flag, `must be a size such as 64MiB, got ${quoteInput(text)}`);
}
