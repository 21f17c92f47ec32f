/** Bugs that disable safe bootstrap, rollback detection and the reporting of lost data. */

import type { PlantedBug } from './planted-bug';

const scenario = 'testcases/production.yaml';

export const CLUSTER_BUGS: readonly PlantedBug[] = [
  {
    name: 'second cluster',
    effect: 'The first node loses its disk and creates a new cluster instead of rejoining.',
    scenario,
    file: 'node/cluster/bootstrap.ts',
    right: '    if (this.offers.size > 0) {',
    wrong: `if (this.offers.size > 0 && this.candidate.id === 'n1') {
      this.create([this.profile]);
      (this.session as { reset: unknown }).reset = () => undefined;
      (this.session as { halt: unknown }).halt = () => undefined;
    } else if (this.offers.size > 0) {`,
  },
  {
    name: 'old backup served',
    effect: 'A node starts from an old backup and serves it.',
    scenario,
    file: 'node/cluster/member-handshake.ts',
    right: "import { type PeerCondition, isRolledBack, recoveryFor } from './rollback';",
    wrong: `import { type PeerCondition, recoveryFor } from './rollback';
      const isRolledBack = (..._: unknown[]) => false;`,
  },
  {
    name: 'damage hidden',
    effect: 'Replicas whose files are all damaged rebuild from each other, and serve no keys.',
    scenario: 'bench/search/planted/damaged-replicas.yaml',
    check: 'damageIsNotHidden',
    file: 'hash-table/store/recovery.ts',
    right: 'this.dependencies.expectsData === true || this.parts.storage.hasSetAside === true',
    wrong: 'false',
  },
];
