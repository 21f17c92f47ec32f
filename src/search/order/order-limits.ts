/** Decides what a generated schedule may do. It stays within the faults of the timed runs. */

import type { FaultKindName } from '../../common/fault-kinds';
import type { Address } from '../../host/base/address';
import { ATOMIC_OPERATIONS, type OperationName } from '../../hash-table/messages/store-messages';
import { actionsOf, noticeTicksOf, serves } from '../../scenario/model/cluster-plugins';
import { workloadClientsOf } from '../../scenario/model/machines';
import { pluginMessagesOf, type Scenario, startTick } from '../../scenario/model/scenario';
import type { ClientsOptions } from '../../scenario/sections/clients';
import type { RandomRoot } from '../../simulation/random';
import { assumptionsRestrictOrder } from '../plan/assumption-scope';
import { type FaultTolerance, isTolerated } from '../plan/fault-tolerance';
import { faultTargetsOf } from '../generate/cluster/fault-targets';
import { withGeneratedWorkload } from '../generate/cluster/workload';

/** In a larger cluster, a few hundred steps achieve nothing. */
const NODES_MAX = 16;
/** The rest of the run is left for the cluster to converge. */
const SCHEDULED_SHARE = 0.75;
const OPERATIONS = ['read', 'put', 'update', 'delete', ...ATOMIC_OPERATIONS] as const;

export interface OrderLimits {
  readonly kinds: readonly string[];
  readonly minDelayTicks: number;
  /** Undefined if a message may wait for any time, or be lost. */
  readonly maxDelayTicks: number | undefined;
  readonly pauses: boolean;
  readonly stalls: boolean;
  readonly duplicates: boolean;
  readonly restarts: boolean;
  readonly powerFailures: boolean;
  /** Whether a power failure may keep a part of the unsynced bytes. */
  readonly tears: boolean;
  /** The nodes that may crash permanently. */
  readonly expendable: readonly Address[];
  readonly newcomers: readonly Address[];
  /** The clients whose operations the steps imitate. */
  readonly clients: ClientsOptions | undefined;
  readonly operations: readonly OperationName[];
  readonly actions: readonly string[];
  readonly servesCreate: boolean;
  /** The time after which the plug-in probably acts on silence. */
  readonly timeoutTicks: number;
  /** When the cluster has formed. */
  readonly readyTick: number;
  readonly lastTick: number;
}

/** Returns undefined if the order of events cannot be searched. */
export function orderLimitsOf(
  scenario: Scenario,
  random: RandomRoot,
  tolerance: FaultTolerance,
): OrderLimits | undefined {
  const { cluster, durationTicks } = scenario;
  const { nodes, store, customStore, preset } = cluster;
  const allows = (...needs: FaultKindName[]) => isTolerated({ needs }, tolerance);
  if (pluginMessagesOf(cluster).length === 0 || preset !== undefined) return undefined;
  const hasAssumptions = nodes <= NODES_MAX && assumptionsRestrictOrder(cluster);
  // Without delay faults, only the range of the scenario's own latency leaves a choice.
  const latency = allows('delay') && !hasAssumptions ? undefined : scenario.network.delay;
  if (nodes > NODES_MAX || (latency && latency.distribution !== 'uniform')) return undefined;
  if (latency && scenario.network.zoneDelay !== undefined) return undefined;
  const lastTick = Math.floor(SCHEDULED_SHARE * durationTicks);
  const targets = faultTargetsOf(scenario, random, tolerance, { firstTick: 0, lastTick });
  const { mildDelayTicks, hasLog, expendable, spacing, bounds } = targets;
  // A stall has no limit, but neither has a pause, which holds up a sync as well.
  const mayStall = bounds.diskDelayTicks === undefined || allows('pause');
  const clients = customStore && workloadClientsOf(withGeneratedWorkload(scenario, random));
  const noticeTicks = noticeTicksOf(scenario);
  const readyTick = clients?.firstTick ?? startTick(scenario, nodes) + noticeTicks;
  return {
    kinds: pluginMessagesOf(cluster),
    minDelayTicks: latency?.minTicks ?? 1,
    maxDelayTicks: latency?.maxTicks ?? mildDelayTicks,
    pauses: !latency && allows('partition', 'pause'),
    stalls: !latency && hasLog && mayStall && allows('partition', 'slow-disk'),
    duplicates: !hasAssumptions && allows('duplicate'),
    // A message that outlives a restart is a delayed one.
    restarts: allows('restart', 'delay'),
    powerFailures: (hasLog || targets.usesTcp) && allows('power-failure', 'delay'),
    tears: true,
    // A store would need time to re-replicate before a second crash.
    expendable: allows('crash') ? expendable.slice(0, spacing ? 1 : nodes) : [],
    newcomers: allows('membership') ? cluster.later : [],
    clients,
    operations: OPERATIONS.filter((name) => (clients?.mix[name] ?? 0) > 0),
    actions: actionsOf(cluster),
    servesCreate: serves(cluster, 'create'),
    timeoutTicks: clients ? store!.operationTimeoutTicks : Math.ceil(noticeTicks),
    readyTick: Math.min(Math.ceil(readyTick), lastTick),
    lastTick,
  };
}
