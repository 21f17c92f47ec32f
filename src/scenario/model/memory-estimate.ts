/** Estimates the memory that a run needs for membership views and keys. */

import { protocolOf } from '../../node/membership/protocols';
import { expectedOperationCount } from '../parts/clients';
import { needsStore, PAIRS_NODES_MAX } from './expectation';
import type { Scenario } from './scenario';

/** Approximate sizes in bytes. */
export interface MemoryEstimate {
  /** JavaScript objects, which count toward the heap limit. */
  readonly objects: number;
  /** Total, including typed arrays. */
  readonly total: number;
  /** The bytes of `objects` that are used for stored keys. */
  readonly keyBytes: number;
  /** Expected number of distinct keys. */
  readonly keys: number;
}

const PROGRAM_BYTES = 80e6;
/** Simulator overhead per node: its host, timers and message queue. */
const NODE = { objects: 300, columns: 500 };
/** Size of a view entry, for protocols that provide no estimate. */
const MEMBER_BYTES = 64;
/** Size per pair of nodes, for checks that track every view. */
const PAIR_BYTES = 50;
/** Size of one owner in one node's copy of the ring. */
const OWNER_BYTES = 40;
/** Size of one replica of a key, and of the state that checks keep per key. */
const RECORD_BYTES = 330;
const CHECKED_KEY_BYTES = 1200;

export function estimatedMemory(scenario: Scenario): MemoryEstimate {
  const { cluster, expect, expectFailure } = scenario;
  const { nodes, membership, store, start } = cluster;
  const defaultView = { objects: MEMBER_BYTES * nodes, columns: 0 };
  const view = protocolOf(membership).viewBytes?.(membership, nodes, start) ?? defaultView;
  const checks = [...expect, ...expectFailure];
  const isChecked = checks.length > 0 && nodes <= PAIRS_NODES_MAX;
  const perPair = (isChecked ? PAIR_BYTES : 0) + (store === undefined ? 0 : OWNER_BYTES);
  const keys = expectedDistinctKeys(scenario);
  const perKey =
    RECORD_BYTES * (store?.replicas ?? 0) +
    (checks.some(({ check }) => needsStore(check)) ? CHECKED_KEY_BYTES : 0);
  const keyBytes = keys * perKey;
  const objects =
    PROGRAM_BYTES + keyBytes + nodes * (NODE.objects + view.objects + perPair * nodes);
  return { objects, total: objects + nodes * (NODE.columns + view.columns), keyBytes, keys };
}

const HALVINGS = 10;

/**
 * Returns the expected number of distinct keys that clients use, assuming a uniform distribution.
 */
function expectedDistinctKeys({ workload }: Scenario): number {
  const clients = 'clients' in workload ? workload.clients : undefined;
  if (clients === undefined) return 0;
  const { count } = clients.keys;
  // A key is never chosen with probability exp(-operations / count). Repeated squaring approximates
  // this, because Math.exp differs between engines.
  let missed = Math.max(0, 1 - expectedOperationCount(clients) / count / (1 << HALVINGS));
  for (let i = 0; i < HALVINGS; i++) missed *= missed;
  return Math.round(count * (1 - missed));
}
