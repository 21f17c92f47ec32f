/** Bugs in the coherence of the clients' read caches. */

import type { PlantedBug } from './planted-bug';

export const CACHE_BUGS: readonly PlantedBug[] = [
  {
    name: 'cached past expiry',
    effect: "A node reports a value's expiry time as its lifetime, so a cache keeps it too long.",
    scenario: 'testcases/cache.yaml',
    file: 'node/cluster/client-service/cacheable-reads.ts',
    right: 'expiresAt - host.wallNow()',
    wrong: 'expiresAt',
  },
];
