/** Whether a ring can be, alone and in its cluster. */

import type { Address } from '../node/address';
import type { RingSettings } from '../node/ring/ring-settings';
import type { StoreOptions } from '../node/store/store';
import { fieldAt } from './field-location';
import { InputError } from './input-error';
import { requireFields } from './require';
import { COURSE_REPLICAS } from './ring';
import { ring as fields } from './shapes';

/** The parts of a cluster that its ring has to fit. */
interface RingOfCluster {
  readonly ring: RingSettings;
  readonly store: StoreOptions | undefined;
  readonly nodes: number;
  readonly later: readonly Address[];
}

/** @throws InputError for settings of which there is no ring, or that contradict each other */
export function requireRing({ ring, store, nodes, later }: RingOfCluster): void {
  requireFields('ring', ring, fields);
  if (ring.hash === 'course' && ring.tokens > 1) {
    const problem =
      "cannot be more than 1: the course's hash gives a node one of 512 slots; murmur3 gives tokens";
    throw new InputError(fieldAt('ring', 'tokens'), problem);
  }
  if (ring.policy === 'auto') requireAuto(ring);
  // The course's three copies are asked of any number of nodes.
  const owners = nodes - new Set(later).size;
  const isGrowing = store?.startsSmall === true;
  const most =
    ring.policy === 'auto' ? Math.max(nodes, COURSE_REPLICAS) : isGrowing ? nodes : owners;
  if (store?.rebalance === false && ring.pending !== 'none') {
    const problem = 'nothing moves while a movement is pending: needs pending none';
    throw new InputError(fieldAt('store', 'rebalance'), problem);
  }
  if (store !== undefined && store.replicas > most) {
    const { replicas } = store;
    const available = ring.policy === 'auto' || isGrowing ? nodes : owners;
    const problem = `${replicas} replicas need ${replicas} nodes, but the ring has ${available}`;
    throw new InputError(fieldAt('store', 'replicas'), problem);
  }
}

/** Where a ring follows views, what they say holds at once. */
function requireAuto({ pending, streamFrom }: RingSettings): void {
  const why = 'a ring that follows the view has changed at once: needs policy operator';
  if (pending !== 'none')
    throw new InputError(fieldAt('ring', 'pending'), `cannot be ${pending}: ${why}`);
  if (streamFrom !== 'any')
    throw new InputError(fieldAt('ring', 'streamFrom'), `cannot be replaced: ${why}`);
}
