/** The `workload.cache` section of a scenario file. */

import {
  CACHE_DEFAULTS,
  CACHE_ENTRIES_MAX,
  CACHE_POLICIES,
  PREFETCH_MODES,
  PREFETCHES_MAX,
} from '../../../node/client/cache/cache-options';
import { map } from '../core/container-kinds';
import { count, duration, word } from '../core/scalar-kinds';

export const cache = map(
  'Read cache of each of the `libraryClients`.',
  {
    policy: word(
      'How entries are kept fresh: `ttl`, `invalidate` or `validate`. With `mixed`, the clients use these three in turn. `none` only measures the reads.',
      ['none', ...CACHE_POLICIES, 'mixed'],
    ),
  },
  {
    ttl: duration('How long an entry may be used. `validate` ignores this limit.', {
      default: `${CACHE_DEFAULTS.ttlTicks / 1000}s`,
      field: 'ttlTicks',
    }),
    maxEntries: count('Number of entries.', {
      min: 1,
      max: CACHE_ENTRIES_MAX,
      default: CACHE_DEFAULTS.maxEntries,
    }),
    prefetch: word('Which keys to read ahead after a miss.', PREFETCH_MODES, {
      default: CACHE_DEFAULTS.prefetch,
    }),
    prefetchDepth: count('Number of keys to read ahead.', {
      min: 1,
      max: PREFETCHES_MAX,
      default: CACHE_DEFAULTS.prefetchDepth,
    }),
  },
  { implicitDefault: 'no cache' },
);
