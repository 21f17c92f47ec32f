/** Validates `replication.atomic` against the rest of a scenario. */

import { type ErrorLocation, fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import type { RingSettings } from '../../hash-table/ring/placement/ring-settings';
import { defaultGraceTicks, LONG_GRACE_TICKS } from '../../hash-table/replica/default-grace';
import { missingForAtomic } from '../../hash-table/requests/linearizable/requirements';
import type { StoreOptions } from '../../hash-table/store/store-options';
import type { Scenario } from '../model/scenario';
import { storeBehind } from '../../plugins/running/attached-store';

const ATOMIC = fieldAt('store', 'atomic');
const RETENTION = fieldAt('store', 'retentionTicks');

/**
 * Applies the defaults of `serve` and the production preset that depend on other settings: atomic
 * operations if those allow them, and the times for which tombstones are kept.
 */
export function withDerivedDefaults(store: StoreOptions, ring: RingSettings): StoreOptions {
  const options = { ...store, atomic: store.atomic ?? missingForAtomic(store, ring) === undefined };
  if (store.graceTicks !== undefined) return options;
  const graceTicks = defaultGraceTicks(options);
  return {
    ...(graceTicks < LONG_GRACE_TICKS && { retentionTicks: LONG_GRACE_TICKS }),
    ...options,
    graceTicks,
  };
}

/** @throws InputError if a setting rules out an atomic store, or needs one */
export function requireAtomicSettings({
  store,
  ring,
  coordinator = 'node',
}: Pick<Scenario['cluster'], 'store' | 'ring' | 'coordinator'>): void {
  const { atomic, graceTicks = Infinity, retentionTicks = graceTicks } = store ?? {};
  if (retentionTicks < graceTicks)
    throw new InputError(
      RETENTION,
      'needs a `tombstoneGrace` that is not longer, which is the minimum time',
    );
  if (retentionTicks > graceTicks && atomic !== true)
    throw new InputError(RETENTION, 'needs atomic operations; set only `tombstoneGrace` instead');
  if (store?.atomic !== true) return;
  const missing = coordinator === 'node' ? missingForAtomic(store, ring) : '`coordinator: node`';
  if (missing !== undefined) throw new InputError(ATOMIC, `needs ${missing}`);
}

/** @throws InputError unless the store can run the named atomic operation */
export function requireAtomicStore(
  place: ErrorLocation,
  name: string,
  { store, ring, customStore }: Scenario['cluster'],
): void {
  if (store!.atomic === true || storeBehind(customStore)?.isAtomic === true) return;
  if (customStore !== undefined) {
    const problem = `${name} needs \`atomic: true\` in the definition of the custom store ${customStore.name}`;
    throw new InputError(place, problem);
  }
  const missing = missingForAtomic(store!, ring);
  const problem =
    store!.clock === 'vector'
      ? 'cannot be combined with `clock: vector`, which keeps concurrent writes as siblings'
      : `needs \`atomic: true\` under \`replication\`${missing === undefined ? '' : `, which needs ${missing}`}`;
  throw new InputError(place, `${name} ${problem}`);
}
