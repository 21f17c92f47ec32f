/** Bugs in the coherence of the clients' read caches. */

import type { PlantedBug } from './planted-bug';

export const CACHE_BUGS: readonly PlantedBug[] = [
  {
    name: 'tracked too late',
    effect: 'A node tracks a key that was overwritten during the read, and never invalidates it.',
    scenario: 'testcases/cache.yaml',
    file: 'client/cache/cacheable-reads.ts',
    right: 'covers(version, stored) && ',
    wrong: '',
  },
];
