/**
 * Selects the checks that a store must pass under faults, if its settings guarantee that
 * acknowledged writes survive.
 */

import {
  assumesPlainWrites,
  assumesSingleValue,
  type Expectation,
} from '../scenario/model/expectation';
import { hasWal } from '../node/storage/storage-options';
import { type Scenario, startingNodes } from '../scenario/model/scenario';
import { mayReadStale } from '../scenario/parts/client-cache';

/** The checks that a cache is allowed to fail, unless it validates every read. */
const NEED_FRESH_READS: readonly Expectation['check'][] = [
  'acknowledgedWritesSurvive',
  'deletesStayDeleted',
  'linearizable',
];

export function guaranteedChecks({ cluster, workload }: Scenario): Expectation[] {
  const { store, storage } = cluster;
  if (store === undefined) return [];
  const clients = 'clients' in workload ? workload.clients : undefined;
  const checks: Expectation['check'][] = [
    'acknowledgedWritesSurvive',
    'readsWereWritten',
    'versionsNeverFall',
    'quorumsMeet',
  ];
  const hasFullQuorums =
    store.startsSmall !== true ||
    (cluster.preset !== undefined && startingNodes(cluster).length >= store.replicas);
  if (hasFullQuorums) checks.push('writesReachQuorum', 'quorumsKeepAcknowledged');
  if (clients !== undefined && clients.mix.delete > 0) checks.push('deletesStayDeleted');
  if (hasWal(storage)) checks.push('storageKeepsAcknowledged');
  // Require replicas to converge only if anti-entropy is on. No other mechanism is certain to
  // repair a replica that missed the last write of a key.
  if (store.antiEntropy !== undefined) checks.push('replicasAgree', 'replicated');
  // Monotonic reads require read quorums to intersect, so that each read sees the previous read's
  // repair.
  const readsIntersect = 2 * store.readQuorum > store.replicas;
  const isMonotonic = store.readRepair === 'blocking' && readsIntersect;
  if (isMonotonic) checks.push('readsAreMonotone');
  // Each node expires values by its own clock, so a value with a TTL can vanish and then reappear.
  const writes = 'operations' in workload ? [...workload.operations, clients] : [];
  const hasTtls = writes.some((each) => (each?.ttlTicks ?? 0) > 0);
  const isAtomic = store.atomic === true;
  if (hasFullQuorums && (isAtomic || (isMonotonic && !hasTtls))) checks.push('linearizable');
  if (clients?.stamp === 'client' || (clients?.libraryCount ?? 0) > 0)
    checks.push('oneVersionPerRequest');
  if (hasFullQuorums && (clients?.mix.lock ?? 0) > 0)
    checks.push('locksAreExclusive', 'tokensNeverFall');
  if (clients?.cache !== undefined) checks.push('cacheCoherent');
  if (hasFullQuorums && isAtomic) checks.push('lemmasHold');
  const excluded = mayReadStale(clients) ? NEED_FRESH_READS : [];
  return checks
    .filter((check) => !excluded.includes(check))
    .filter((check) => store.clock !== 'vector' || !assumesSingleValue(check))
    .filter((check) => !isAtomic || !assumesPlainWrites(check))
    .map((check) => ({ check }) as Expectation);
}
