import type { Address } from '../../host/base/address';
import type { RingSettings } from '../../hash-table/ring/placement/ring-settings';
import type { StoreOptions } from '../../hash-table/store/store-options';
import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { requireFields } from './assertions';
import { COURSE_REPLICAS } from '../sections/ring-options';
import { ring as fields } from '../generated/validators';

interface RingOfCluster {
  readonly ring: RingSettings;
  readonly store: StoreOptions | undefined;
  readonly nodes: number;
  readonly later: readonly Address[];
}

/** @throws InputError if the ring settings are invalid or conflict with the rest of the cluster */
export function requireRing({ ring, store, nodes, later }: RingOfCluster): void {
  requireFields('ring', ring, fields);
  if (ring.hash === 'course' && ring.tokens > 1) {
    const problem = 'must be 1 with the `course` hash; use `murmur3` for more tokens per node';
    throw new InputError(fieldAt('ring', 'tokens'), problem);
  }
  if (ring.policy === 'auto') requireAuto(ring);
  // Find the largest replication factor allowed. The `auto` policy always allows three, because the
  // course assignment uses three replicas even with fewer nodes.
  const owners = nodes - new Set(later).size;
  const isGrowing = store?.startsSmall === true;
  const most =
    ring.policy === 'auto' ? Math.max(nodes, COURSE_REPLICAS) : isGrowing ? nodes : owners;
  if (store?.rebalance === false && ring.pending !== 'none') {
    const problem =
      'cannot be false unless ring.pending is none, because pending replicas would get no data';
    throw new InputError(fieldAt('store', 'rebalance'), problem);
  }
  if (store !== undefined && store.replicas > most) {
    const { replicas } = store;
    const available = ring.policy === 'auto' || isGrowing ? nodes : owners;
    const problem = `${replicas} replicas need ${replicas} nodes, but the ring has ${available}`;
    throw new InputError(fieldAt('store', 'replicas'), problem);
  }
}

/**
 * Throws if `pending` or `streamFrom` has a non-default value under the `auto` ring policy. That
 * policy has no pending replicas, because the ring changes as soon as the membership view does.
 */
function requireAuto({ pending, streamFrom }: RingSettings): void {
  const why = 'that needs the `operator` ring policy, because an `auto` ring changes instantly';
  if (pending !== 'none')
    throw new InputError(fieldAt('ring', 'pending'), `cannot be ${pending}: ${why}`);
  if (streamFrom !== 'any')
    throw new InputError(fieldAt('ring', 'streamFrom'), `cannot be replaced: ${why}`);
}
