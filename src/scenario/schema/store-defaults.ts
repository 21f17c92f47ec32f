/**
 * The safe defaults of the built-in store. A `Scenario` states them, because there an unset field
 * has the course's value.
 */

import type { ClusterOptions } from '../builder/cluster';
import { workloadClientsOf } from '../model/machines';
import type { Scenario } from '../model/scenario';
import type { RingOptions } from '../sections/ring-options';

/** Leaves out the defaults that the given settings rule out. */
export function withSafeStore(options: ClusterOptions): ClusterOptions {
  const { store, ring } = options;
  if (typeof store !== 'object') return options;
  const safe: ClusterOptions = { ...options, store: { clock: 'hybrid', ...store } };
  if (typeof ring !== 'object' || ring.policy !== 'operator' || ring.preset === 'dstore')
    return safe;
  const { pending = store.rebalance === false ? 'none' : 'slot' } = ring;
  const streamFrom = pending === 'none' ? 'any' : 'replaced';
  const defaults: RingOptions = { pending, streamFrom, epochCheck: 'on' };
  return { ...safe, ring: { ...defaults, ...ring } };
}

/** Sets `workload.stamp` if it is unset, and each retry of a write would get a new version. */
export function withStamp(scenario: Scenario, stamp: 'client' | 'coordinator'): Scenario {
  const { cluster, workload, tickMicros } = scenario;
  const clients = workloadClientsOf(scenario);
  if (clients === undefined || clients.retries === 0 || tickMicros === undefined) return scenario;
  const { atomic, clock } = cluster.store!;
  if (cluster.customStore !== undefined || atomic === true || clock === 'vector') return scenario;
  return { ...scenario, workload: { ...workload, clients: { stamp, ...clients } } };
}
