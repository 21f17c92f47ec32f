/** Derives the faults that a scenario's settings are guaranteed to tolerate. */

import { durableRoundTripTicks, spareRoundTripTicks } from '../../analysis/state/cluster-health';
import { FAULT_KINDS, type FaultKindName } from '../../common/fault-kinds';
import { type AdaptedStore, storeBehind } from '../../plugins/running/attached-store';
import { customProtocolOf } from '../../membership/protocols';
import { rebuildSourceCount } from '../../hash-table/ring/rebuild-sources';
import { hasWal } from '../../hash-table/storage/storage-options';
import { parameterOf } from '../../membership/core/parameters';
import { hasHybridTime } from '../../hash-table/clock/hybrid-clock';
import { stampsWrites } from '../../scenario/sections/clients';
import type { Expectation } from '../../scenario/model/expectation';
import { assumes, CHECK_TRAITS, needsStore } from '../../scenario/model/check-traits';
import {
  type FaultClass,
  hasEffect,
  risksOf,
  takesDown,
  targetOf,
} from '../../scenario/model/fault-traits';
import { lastingFaultsOf, stopsProtocolNodes } from './lasting-faults';
import { type Scenario, startingNodes } from '../../scenario/model/scenario';
import { hasPluginDisk, isTransparent, linksOf } from '../../scenario/model/cluster-plugins';

export interface FaultTolerance {
  readonly classes: ReadonlySet<FaultClass>;
  /** Maximum number of nodes that can lose their disks without breaking a guarantee. */
  readonly lostDisks: number;
  /** The limit that replaces `lostDisks` in a run that removes owners, if it is lower. */
  readonly lostVotes?: number;
  /** Maximum number of nodes that can stop permanently. */
  readonly lostNodes: number;
  /** The only kinds to generate, if the user or a plug-in has named them. */
  readonly kinds?: readonly FaultKindName[] | undefined;
}

/** The class of each kind that users can name; undefined if all settings tolerate the kind. */
const CLASS_OF: Readonly<Record<FaultKindName, FaultClass | undefined>> = {
  loss: 'outages',
  delay: 'delays',
  duplicate: undefined,
  reorder: undefined,
  partition: 'outages',
  pause: 'delays',
  crash: 'outages',
  restart: 'outages',
  'power-failure': 'disks',
  'slow-disk': undefined,
  'full-disk': undefined,
  'disk-error': 'disks',
  'disk-loss': 'outages',
  clock: 'clocks',
  // Without `ringChanges`, `faultTargetsOf` offers no owner to add or remove.
  membership: undefined,
  load: undefined,
  reset: undefined,
  'split-read': undefined,
  upgrade: undefined,
};

/** Whether every part of a generated fault is both selected and tolerated. */
export function isTolerated(
  {
    needs,
    faultClass,
  }: { readonly needs: readonly FaultKindName[]; readonly faultClass?: FaultClass },
  { classes, kinds }: FaultTolerance,
): boolean {
  const allows = (each?: FaultClass) => each === undefined || classes.has(each);
  const isNamed = needs.every((name) => kinds?.includes(name) !== false);
  return isNamed && allows(faultClass) && needs.every((name) => allows(CLASS_OF[name]));
}

/**
 * Whether a correct cluster with the scenario's settings is expected to pass this check even when
 * faults are injected.
 */
export function isGuarantee({ check }: Expectation, scenario: Scenario): boolean {
  if (assumes(check, 'readmission') && !readmitsNodes(scenario)) return false;
  if (assumes(check, 'oneStamp') && !isStampedOnce(scenario)) return false;
  const { cluster } = scenario;
  // A scenario that lists such a check for a transparent store claims that it has anti-entropy.
  if (assumes(check, 'antiEntropy') && !cluster.store?.antiEntropy && !isTransparent(cluster))
    return false;
  if (check === 'stabilizes' && cluster.store?.rebalance === false) return false;
  if (check === 'goesQuiet' && mayNeverSettle(scenario)) return false;
  return CHECK_TRAITS[check].property !== 'performance';
}

/**
 * Whether the rounds that close abandoned promises may fail forever. A round that outlasts the grace
 * period cannot create a key. With too short a timeout, rounds can saturate one replica's disk, which
 * matters if no quorum can do without that replica.
 */
function mayNeverSettle(scenario: Scenario): boolean {
  const { store } = scenario.cluster;
  if (store?.atomic !== true) return false;
  if ((store.graceTicks ?? Infinity) <= 2 * durableRoundTripTicks(scenario)) return true;
  const needsAll = Math.max(store.readQuorum, store.writeQuorum) === store.replicas;
  return needsAll && spareRoundTripTicks(scenario) < 0;
}

/** Whether a live node that was removed from its peers' views is certain to return to them. */
function readmitsNodes({ cluster: { membership }, durationTicks }: Scenario): boolean {
  return (
    parameterOf(membership, 'heal') !== false &&
    Number(parameterOf(membership, 'healLimitTicks') ?? Infinity) >= durationTicks &&
    parameterOf(membership, 'incarnations') !== 'forgotten'
  );
}

/**
 * Whether the scenario's settings guarantee that acknowledged writes survive crashes, network
 * faults, clock skew and power failures.
 */
export function isSafe(scenario: Scenario): boolean {
  return FAULT_CLASSES.every(
    (each) => each === 'ringChanges' || each === 'largeSkew' || TOLERATES[each](scenario),
  );
}

/** Returns what a custom store must tolerate if it has no `tolerates` list. */
function defaultKindsOf({ ownsNode, usesDisk }: AdaptedStore): FaultKindName[] {
  const kinds: FaultKindName[] = ['loss', 'delay', 'duplicate', 'reorder', 'partition'];
  kinds.push('pause', 'crash', 'restart', 'clock');
  // Without a membership protocol, a store may be written for exactly the scenario's nodes.
  if (!ownsNode) kinds.push('membership');
  if (usesDisk) kinds.push('power-failure', 'slow-disk');
  return kinds;
}

/**
 * Returns the faults that can be injected without invalidating the scenario's expectations.
 * @param named the kinds to inject instead, whether or not the cluster tolerates them
 */
export function faultToleranceOf(
  scenario: Scenario,
  named?: readonly FaultKindName[],
): FaultTolerance {
  const { cluster } = scenario;
  const store = storeBehind(cluster.customStore);
  const declared = customProtocolOf(cluster.membership)?.tolerates;
  const allowed = linksOf(cluster).reliable
    ? (declared ?? FAULT_KINDS).filter((kind) => kind !== 'loss' && kind !== 'duplicate')
    : declared;
  const ofStore = store && (store.tolerates ?? defaultKindsOf(store));
  const kinds = named ?? ofStore?.filter((kind) => allowed?.includes(kind) !== false);
  const derived = toleranceOfSettings(scenario);
  if (kinds === undefined) return { ...derived, kinds: allowed };
  const lostNodes =
    store === undefined
      ? Math.max(derived.lostNodes, lastingFaultsOf(scenario).stopsNodes ? 0 : 1)
      : spareNodesOf(scenario);
  return {
    classes: new Set(FAULT_CLASSES),
    lostDisks: Math.max(1, store ? 0 : derived.lostDisks),
    lostNodes,
    kinds,
  };
}

/**
 * Returns how many more nodes of a custom store may crash permanently. A majority must remain and,
 * after the first crash, enough nodes to restore every replica.
 */
function spareNodesOf({ cluster, faults }: Scenario): number {
  const nodes = startingNodes(cluster).length;
  const most = Math.min(Math.floor((nodes - 1) / 2), Math.max(1, nodes - cluster.store!.replicas));
  return afterOwnStops(most, faults);
}

/** Subtracts the nodes that the scenario's own faults may stop permanently. */
function afterOwnStops(most: number, faults: Scenario['faults']): number {
  const counts = faults.map((step) => {
    if (!takesDown(step)) return 0;
    const target = targetOf(step);
    if (!('at' in step)) return Infinity;
    if ('restartAfter' in step) return 0;
    return 'nodes' in target ? target.nodes.length : 'random' in target ? target.random : Infinity;
  });
  return Math.max(
    0,
    counts.reduce((left, count) => left - count, most),
  );
}

function toleranceOfSettings(scenario: Scenario): FaultTolerance {
  const { cluster } = scenario;
  const { store } = cluster;
  if (exceedsTolerance(scenario)) return { classes: new Set(), lostDisks: 0, lostNodes: 0 };
  const checksData = hasStoreChecks(scenario);
  const nodes = startingNodes(cluster).length;
  const { stopsNodes } = lastingFaultsOf(scenario);
  if (store === undefined || (!checksData && cluster.ring.policy === 'auto')) {
    const spare = stopsProtocolNodes(scenario)
      ? afterOwnStops(maxLostNodes(nodes), scenario.faults)
      : 0;
    const lostNodes = stopsNodes ? spare : maxLostNodes(nodes);
    return {
      classes: new Set(FAULT_CLASSES),
      lostDisks: store === undefined && !hasPluginDisk(cluster) ? 0 : nodes,
      lostNodes,
    };
  }
  // Ring consensus needs reliable disks even if no check examines the stored data.
  const classes = new Set(
    FAULT_CLASSES.filter((each) => TOLERATES[each](scenario) || (!checksData && each !== 'disks')),
  );
  if (!classes.has('outages') || losesData(scenario) || stopsNodes)
    return { classes, lostDisks: 0, lostNodes: 0 };
  const { replicas, readQuorum, writeQuorum } = store;
  // A production node with damaged files waits until it has enough sources for its rebuild.
  const spareDisks =
    cluster.preset === undefined ? writeQuorum - 1 : replicas - rebuildSourceCount(store);
  // Limit disk losses to a minority of the ring owners, so that a majority keeps its Paxos state.
  const lostDisks = Math.min(spareDisks, Math.floor((nodes - 1) / 2));
  const lostNodes = Math.min(
    lostDisks,
    Math.min(replicas, nodes) - Math.max(readQuorum, writeQuorum),
  );
  const lostVotes = Math.floor((fewestOwnersOf(scenario, classes) - 1) / 2);
  return {
    classes,
    lostDisks,
    lostNodes: Math.max(0, lostNodes),
    ...(lostVotes < lostDisks && { lostVotes }),
  };
}

/** Returns the size to which the scenario's own ring changes, or else generated ones, can shrink the ring. */
function fewestOwnersOf({ cluster, faults }: Scenario, classes: ReadonlySet<FaultClass>): number {
  const nodes = startingNodes(cluster).length;
  const isGenerated = classes.has('ringChanges') && !faults.some((step) => hasEffect(step, 'ring'));
  const removals = isGenerated ? nodes : faults.filter((step) => 'removeOwner' in step).length;
  return Math.max(cluster.store!.replicas, nodes - removals);
}

/**
 * Whether the scenario's own faults already exceed what its settings tolerate. Its store checks then
 * pass only because of its particular timing and workload, so a search must leave those unchanged.
 */
export function exceedsTolerance(scenario: Scenario): boolean {
  if (scenario.cluster.customStore !== undefined || !hasStoreChecks(scenario)) return false;
  // A standalone coordinator assigns every timestamp, so skew cannot reorder its writes.
  const hasOneClock = scenario.cluster.coordinator === 'server';
  const risks = scenario.faults
    .flatMap(risksOf)
    .filter((risk) => risk !== 'clocks' || !hasOneClock);
  return FAULT_CLASSES.some((each) => risks.includes(each) && !TOLERATES[each](scenario));
}

/** Whether a search evaluates a check of the store that holds only under some faults. */
function hasStoreChecks(scenario: Scenario): boolean {
  const isListed = scenario.expect.some(
    (each) => needsStore(each.check) && each.check !== 'stabilizes' && isGuarantee(each, scenario),
  );
  return isListed || isSafe(scenario);
}

/** Returns how many nodes can stop while two remain, whose views can then be compared. */
export function maxLostNodes(nodes: number): number {
  return Math.max(0, nodes - 2);
}

const TOLERATES: Readonly<Record<FaultClass, (scenario: Scenario) => boolean>> = {
  outages: (scenario) => {
    const { store, ring } = scenario.cluster;
    return store === undefined || (ring.policy === 'operator' && hasOverlappingQuorums(scenario));
  },
  // A long delay has the same effect as message loss.
  delays: (scenario) => TOLERATES.outages(scenario) && isStampedOnce(scenario),
  clocks: (scenario) => {
    const { store } = scenario.cluster;
    return store === undefined || (hasHybridTime(store) && isStampedOnce(scenario));
  },
  // Without the guard, a key with a future timestamp rejects writes until the clocks reach it.
  largeSkew: ({ cluster: { store } }) =>
    store?.maxClockOffsetTicks === undefined || store.clockGuard === true,
  disks: syncsItsLog,
  ringChanges: ({ cluster: { ring } }) =>
    ring.pending !== 'none' && ring.streamFrom === 'replaced' && ring.epochCheck,
};
export const FAULT_CLASSES = Object.keys(TOLERATES) as FaultClass[];

/** Whether any two quorums of a key share a replica, as long as the nodes agree on the ring. */
export function hasOverlappingQuorums({ cluster }: Scenario): boolean {
  const { replicas, readQuorum, writeQuorum, quorum } = cluster.store!;
  return quorum !== 'sloppy' && readQuorum + writeQuorum > replicas && 2 * writeQuorum > replicas;
}

/** Whether the built-in store's log, if it has one, survives a power failure intact. */
export function syncsItsLog({ cluster: { storage } }: Scenario): boolean {
  if (!hasWal(storage)) return true;
  return storage.fsync !== 'never' && storage.checksum && storage.renameBeforeTruncate;
}

/**
 * Whether every attempt of a write has the same version, so that a retry cannot overwrite a later
 * write.
 */
function isStampedOnce({ cluster, workload }: Scenario): boolean {
  const clients = 'clients' in workload ? workload.clients : undefined;
  if (cluster.store?.atomic === true) return true;
  if (clients === undefined || stampsWrites(clients, cluster.store!)) return true;
  // Library and gRPC clients identify their retries.
  const { count, libraryCount = 0, grpcCount = 0, retries } = clients;
  return retries === 0 || (grpcCount > 0 && libraryCount + grpcCount === count);
}

/** Whether the scenario already contains a fault that destroys data. */
export function losesData({ faults }: Scenario): boolean {
  return faults.flatMap(risksOf).includes('dataLoss');
}
