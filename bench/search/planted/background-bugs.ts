/** Bugs that need background work to be interrupted, or to overlap with other work. */

import type { Patch, PlantedBug } from './planted-bug';

const scenario = 'testcases/production.yaml';

/** The second pass of a purge also guards against two of these bugs, which are older than it. */
const ONE_PASS: Patch = {
  file: 'hash-table/repair/tombstone-gc.ts',
  right: "if (kind !== 'confirm') this.replicatedAt",
  wrong: "if (kind === 'forget') this.replicatedAt",
};

export const BACKGROUND_BUGS: readonly PlantedBug[] = [
  {
    name: 'background: old ring',
    effect: 'A primary that has missed a ring change purges a tombstone only on the old replicas.',
    scenario,
    file: 'hash-table/store/repairs.ts',
    right: "(policy === 'operator' ? ring().epoch : 0)",
    wrong: '0',
  },
  {
    name: 'background: unexpired value',
    effect: 'An acknowledgment of a value counts as one of the tombstone that its expiry leaves.',
    scenario,
    file: 'hash-table/repair/tombstone-gc.ts',
    right: 'const keys = this.outstanding.get(from);',
    wrong:
      'if (!scope) for (const kind of PASSES) this.onAcknowledged(from, entries, kind); const keys = this.outstanding.get(from);',
    also: ONE_PASS,
  },
  {
    name: 'background: ring change',
    effect: 'A purge does not start again when its key gains a replica.',
    scenario,
    file: 'hash-table/store/store.ts',
    right: 'repairs.tombstones.onRing();',
    wrong: '',
    also: ONE_PASS,
  },
  {
    name: 'background: missing keys',
    effect: 'A stalled stream forgets the keys whose records have not arrived.',
    scenario,
    file: 'hash-table/streaming/sessions.ts',
    right: '...points.map((at) => ({ first: at, last: at })),',
    wrong: '',
  },
  {
    name: 'background: skipped partner',
    effect: 'Anti-entropy never gives a turn to its last partner.',
    scenario,
    file: 'hash-table/repair/anti-entropy.ts',
    right: 'this.turn++ % partners.length',
    wrong: 'this.turn++ % Math.max(1, partners.length - 1)',
  },
];
