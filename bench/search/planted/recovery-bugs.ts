/** Bugs that keep a cluster from recovering completely. */

import type { PlantedBug } from './planted-bug';

const scenario = 'testcases/production.yaml';

export const RECOVERY_BUGS: readonly PlantedBug[] = [
  {
    name: 'recovery: failed truncation',
    effect: 'The WAL continues after a torn append that it could not truncate.',
    scenario,
    file: 'hash-table/storage/wal-storage.ts',
    right: 'untilDone(rollBack, failWaiting)',
    wrong: 'rollBack()',
  },
  {
    name: 'recovery: failed expiry',
    effect: 'A value that expires while the disk is full stays forever.',
    scenario,
    file: 'hash-table/replica/replica.ts',
    right: 'this.expiryScheduler.onExpiryFailed(key);',
    wrong: ';',
  },
  {
    name: 'recovery: endless rebuild',
    effect: 'A node that is not on the ring and has lost its disk reports a rebuild forever.',
    scenario,
    file: 'hash-table/store/recovery.ts',
    right: 'this.dependencies.ring().hasOwner(this.host.self)',
    wrong: 'true',
  },
  {
    name: 'recovery: refused hint',
    effect: 'A hint for a purged key is resent until it expires.',
    scenario,
    file: 'hash-table/store/repairs.ts',
    right: 'this.hints?.discard(from, key);',
    wrong: ';',
    also: [
      {
        file: 'hash-table/store/store.ts',
        right: '!this.guard.isCurrentReplica(from, key)',
        wrong: 'false',
      },
      {
        file: 'hash-table/repair/hinted-handoff.ts',
        right: 'this.discard(home, key);\n        continue;',
        wrong: 'continue;',
      },
    ],
  },
];
