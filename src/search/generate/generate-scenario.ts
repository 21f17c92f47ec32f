/** Builds the scenario that `search --faults` runs for a seed. */

import {
  antiEntropyCycleTicks,
  mergeTicksOf,
  settleTicksOf,
} from '../../analysis/checks/settle-time';
import { protocolOf } from '../../node/membership/protocols';
import { clientsOf } from '../../scenario/parts/clients';
import { type Expectation, PAIRS_NODES_MAX } from '../../scenario/model/expectation';
import type { FaultStep } from '../../scenario/model/fault-plan';
import { type Scenario, startingNodes } from '../../scenario/model/scenario';
import type { Script } from '../../scenario/parts/workload';
import { typicalTicks } from '../../simulation/network/delay';
import { RandomRoot } from '../../simulation/random';
import { isClockJump, survivesClockJumps, withTtls } from './clock-jump';
import { withGeneratedWorkload } from './workload';
import { generateFaults } from './fault-schedule';
import type { FaultTargets } from './fault-kinds';
import { guaranteedChecks } from '../guaranteed-checks';
import { oneOf, someOf } from './random-choice';
import { maxClockSkew } from './clock-skew';
import { withSmallLimits } from './small-limits';
import { withoutRepair } from './disable-repair';
import {
  FAULT_CLASSES,
  isGuarantee,
  isSafe,
  type FaultTolerance,
  faultToleranceOf,
} from '../fault-tolerance';

export interface GenerateOptions {
  /** Whether to also generate faults that the cluster's settings are not guaranteed to tolerate. */
  readonly beyond?: boolean;
}

/**
 * Maximum number of nodes that generated faults can target. This keeps the node lists in fault
 * steps short for large clusters.
 */
const TARGETS_MAX = 500;
/** Maximum number of workload keys that faults target. */
const KEYS_MAX = 20;
const BOOTSTRAP_TICKS = 2000;
const TIMEOUTS = 20;
const NO_SCRIPT: Script = { announcements: [], operations: [] };
/**
 * The tolerance to assume when a search ignores the cluster's guarantees and may inject any fault.
 */
const ALL_FAULTS: FaultTolerance = { classes: new Set(FAULT_CLASSES), lostDisks: Infinity };

/**
 * Adds random faults to a scenario, and randomly lowers its timeouts and size limits. Also
 * lengthens the run, so that the cluster can converge after the last fault has healed.
 */
export function generateScenario(
  scenario: Scenario,
  seed: string,
  { beyond = false }: GenerateOptions = {},
): Scenario {
  const random = new RandomRoot(seed);
  const limited = withoutRepair(
    withSmallLimits(withGeneratedWorkload(scenario, random), random, roundTripTicksOf(scenario)),
    random,
  );
  const { classes, lostDisks } = beyond ? ALL_FAULTS : faultToleranceOf(scenario);
  const drawn = generateFaults(
    random,
    prefixFor(scenario.faults),
    faultTargetsOf(limited, random, lostDisks),
    classes,
    // End the faults early, so that clients keep running afterward and can observe whether their
    // writes survived.
    {
      firstTick: firstTickOf(scenario, random),
      lastTick: Math.floor(scenario.durationTicks * 0.75),
      scaleTicks: scaleTicksOf(limited),
    },
  );
  const durationTicks = scenario.durationTicks + convergenceTicksOf(limited);
  return {
    ...limited,
    cluster: beyond ? limited.cluster : withLongerGrace(limited.cluster, drawn, durationTicks),
    durationTicks,
    workload: withTtls(limited.workload, drawn, random),
    faults: [...scenario.faults, ...drawn],
    expect: checksOf(limited),
    expectFailure: [],
    rubric: undefined,
  };
}

/**
 * Returns the first tick at which faults may start. Under the production preset, most runs delay
 * faults until bootstrap has finished. Bootstrap needs every node, so earlier faults would often
 * prevent the cluster from forming.
 */
function firstTickOf({ cluster }: Scenario, random: RandomRoot): number {
  return cluster.preset === undefined || random.stream('search: bootstrap').below(8) === 0
    ? 0
    : BOOTSTRAP_TICKS;
}

/** Extends the tombstone grace period so that it exceeds the clock skew that the faults cause. */
function withLongerGrace(
  cluster: Scenario['cluster'],
  faults: readonly FaultStep[],
  durationTicks: number,
): Scenario['cluster'] {
  const { store } = cluster;
  if (store?.graceTicks === undefined) return cluster;
  const small = faults.filter((step) => !isClockJump(step));
  // Count clock jumps as only `maxClockOffset` of skew. A node whose clock has jumped uses an
  // estimate of the cluster's time instead, which is off by at most that much.
  const estimateTicks = small.length < faults.length ? (store.maxClockOffsetTicks ?? 0) : 0;
  const graceTicks =
    store.graceTicks + estimateTicks + Math.ceil(maxClockSkew(small, durationTicks));
  return { ...cluster, store: { ...store, graceTicks } };
}

/** Returns the typical round-trip time of a request, including the replica's disk write. */
function roundTripTicksOf({ cluster: { storage }, network, disk }: Scenario): number {
  const gathered = storage?.kind === 'log' && storage.fsync === 'batch' ? storage.batchTicks : 0;
  const stored = disk.latencyTicks + (disk.fsyncTicks ?? 0) + gathered;
  return 2 * Math.ceil(typicalTicks(network.delay)) + stored;
}

/**
 * Returns the base duration for generated faults: the failure detection time or a few operation
 * timeouts, whichever is shorter.
 */
function scaleTicksOf({ cluster }: Scenario): number {
  const { membership, nodes, store } = cluster;
  const noticeTicks = protocolOf(membership).noticeTicks(membership, nodes);
  return Math.min(noticeTicks, TIMEOUTS * (store?.operationTimeoutTicks ?? Infinity));
}

/**
 * Returns the number of ticks that the cluster is given to converge after the faults have ended.
 */
function convergenceTicksOf(scenario: Scenario): number {
  const settleTicks = settleTicksOf(scenario);
  // Allow 50% more than the normal membership convergence time, because a live node can still be
  // declared dead shortly after a fault has ended.
  return Math.ceil(1.5 * settleTicks) + mergeTicksOf(scenario) + antiEntropyCycleTicks(scenario);
}

function faultTargetsOf(scenario: Scenario, random: RandomRoot, lostDisks: number): FaultTargets {
  const { cluster, workload, faults, network } = scenario;
  const nodes = startingNodes(cluster).slice(0, TARGETS_MAX);
  const { clients, operations } = 'course' in workload ? NO_SCRIPT : workload;
  const keys = [
    ...operations.map(({ key }) => key),
    ...Array.from({ length: Math.min(clients?.keys.count ?? 0, KEYS_MAX) }, (_, i) => `k${i + 1}`),
  ];
  const isMoved = faults.some(
    (step) => 'addOwner' in step || 'removeOwner' in step || 'forceRemove' in step,
  );
  const spare = nodes.length - (cluster.store?.replicas ?? Infinity);
  return {
    nodes,
    clients: clientsOf('node', clients).slice(0, TARGETS_MAX),
    wipeable: someOf(random.stream('search: lost disks'), nodes, lostDisks),
    keys: cluster.store === undefined ? [] : keys,
    incidents:
      cluster.preset &&
      oneOf(random.stream('search: incidents'), ['restores', 'addresses'] as const),
    survivesClockJumps: survivesClockJumps(cluster),
    hasLog: cluster.storage?.kind === 'log',
    hasSpareOwners: cluster.ring.policy === 'operator' && !isMoved && spare > 0,
    shortTicks: cluster.store?.operationTimeoutTicks ?? 10 * Math.ceil(typicalTicks(network.delay)),
  };
}

/**
 * Returns the checks for a run with generated faults: the scenario's checks that must hold under
 * faults, plus the checks that its settings guarantee.
 */
function checksOf(scenario: Scenario): Expectation[] {
  const { cluster, expect } = scenario;
  const own = expect
    .filter((each) => each.check !== 'sometimes' && isGuarantee(each, scenario))
    .map(({ check }) => ({ check }) as Expectation);
  const atRest: Expectation[] = cluster.nodes > PAIRS_NODES_MAX ? [] : [{ check: 'viewsAgree' }];
  const goals = expect.filter(({ check }) => check === 'sometimes');
  const all = [...own, ...atRest, ...(isSafe(scenario) ? guaranteedChecks(scenario) : [])];
  return [...goals, ...new Map(all.map((each) => [each.check, each])).values()];
}

/**
 * Returns an ID prefix for generated steps that no existing step uses. The scenario may already
 * contain steps generated by an earlier search.
 */
function prefixFor(faults: readonly FaultStep[]): string {
  let prefix = 'drawn ';
  while (faults.some(({ id }) => id.startsWith(prefix))) prefix = `re${prefix}`;
  return prefix;
}
