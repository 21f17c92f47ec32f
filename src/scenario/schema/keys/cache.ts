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
      'How entries are kept fresh. `ttl` uses an entry until it times out, `invalidate` also drops it when a node reports a change, and `validate` checks its version on every read. With `mixed`, the clients use these three in turn. `none` only measures the reads, as a baseline.',
      ['none', ...CACHE_POLICIES, 'mixed'],
    ),
  },
  {
    ttl: duration('How long an entry may be used. `validate` ignores this limit.', {
      default: `${CACHE_DEFAULTS.ttlTicks / 1000}s`,
      field: 'ttlTicks',
    }),
    maxEntries: count('Number of entries. The least recently used entry is evicted first.', {
      min: 1,
      max: CACHE_ENTRIES_MAX,
      default: CACHE_DEFAULTS.maxEntries,
    }),
    prefetch: word(
      'Which keys to read ahead after a miss. `sequential` increments the number in the key, and `successor` takes the key that followed it last time.',
      PREFETCH_MODES,
      { default: CACHE_DEFAULTS.prefetch },
    ),
    prefetchDepth: count('Number of keys to read ahead.', {
      min: 1,
      max: PREFETCHES_MAX,
      default: CACHE_DEFAULTS.prefetchDepth,
    }),
  },
  { implicitDefault: 'no cache' },
);
