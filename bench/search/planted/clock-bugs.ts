/**
 * Bugs that disable parts of the clock guard. A search finds them only in a scenario that enables
 * it.
 */

import type { PlantedBug } from './planted-bug';

const scenario = 'testcases/production.yaml';

export const CLOCK_BUGS: readonly PlantedBug[] = [
  {
    name: 'future timestamps',
    effect: 'A node stores writes stamped by its fast clock, which no other replica accepts.',
    scenario,
    file: 'node/node.ts',
    right: 'const store = new ReplicatedStore(host, options.store,',
    wrong: `this.clockGuard = undefined;
      const store = new ReplicatedStore(host, { ...options.store, clockGuard: false },`,
  },
  {
    name: 'expiry by a fast clock',
    effect: 'A replica expires values early, and repair spreads its tombstones.',
    scenario,
    file: 'hash-table/replica/replica.ts',
    right: 'new ExpiryScheduler(host, options, clock, onDeadline',
    wrong: 'new ExpiryScheduler(host, options, unguardedClock(host), onDeadline',
  },
  {
    name: 'purge mark ignored',
    effect: 'A delayed write resurrects a key that was purged while the clocks were ahead.',
    scenario,
    file: 'hash-table/store/store.ts',
    right: '(version) => this.purgeMark.covers(version)',
    wrong: '() => false',
  },
  {
    name: 'purge mark ignored by copies',
    effect: 'A replica stores an old copy that it did not request, which resurrects a purged key.',
    scenario: 'bench/search/planted/late-hints.yaml',
    file: 'hash-table/store/store.ts',
    right: 'this.repairs.exchange.mayResurrect(copy)',
    wrong: 'false',
  },
];
