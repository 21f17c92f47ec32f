/** The settings on which the guarantees of atomic operations depend. */

import type { RingSettings } from '../../ring/ring-settings';
import type { StoreOptions } from '../store';

/** Describes the first setting that rules out atomic operations, if there is one. */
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
  return needs.find(([isMet]) => !isMet)?.[1];
}
