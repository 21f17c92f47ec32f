/** Bugs in the handling of siblings. A search finds them only in a scenario with vector clocks. */

import type { PlantedBug } from './planted-bug';

const scenario = 'tests/search/planted/vector-store.yaml';

export const VECTOR_BUGS: readonly PlantedBug[] = [
  {
    name: 'actor id reused',
    effect: 'A node that lost its disk issues dots that old contexts already contain.',
    scenario,
    file: 'store/replica/dot-issuer.ts',
    right: 'random.below(0x20_0000) * 0x1_0000_0000 + random.below(0x1_0000_0000)',
    wrong: 'this.host.self',
  },
  {
    name: 'copy judged by its stamp',
    effect: 'A replica ignores a concurrent sibling whose timestamp is lower than its own.',
    scenario,
    file: 'store/conflicts/vector-clocks.ts',
    right: 'if (!covers(present.version, incoming.version)) return true;',
    wrong: 'if (compareVersions(present.version, incoming.version) < 0) return true;',
  },
];
