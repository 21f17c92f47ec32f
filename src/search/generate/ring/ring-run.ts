/**
 * Builds the runs that test a ring which follows the nodes' views. They have their own faults and
 * operations, because the scenario's workload keeps overwriting keys, which repairs them by accident.
 */

import { settleTicksOf } from '../../../analysis/measures/settle-time';
import type { FaultKindName } from '../../../common/fault-kinds';
import { hasWal } from '../../../hash-table/storage/storage-options';
import type { Address } from '../../../host/base/address';
import { storeBehind } from '../../../plugins/running/attached-store';
import { CHECK_TRAITS } from '../../../scenario/model/check-traits';
import { ownerOf, serves, showsRecords } from '../../../scenario/model/cluster-plugins';
import type { Expectation } from '../../../scenario/model/expectation';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import { type Scenario, startingNodes, startTick } from '../../../scenario/model/scenario';
import type { OperationStep } from '../../../scenario/sections/workload';
import type { RandomRoot } from '../../../simulation/random';
import {
  type FaultTolerance,
  hasOverlappingQuorums,
  isGuarantee,
  syncsItsLog,
} from '../../plan/fault-tolerance';
import { checksOf } from '../checks';
import { faultTargetsOf, roundTripTicksOf } from '../cluster/fault-targets';
import { withFastMembership } from '../cluster/small-limits';
import type { FaultTargets } from '../fault-kind';

/** What a type of ring run gets to work with. */
export interface RingSetting {
  /** The scenario as the user wrote it, with a faster failure detector. */
  readonly scenario: Scenario;
  readonly random: RandomRoot;
  /** Its `firstTick` is the tick by which the ring has formed. */
  readonly targets: FaultTargets;
  readonly allows: (...kinds: FaultKindName[]) => boolean;
}

export interface RingPlan {
  readonly faults: readonly FaultStep[];
  readonly operations: readonly OperationStep[];
  /** The tick by which all faults and operations have ended. */
  readonly endTick: number;
  /** The further checks that hold in this run, if the scenario's quorums overlap. */
  readonly quorumChecks?: readonly Expectation[];
  /** Replaces all other checks. The run lasts until its deadline. */
  readonly onlyCheck?: Expectation & { readonly withinTicks: number };
}

/** Returns undefined if the settings or the tolerated faults leave the run nothing to test. */
export type RingRunType = (setting: RingSetting) => RingPlan | undefined;

export const FRESH_READS: readonly Expectation[] = [
  { check: 'acknowledgedWritesSurvive' },
  { check: 'deletesStayDeleted' },
];

/** Without `partition`, a plug-in need survive only the loss of the course's scenarios. */
export function lossRatesOf({ scenario, allows }: RingSetting): number[] {
  return scenario.cluster.customStore && !allows('partition') ? [0.1] : [0.1, 0.3, 0.6, 1];
}

/** Whether the store must keep every acknowledged write through a power failure of all nodes. */
export function survivesBlackout({ scenario, allows }: RingSetting): boolean {
  const { customStore, storage } = scenario.cluster;
  const isDurable =
    storeBehind(customStore)?.usesDisk ?? (hasWal(storage) && syncsItsLog(scenario));
  return isDurable && allows('power-failure');
}

/**
 * Slows the syncs from `at` on, if the faults allow it, and cuts the nodes' power at `cutAt`.
 * @param syncShare the time of a sync, as a multiple of the time until the cut
 */
export function blackoutOf(
  { targets, allows }: RingSetting,
  nodes: readonly Address[],
  at: number,
  cutAt: number,
  syncShare: number,
): FaultStep[] {
  const id = 'generated blackout';
  const all = { nodes };
  const cut: FaultStep = { id, at: cutAt, crash: all, unsynced: 'lost', restartAfter: 1 };
  if (!allows('slow-disk')) return [cut];
  const slowSyncTicks = Math.min(
    Math.ceil(syncShare * (cutAt - at)),
    targets.bounds.diskDelayTicks ?? Infinity,
  );
  return [
    cut,
    { id: `${id} slow syncs`, at, disk: all, slowSyncTicks },
    { id: `${id} ends`, at: cutAt, disk: all, slowSyncTicks: 0 },
  ];
}

/** One run in this many has `disorderOf`. */
const RUNS_PER_DISORDER = 3;
const DISORDER_RATE = 0.2;

/** Duplicates and reorders the store's messages throughout a run, which excuses none of its checks. */
function disorderOf({ random, targets, allows }: RingSetting, { endTick }: RingPlan): FaultStep[] {
  const { firstTick: at, storeMessages: messages } = targets;
  const kinds = (['duplicate', 'reorder'] as const).filter((kind) => allows(kind));
  const isDue = random.stream('search: disorder').below(RUNS_PER_DISORDER) === 0;
  if (!isDue || kinds.length === 0 || messages.length === 0) return [];
  const link = Object.fromEntries(kinds.map((kind) => [kind, DISORDER_RATE]));
  return [{ id: 'generated disorder', at, link, messages, for: endTick - at - 1 }];
}

/** Larger clusters would take too long for the time that these runs simulate. */
const NODES_MAX = 100;

export function hasRingRuns(scenario: Scenario): boolean {
  const { cluster, apps } = scenario;
  const { length } = startingNodes(cluster);
  return (
    showsRecords(cluster) &&
    cluster.ring.policy === 'auto' &&
    ownerOf(cluster) === undefined &&
    apps === undefined &&
    cluster.cpu === undefined &&
    length > 1 &&
    cluster.nodes <= NODES_MAX &&
    serves(cluster, 'put') &&
    isGuarantee({ check: 'stabilizes' }, scenario)
  );
}

/** Returns the run's scenario, which ends with its last fault or operation. */
export function generateRingRun(
  type: RingRunType,
  written: Scenario,
  random: RandomRoot,
  toleranceOf: (scenario: Scenario) => FaultTolerance,
): Scenario | undefined {
  const { loss: _loss, ...network } = written.network;
  const { schedule: _schedule, rubric: _rubric, ...rest } = written;
  // The other runs judge what the listed checks promise about the clients' results.
  const expect = written.expect.filter(({ check }) => {
    const { reads } = CHECK_TRAITS[check];
    return check !== 'sometimes' && reads !== 'clients' && reads !== 'replicas';
  });
  const calm = { ...rest, network, faults: [], expect, expectFailure: [], rubric: undefined };
  const scenario = withFastMembership(calm, roundTripTicksOf(calm));
  const tolerance = toleranceOf(scenario);
  const firstTick = startTick(scenario, scenario.cluster.nodes) + settleTicksOf(scenario);
  const setting: RingSetting = {
    scenario,
    random,
    targets: faultTargetsOf(scenario, random, tolerance, { firstTick, lastTick: Infinity }),
    allows: (...kinds) => kinds.every((kind) => tolerance.kinds?.includes(kind) !== false),
  };
  const plan = type(setting);
  if (plan === undefined) return undefined;
  const { cluster } = scenario;
  const added = plan.faults
    .flatMap((step) => ('start' in step && 'nodes' in step.start ? step.start.nodes : []))
    .filter((node) => node > cluster.nodes);
  const planned: Scenario = {
    ...scenario,
    cluster: {
      ...cluster,
      nodes: cluster.nodes + added.length,
      later: [...cluster.later, ...added],
    },
    workload: { announcements: [], operations: plan.operations },
    faults: [...plan.faults, ...disorderOf(setting, plan)],
    durationTicks: plan.endTick,
  };
  const { onlyCheck } = plan;
  if (onlyCheck !== undefined)
    return { ...planned, expect: [onlyCheck], durationTicks: plan.endTick + onlyCheck.withinTicks };
  const checks = checksOf({ ...planned, faults: [] });
  const { quorumChecks = [] } = hasOverlappingQuorums(scenario) ? plan : {};
  const more = quorumChecks.filter(({ check }) => !checks.some((each) => each.check === check));
  return { ...planned, expect: [...checks, ...more] };
}
