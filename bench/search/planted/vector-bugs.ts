/** Bugs in the handling of siblings. A search finds them only in a scenario with vector clocks. */

import type { PlantedBug } from './planted-bug';

const scenario = 'bench/search/planted/vector-store.yaml';

export const VECTOR_BUGS: readonly PlantedBug[] = [
  {
    name: 'quorum read ignored',
    effect: 'An outdated replica applies a write, which then fails to replace the newer siblings.',
    scenario,
    file: 'hash-table/requests/eventual/write-preparer.ts',
    right: 'found: found === undefined ? [] : [found],',
    wrong: 'found: [],',
  },
];
