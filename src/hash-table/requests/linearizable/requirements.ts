/** The settings on which the guarantees of atomic operations depend. */

import type { RingSettings } from '../../ring/placement/ring-settings';
import type { StoreOptions } from '../../store/store-options';

/** Lists the settings that atomic operations still need. Returns undefined if there are none. */
export function missingForAtomic(store: StoreOptions, ring: RingSettings): string | undefined {
  const { replicas, readQuorum, writeQuorum, quorum, clock, ties, rebalance } = store;
  const needs: readonly (readonly [boolean, string])[] = [
    [clock === 'hybrid', '`clock: hybrid`'],
    [quorum !== 'sloppy', '`quorum: strict`'],
    [2 * Math.min(readQuorum, writeQuorum) > replicas, '`r` and `w` above half of `n`'],
    [ties !== 'arrival', '`ties: actor`'],
    [rebalance !== false, '`rebalance: true`'],
    [ring.policy === 'operator', '`ring.policy: operator`'],
    [ring.epochCheck, '`ring.epochCheck: on`'],
    [ring.pending !== 'none', '`ring.pending: slot` or `inflate`'],
    [ring.streamFrom === 'replaced', '`ring.streamFrom: replaced`'],
  ];
  const missing = needs.filter(([isMet]) => !isMet).map(([, setting]) => setting);
  return missing.length === 0 ? undefined : missing.join(', ');
}
