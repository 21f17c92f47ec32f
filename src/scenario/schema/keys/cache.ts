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
      'Use an entry until it times out (`ttl`), until a node reports a change (`invalidate`), or after a quorum confirms its version (`validate`). `mixed` assigns these three to the clients in turn. `none` only measures the reads.',
      ['none', ...CACHE_POLICIES, 'mixed'],
    ),
  },
  {
    ttl: duration('How long an entry may be used.', {
      default: `${CACHE_DEFAULTS.ttlTicks / 1000}s`,
      field: 'ttlTicks',
    }),
    maxEntries: count('Maximum number of cached keys.', {
      min: 1,
      max: CACHE_ENTRIES_MAX,
      default: CACHE_DEFAULTS.maxEntries,
    }),
    prefetch: word(
      'Which keys to read ahead after a miss: those with the next numbers (`sequential`), or those that followed the key last time (`successor`).',
      PREFETCH_MODES,
      {
        default: CACHE_DEFAULTS.prefetch,
      },
    ),
    prefetchDepth: count('Number of keys to read ahead.', {
      min: 1,
      max: PREFETCHES_MAX,
      default: CACHE_DEFAULTS.prefetchDepth,
    }),
  },
  { implicitDefault: 'no cache' },
);
