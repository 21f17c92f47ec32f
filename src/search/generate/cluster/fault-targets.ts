/** Determines which nodes, keys and messages the generated faults of a run can target. */

import { settleTicksOf } from '../../../analysis/measures/settle-time';
import { spareRoundTripTicks } from '../../../analysis/state/cluster-health';
import { healthyBandwidthOf } from '../../../analysis/state/impairments';
import { hasWal } from '../../../hash-table/storage/storage-options';
import { storeBehind } from '../../../plugins/running/attached-store';
import { protocolOf } from '../../../membership/protocols';
import type { Address } from '../../../host/base/address';
import { storeMessages } from '../../../hash-table/messages/store-messages';
import { atomicMessages } from '../../../hash-table/requests/linearizable/messages';
import { ringOf } from '../../../hash-table/ring/placement/initial-ring';
import { appMachines } from '../../../scenario/model/machines';
import { hasPlugins, testsBuiltInNode } from '../../../scenario/model/under-test';
import {
  expendableZones,
  ringPlan,
  type Scenario,
  startingNodes,
} from '../../../scenario/model/scenario';
import { hasEffect, takesDown } from '../../../scenario/model/fault-traits';
import { clientsOf } from '../../../scenario/sections/clients';
import type { Script } from '../../../scenario/sections/workload';
import { typicalLinkTicks } from '../../../simulation/network/delay';
import type { RandomRoot } from '../../../simulation/random';
import type { FaultTolerance } from '../../plan/fault-tolerance';
import { lastingFaultsOf } from '../../plan/lasting-faults';
import { survivesClockJumps } from './clock-jump';
import type { FaultTargets } from '../fault-kind';
import { probeOf, timeoutScaleOf } from '../plugins/probe';
import { oneOf, someOf } from '../random-choice';
import {
  faultBoundsOf,
  hasPluginDisk,
  usesTcp,
  noticeTicksOf,
  ownerOf,
  pluginEventsOf,
  pluginsIn,
} from '../../../scenario/model/cluster-plugins';

/**
 * Maximum number of nodes that generated faults can target. This keeps the node lists in fault
 * steps short for large clusters.
 */
const TARGETS_MAX = 500;
/** The time that a new node normally needs to make its first write durable. */
const FIRST_WRITE_TICKS = 50;
/** Maximum number of workload keys that faults target. */
const KEYS_MAX = 20;
/** The number of keys among which to look for one with a given primary replica. */
const HOT_KEYS = 100;
/** A failure detector's detection time, divided by this, is the longest delay that it tolerates. */
const DELAYS_PER_DETECTION = 20;
/** With fewer changes between snapshots, a slow disk may be writing one all the time. */
const CHANGES_PER_RARE_SNAPSHOT = 1_000;
const NO_SCRIPT: Script = { announcements: [], operations: [] };

export function faultTargetsOf(
  scenario: Scenario,
  random: RandomRoot,
  { classes, lostDisks, lostVotes, lostNodes, kinds }: FaultTolerance,
  window: Pick<FaultTargets, 'firstTick' | 'lastTick'>,
  written = scenario,
  losesFirstNode = false,
): FaultTargets {
  const { cluster, workload, faults, network } = scenario;
  const { store, membership } = cluster;
  const nodes = startingNodes(cluster).slice(0, TARGETS_MAX);
  const { clients, operations } = 'course' in workload ? NO_SCRIPT : workload;
  const keys = [
    ...operations.map(({ key }) => key),
    ...Array.from({ length: Math.min(clients?.keys.count ?? 0, KEYS_MAX) }, (_, i) => `k${i + 1}`),
  ];
  const isProduction = cluster.preset !== undefined;
  const hasOperatorRing = store !== undefined && cluster.ring.policy === 'operator';
  const changesRing = faults.some((step) => hasEffect(step, 'ring'));
  const mayChangeRing =
    hasOperatorRing &&
    classes.has('ringChanges') &&
    kinds?.includes('membership') !== false &&
    !changesRing &&
    !lastingFaultsOf(scenario).stopsNodes;
  // A ring change cannot finish while an owner that gains keys is dead.
  const maxStopped = changesRing ? 0 : lostNodes;
  // A run either removes owners, or loses more disks than the smaller ring can spare.
  const keepsOwners =
    lostVotes !== undefined && !changesRing && random.stream('search: owners').below(2) === 0;
  // Lost disks and lost nodes count toward the same limit, so both come from the front of one list.
  const unreliable = losesFirstNode
    ? nodes
    : someOf(random.stream('search: lost disks'), nodes, nodes.length);
  // Keep one introducer, through which restarted nodes can join.
  const introducer = isProduction ? undefined : membership.introducers[0];
  const { maxNodes = Infinity } = protocolOf(membership);
  const mayGrow =
    cluster.nodes < Math.min(TARGETS_MAX, maxNodes) && (mayChangeRing || !hasOperatorRing);
  const custom = storeBehind(cluster.customStore);
  const isPlugin = hasPlugins(cluster);
  const ownsNode = custom?.ownsNode === true;
  const isMild = isPlugin && kinds?.includes('partition') === false;
  const noticeTicks = noticeTicksOf(scenario);
  const crashTicks = faults.flatMap((step) => (takesDown(step) && 'at' in step ? step.at : []));
  const builtIn = store?.atomic === true ? [storeMessages, atomicMessages] : [storeMessages];
  const catalogs = custom === undefined ? builtIn : [custom.messages.catalog];
  return {
    nodes,
    clients: clientsOf('node', clients).slice(0, TARGETS_MAX),
    hasLibraryClient: (clients?.libraryCount ?? 0) > 0,
    plainClients: clientsOf('node', clients).slice(clients?.libraryCount ?? 0, TARGETS_MAX),
    apps: appMachines(scenario)
      .flatMap(({ address, app }) => (app.mustFinish ? [] : address))
      .slice(0, TARGETS_MAX),
    outsiders: [],
    removable: undefined,
    wipeable: unreliable.slice(0, keepsOwners ? lostDisks : (lostVotes ?? lostDisks)),
    expendable: unreliable.slice(0, maxStopped).filter((node) => node !== introducer),
    zones: hasOperatorRing && maxStopped > 0 ? zoneTargetsOf(cluster, nodes) : [],
    victim: oneOf(random.stream('search: victim'), nodes),
    keyOn: (node, prefix) => keyOn(node, prefix, cluster),
    replicasOf: (key) => replicasOf(key, cluster),
    newcomer: mayGrow ? cluster.nodes + 1 : undefined,
    keys: store === undefined ? [] : keys,
    membershipMessages: (ownsNode ? custom.messages.catalog : protocolOf(membership).messages)
      .kinds()
      .map(({ name }) => name),
    storeMessages: catalogs.flatMap((catalog) => catalog.kinds().map(({ name }) => name)),
    custom: custom && {
      messages: custom.messages.catalog.kinds().map(({ name }) => name),
    },
    pluginEvents: pluginEventsOf(cluster),
    spacing:
      custom === undefined || ownsNode
        ? undefined
        : {
            gapTicks: settleTicksOf(scenario),
            taken: crashTicks.sort((a, b) => a - b),
          },
    mildDelayTicks: isMild ? Math.ceil(noticeTicks / DELAYS_PER_DETECTION) : undefined,
    testsStore: store !== undefined && scenario.apps === undefined,
    writeQuorum: store?.writeQuorum ?? 0,
    maySlowDisks: kinds?.includes('slow-disk') !== false,
    usesTcp: usesTcp(cluster),
    makesSystemCalls: pluginsIn(cluster).some(({ makesSystemCalls }) => makesSystemCalls),
    callLines: () => probeOf(written).lines,
    writesFiles: pluginsIn(cluster).some(({ fileUse }) => fileUse === 'writes'),
    hasLog: hasWal(cluster.storage) || hasPluginDisk(cluster),
    hasWal: hasWal(cluster.storage),
    hasTable: cluster.storage?.kind === 'lsm',
    hasCpu: cluster.cpu !== undefined,
    hasLoad: 'clients' in scenario.workload,
    isProduction,
    testsBuiltInNode: testsBuiltInNode(scenario),
    mayLimitMemory: store?.maxMemoryBytes === undefined && store?.clock !== 'vector',
    hasOperatorRing,
    firstFaultTick:
      hasOperatorRing && hasWal(cluster.storage) && cluster.preset === undefined
        ? FIRST_WRITE_TICKS
        : 0,
    survivesClockJumps: survivesClockJumps(cluster),
    spareOwners: mayChangeRing && !keepsOwners ? nodes.length - store.replicas : 0,
    shortTicks: store?.operationTimeoutTicks ?? 10 * Math.ceil(typicalLinkTicks(network)),
    bounds: faultBoundsOf(scenario),
    timeoutScale: ownerOf(cluster)?.infersBounds ? () => timeoutScaleOf(scenario) : undefined,
    durationTicks: scenario.durationTicks,
    roundTripTicks: roundTripTicksOf(scenario),
    healthyBandwidth: healthyBandwidthOf(cluster),
    valueBytesMax:
      store?.streamThroughput === undefined
        ? Infinity
        : (store.streamThroughput * store.offerRetryTicks) / (1_000 * (cluster.nodes - 1)),
    spareTicks: {
      contended: Math.max(1, spareRoundTripTicks(scenario, 'contended')),
      uncontended: Math.max(1, spareRoundTripTicks(scenario, 'uncontended')),
    },
    snapshotsOften: snapshotsOften(scenario),
    ...window,
  };
}

/** Whether each sync of a write may also have to wait for a sync of a snapshot. */
export function snapshotsOften({ cluster: { storage } }: Scenario): boolean {
  return hasWal(storage) && storage.snapshotEvery < CHANGES_PER_RARE_SNAPSHOT;
}

/** Returns the typical round-trip time of a request, including the replica's disk write. */
export function roundTripTicksOf({ cluster: { storage }, network, disk }: Scenario): number {
  const gathered = hasWal(storage) && storage.fsync === 'batch' ? storage.batchTicks : 0;
  const stored = disk.latencyTicks + (disk.fsyncTicks ?? 0) + gathered;
  return 2 * Math.ceil(typicalLinkTicks(network)) + stored;
}

function zoneTargetsOf(
  cluster: Scenario['cluster'],
  owners: readonly Address[],
): FaultTargets['zones'] {
  const without = (leaver: Address) => owners.filter((node) => node !== leaver);
  const zones = expendableZones(cluster, owners);
  const remaining =
    zones.length === 0 ? [] : owners.map((node) => expendableZones(cluster, without(node)));
  return zones
    .map((zone) => ({
      nodes: zone.filter((node) => owners.includes(node)),
      leavers: owners.filter((_, i) => remaining[i]!.includes(zone)),
    }))
    .filter(({ nodes }) => nodes.length > 0);
}

function keyOn(node: Address, prefix: string, cluster: Scenario['cluster']): string {
  const { space, owners = [] } = ringPlan(cluster);
  const ring = ringOf(space, owners);
  const keys = Array.from({ length: HOT_KEYS }, (_, i) => `${prefix}${i + 1}`);
  return keys.find((key) => ring.preferenceList(key, 1)[0]?.address === node) ?? keys[0]!;
}

function replicasOf(key: string, cluster: Scenario['cluster']): Address[] {
  const { space, owners = [] } = ringPlan(cluster);
  return ringOf(space, owners)
    .preferenceList(key, cluster.store!.replicas)
    .map(({ address }) => address);
}

/**
 * Sets a minority aside for a fault that never ends; if possible, half of the time a whole zone. No
 * other node may then lose its data or stop permanently.
 */
export function withOutsiders(targets: FaultTargets, random: RandomRoot): FaultTargets {
  const draw = random.stream('search: outsiders');
  const minority = Math.floor((targets.nodes.length - 1) / 2);
  const outsiders =
    targets.zones.length > 0 && draw.below(2) === 0
      ? oneOf(draw, targets.zones).nodes
      : someOf(draw, targets.nodes, draw.below(4) === 0 ? minority : 1);
  const nodes = targets.nodes.filter((node) => !outsiders.includes(node));
  return {
    ...targets,
    nodes,
    outsiders,
    removable: targets.spareOwners > 0 ? outsiders[0] : undefined,
    victim: oneOf(draw, nodes),
    wipeable: [],
    expendable: [],
    zones: [],
    // Removing a healthy owner would move keys to an outsider, and block all later ring changes.
    spareOwners: 0,
    survivesClockJumps: targets.survivesClockJumps && nodes.length > 3,
  };
}
