/** Bugs in branches that run only when several faults and requests coincide. */

import type { PlantedBug } from './planted-bug';

const scenario = 'testcases/production.yaml';

export const RARE_BUGS: readonly PlantedBug[] = [
  {
    name: 'put below own record',
    effect: 'A coordinator sends a put without a round although it has a newer record.',
    scenario,
    file: 'hash-table/requests/linearizable/key-queue.ts',
    right: 'covers(stamp, context.floorOf(key)) && ',
    wrong: '',
  },
  {
    name: 'own copy not hidden',
    effect: "A read returns the coordinator's copy of an unconfirmed put, which a retry repeats.",
    scenario,
    file: 'hash-table/store/store.ts',
    right: 'this.observer?.isHidden(version) === true',
    wrong: 'false',
  },
  {
    name: 'rebuild from one source',
    effect: 'A node that has lost its disk rebuilds from too few replicas, and misses a write.',
    scenario,
    file: 'hash-table/streaming/rebuild.ts',
    right: 'rebuildSourceCount(this.options)',
    wrong: 'rebuildSourceCount(this.options) - 1',
  },
  {
    name: 'witness counted twice',
    effect:
      'A put is lost because its coordinator also counts as a witness that it was overwritten.',
    scenario: 'testcases/five-replicas.yaml',
    file: 'hash-table/requests/linearizable/key-state.ts',
    right: 'witnesses === 1 ? 2 : witnesses',
    wrong: 'witnesses + 1',
  },
  {
    name: 'round builds on a late put',
    effect: 'A round builds on a put that began after a newer one had completed, so it is lost.',
    scenario,
    file: 'hash-table/requests/linearizable/key-queue.ts',
    right: '!state.mayBuildOnRecord(seen)',
    wrong: 'false',
  },
];
