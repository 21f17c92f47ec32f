/** Determines which nodes, keys and messages the generated faults of a run can target. */

import { hasWal } from '../../node/storage/storage-options';
import { protocolOf } from '../../node/membership/protocols';
import { type Scenario, startingNodes } from '../../scenario/model/scenario';
import { clientsOf } from '../../scenario/parts/clients';
import type { Script } from '../../scenario/parts/workload';
import { typicalTicks } from '../../simulation/network/delay';
import type { RandomRoot } from '../../simulation/random';
import type { FaultTolerance } from '../fault-tolerance';
import { lastingFaultsOf } from '../lasting-faults';
import { survivesClockJumps } from './clock-jump';
import type { FaultTargets } from './fault-kind';
import { oneOf, someOf } from './random-choice';

/**
 * Maximum number of nodes that generated faults can target. This keeps the node lists in fault
 * steps short for large clusters.
 */
const TARGETS_MAX = 500;
/** The time that a new node normally needs to make its first write durable. */
const FIRST_WRITE_TICKS = 50;
/** Maximum number of workload keys that faults target. */
const KEYS_MAX = 20;
const NO_SCRIPT: Script = { announcements: [], operations: [] };

export function faultTargetsOf(
  scenario: Scenario,
  random: RandomRoot,
  { classes, lostDisks, lostNodes }: FaultTolerance,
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
  const changesRing = faults.some(
    (step) => 'addOwner' in step || 'removeOwner' in step || 'forceRemove' in step,
  );
  const mayChangeRing =
    hasOperatorRing &&
    classes.has('ringChanges') &&
    !changesRing &&
    !lastingFaultsOf(scenario).stopsNodes;
  // A ring change cannot finish while an owner that gains keys is dead.
  const maxStopped = changesRing ? 0 : lostNodes;
  // Lost disks and lost nodes count toward the same limit, so both come from the front of one list.
  const unreliable = someOf(random.stream('search: lost disks'), nodes, nodes.length);
  // Keep one introducer, through which restarted nodes can join.
  const introducer = isProduction ? undefined : membership.introducers[0];
  const mayGrow = cluster.nodes < TARGETS_MAX && (mayChangeRing || !hasOperatorRing);
  return {
    nodes,
    clients: clientsOf('node', clients).slice(0, TARGETS_MAX),
    wipeable: unreliable.slice(0, lostDisks),
    expendable: unreliable.slice(0, maxStopped).filter((node) => node !== introducer),
    victim: oneOf(random.stream('search: victim'), nodes),
    newcomer: mayGrow ? cluster.nodes + 1 : undefined,
    keys: store === undefined ? [] : keys,
    membershipMessages: protocolOf(membership)
      .messages.kinds()
      .map(({ name }) => name),
    hasLog: hasWal(cluster.storage),
    hasTable: cluster.storage?.kind === 'lsm',
    isProduction,
    hasOperatorRing,
    firstFaultTick:
      hasOperatorRing && hasWal(cluster.storage) && cluster.preset === undefined
        ? FIRST_WRITE_TICKS
        : 0,
    survivesClockJumps: survivesClockJumps(cluster),
    spareOwners: mayChangeRing ? nodes.length - store.replicas : 0,
    shortTicks: store?.operationTimeoutTicks ?? 10 * Math.ceil(typicalTicks(network.delay)),
  };
}
