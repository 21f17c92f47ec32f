/** Selects the checks that a store must pass under faults. */

import type { Expectation } from '../../scenario/model/expectation';
import {
  assumes,
  type AVAILABILITY_CHECKS,
  type GuaranteeOn,
} from '../../scenario/model/check-traits';
import { hasWal } from '../../hash-table/storage/storage-options';
import { type Scenario, startingNodes } from '../../scenario/model/scenario';
import { hasAtomicOperations } from '../../analysis/trackers/atomic-workload';
import { storeBehind } from '../../plugins/running/attached-store';
import { ownerOf, showsRecords } from '../../scenario/model/cluster-plugins';
import { mayReadStale } from '../../scenario/sections/client-cache';

/** Returns the checks that hold under every fault, whatever the store's quorums, ring and clocks are. */
export function unconditionalChecks({ cluster, workload, expect }: Scenario): Expectation[] {
  const { store, storage, customStore } = cluster;
  if (store === undefined) return [];
  const isBuiltIn = customStore === undefined;
  // A store with its own consensus or routing need not have quorums, or wait for `timeoutTicks`.
  const hasRules = storeBehind(customStore)?.isAtomic === false && ownerOf(cluster) === undefined;
  if (!showsRecords(cluster) || ownerOf(cluster) !== undefined) {
    // `linearizable` requires more, and unlike this check it is evaluated in the explorer.
    const isImplied = expect.some(({ check }) => check === 'linearizable');
    return selectChecks({
      readsWereWritten: !isImplied && !hasAtomicOperations(workload),
      coordinatorsAnswer: hasRules,
    });
  }
  const hasPlainWrites = store.atomic !== true && !hasAtomicOperations(workload);
  // Without checksums, a damaged log can bring back anything.
  const isIntact = !hasWal(storage) || storage.checksum;
  return selectChecks({
    stabilizes: isIntact,
    readsWereWritten: isIntact && hasPlainWrites,
    versionsNeverFall: isIntact && isBuiltIn,
    writesReachQuorum: isBuiltIn
      ? hasPlainWrites && store.quorum !== 'sloppy' && !store.startsSmall
      : hasRules,
    coordinatorsAnswer: hasRules,
    placementsAgree: hasRules,
  });
}

/** Returns the checks that hold if the settings guarantee that acknowledged writes survive. */
export function guaranteedChecks({ cluster, workload }: Scenario): Expectation[] {
  const { store, storage } = cluster;
  if (store === undefined) return [];
  const clients = 'clients' in workload ? workload.clients : undefined;
  const hasFullQuorums =
    store.startsSmall !== true ||
    (cluster.preset !== undefined && startingNodes(cluster).length >= store.replicas);
  // Monotonic reads require read quorums to intersect, so that each read sees the previous read's
  // repair.
  const readsIntersect = 2 * store.readQuorum > store.replicas;
  const isMonotonic = store.readRepair === 'blocking' && readsIntersect;
  // Each node expires values by its own clock, so a value with a TTL can vanish and then reappear.
  const writes = 'operations' in workload ? [...workload.operations, clients] : [];
  const hasTtls = writes.some((each) => (each?.ttlTicks ?? 0) > 0);
  const isAtomic = store.atomic === true;
  const hasLocks = (clients?.mix.lock ?? 0) > 0;
  return selectChecks<
    Exclude<
      GuaranteeOn<'clients' | 'replicas' | 'records'>,
      (typeof AVAILABILITY_CHECKS)[number] | 'stabilizes'
    >
  >({
    acknowledgedWritesSurvive: true,
    noLostUpdates: false,
    goesQuiet: false,
    readsWereWritten: true,
    versionsNeverFall: true,
    quorumsMeet: true,
    writesReachQuorum: hasFullQuorums,
    quorumsKeepAcknowledged: hasFullQuorums,
    deletesStayDeleted: clients !== undefined && clients.mix.delete > 0,
    storageKeepsAcknowledged: hasWal(storage),
    // Generated faults never damage enough replicas to lose a write.
    damageIsNotHidden: false,
    replicasAgree: store.antiEntropy !== undefined,
    replicated: store.antiEntropy !== undefined,
    readsAreMonotone: isMonotonic,
    linearizable: hasFullQuorums && (isAtomic || (isMonotonic && !hasTtls)),
    oneVersionPerRequest: clients?.stamp === 'client' || (clients?.libraryCount ?? 0) > 0,
    locksAreExclusive: hasFullQuorums && hasLocks,
    tokensNeverFall: hasFullQuorums && hasLocks,
    cacheCoherent: clients?.cache !== undefined,
    lemmasHold: hasFullQuorums && isAtomic,
  })
    .filter(({ check }) => !mayReadStale(clients) || !assumes(check, 'freshReads'))
    .filter(({ check }) => store.clock !== 'vector' || !assumes(check, 'singleValue'))
    .filter(({ check }) => !isAtomic || !assumes(check, 'plainWrites'));
}

/** Returns the checks whose entry is true. Every check of the given type needs an entry. */
export function selectChecks<Check extends string>(all: Record<Check, boolean>): Expectation[] {
  return Object.entries(all).flatMap(([check, isOn]) => (isOn ? ({ check } as Expectation) : []));
}
