/** Builds the scenario that `search --faults` runs for a seed. */

import { FAULT_KINDS, type FaultKindName } from '../../common/fault-kinds';
import {
  antiEntropyCycleTicks,
  mergeTicksOf,
  ringBackoffTicks,
  settleTicksOf,
} from '../../analysis/measures/settle-time';
import { recoveryTicksOf } from '../../analysis/state/cluster-health';
import type { FaultStep } from '../../scenario/model/fault-plan';
import { isAvailabilityCheck, isConvergenceCheck } from '../../scenario/model/check-traits';
import { hasPrograms, runsOnlyPlugin } from '../../scenario/model/under-test';
import { type Scenario, startTick } from '../../scenario/model/scenario';
import { QUEUE_DEFAULT } from '../../simulation/cpu';
import { RandomRoot } from '../../simulation/random';
import { generateActions } from './plugins/actions';
import { auditTickOf, generateAppFaults } from './programs/redis-faults';
import { withGeneratedCache } from './cluster/cache';
import { checksOf, checksOfVaried, skippedChecks, withAvailabilityChecks } from './checks';
import { isClockJump, withTtls } from './cluster/clock-jump';
import { promisesAvailability, type RunShape, runShapeOf } from './cluster/run-shape';
import { withGeneratedWorkload, withLibraryClient } from './cluster/workload';
import { withVariedRealism } from './cluster/realism';
import { CPU_CYCLE, shapeOfTurn, type Turn, turnOf, withTourSettings } from './cluster/rounds';
import {
  dueKindsOf,
  GENERATED_KINDS,
  type GeneratedFaults,
  generateFaults,
  mainFaultsOf,
} from './cluster/fault-schedule';
import { faultTargetsOf, roundTripTicksOf, withOutsiders } from './cluster/fault-targets';
import { isGrayRun, withClientPerNode, withTimeToAdapt } from './cluster/gray-failures';
import { withEpisodes } from './cluster/episodes';
import { maxClockSkew } from './cluster/clock-skew';
import { fillsMemory, withMemoryLimit, withoutRetention } from './cluster/memory-pressure';
import { oneOf } from './random-choice';
import { withFastBackgroundWork, withOverlapKeys } from './cluster/overlap';
import { triggersOf, withoutCpu, withTrigger } from './cluster/overload';
import { withSteadyLoad } from './cluster/rolling-restarts';
import { hasFailingKnob, withSmallKnobs } from './cluster/small-knobs';
import { withSmallLimits } from './cluster/small-limits';
import { withoutRepair } from './cluster/disable-repair';
import {
  exceedsTolerance,
  FAULT_CLASSES,
  type FaultTolerance,
  faultToleranceOf,
  isTolerated,
  maxLostNodes,
} from '../plan/fault-tolerance';
import type { FaultMode } from '../plan/options';
import { lastingFaultsOf, stopsProtocolNodes } from '../plan/lasting-faults';
import { noticeTicksOf, pluginsIn } from '../../scenario/model/cluster-plugins';
import { generateRingRun, type RingRunType } from './ring/ring-run';
import { generateProgramFaults, type ProgramFaults } from './programs/program-faults';

export interface GenerateOptions {
  /** Whether to also generate faults that the cluster's settings are not guaranteed to tolerate. */
  readonly beyond?: boolean;
  /** The only kinds of fault to generate, whether or not the cluster tolerates them. */
  readonly kinds?: readonly FaultKindName[] | undefined;
  /** Whether to keep the nodes, settings and workload, on which a user's assertion may depend. */
  readonly isFixed?: boolean;
  /** The checks of a fixed run. By default, the listed ones that must hold under faults. */
  readonly checks?: Scenario['expect'];
}

export function faultOptionsOf(mode: FaultMode): GenerateOptions {
  return typeof mode === 'string' ? { beyond: mode === 'beyond' } : { kinds: mode };
}

export interface GeneratedScenario {
  readonly scenario: Scenario;
  readonly kinds: GeneratedFaults['kinds'];
  /** Undefined unless the scenario has programs. */
  readonly programs?: ProgramFaults;
  readonly deferred: GeneratedFaults['deferred'];
  readonly shape: RunShape;
  /** The time until the clients stop, if it is not the scenario's own duration. */
  readonly workTicks?: number;
}

const BOOTSTRAP_TICKS = 2000;
const TIMEOUTS = 20;
/** A request waits at its coordinator and at its replicas, and their replies wait again. */
const QUEUES_PER_REQUEST = 3;
/** The kinds that test only the store, so that a scenario with `apps` never gets them. */
const STORE_TESTS: readonly FaultKindName[] = ['membership', 'load'];
/**
 * The kinds that the nodes get under `apps` only with `beyond`. No lease is safe if the nodes' clocks
 * end its TTL early, and an audit needs a cluster that is sure to recover in time.
 */
const UNFAIR_TO_APPS: readonly FaultKindName[] = ['crash', 'disk-loss', 'clock'];

/**
 * Adds random faults to a scenario, and randomly lowers its timeouts and size limits. Also
 * lengthens the run, so that the cluster can converge after the last fault has healed.
 */
export function generateScenario(
  scenario: Scenario,
  seed: string,
  options?: GenerateOptions,
): Scenario {
  return generate(scenario, seed, options).scenario;
}

/** Like `generateScenario`, but also reports which steps belong to which kind of fault. */
export function generate(
  written: Scenario,
  seed: string,
  { beyond = false, kinds: named, isFixed = false, checks }: GenerateOptions = {},
): GeneratedScenario {
  const random = new RandomRoot(seed);
  const scenario = withFileOrder(written, random);
  if (hasPrograms(scenario)) {
    const prefix = prefixFor(scenario.faults);
    const selected = beyond ? FAULT_KINDS : named;
    const programs = generateProgramFaults(written, seed, random, prefix, selected);
    const durationTicks = scenario.durationTicks + programs.extraTicks;
    const expect = checks ?? checksOf(scenario);
    const generated = withFaults({ ...scenario, durationTicks }, programs.steps, expect);
    return {
      scenario: generated,
      kinds: programs.kinds,
      programs,
      workTicks: durationTicks,
      deferred: [],
      shape: 'recovery',
    };
  }
  if (scenario.apps !== undefined) return generateForApps(scenario, random, beyond, named, checks);
  if (isFixed) return generateFaultsOnly(scenario, random, beyond, named, checks);
  const turn = turnOf(scenario, seed, random);
  const toleranceOf = (each: Scenario) =>
    beyond ? unlimitedTolerance(each) : faultToleranceOf(each, named);
  const generateFor = (each: Scenario) =>
    generateForCluster(each, random, beyond, toleranceOf(each), turn);
  if (scenario.cluster.cpu === undefined) return generateFor(scenario);
  const tolerance = toleranceOf(scenario);
  // Seeds take turns, so that even a short search has each kind of run.
  const number = /^\d+$/.test(seed)
    ? Number(seed.slice(-2))
    : random.stream('search: turn').below(CPU_CYCLE);
  if (number % 2 === 1 && triggersOf(scenario, named).length > 0)
    return generateOverload(scenario, random, tolerance, named);
  // Only nodes with unlimited speed can have varied settings.
  const isUnlimited =
    number % CPU_CYCLE === 0 || (scenario.cluster.store && !named && !toleratesOverload(tolerance));
  return generateFor(isUnlimited ? withoutCpu(scenario) : scenario);
}

/** Returns undefined if the scenario leaves this type of run nothing to test. */
export function generateForRing(
  type: RingRunType,
  written: Scenario,
  seed: string,
  { beyond = false, kinds }: GenerateOptions,
): GeneratedScenario | undefined {
  const random = new RandomRoot(seed);
  const toleranceOf = (each: Scenario) =>
    beyond ? unlimitedTolerance(each) : faultToleranceOf(each, kinds);
  const planned = generateRingRun(type, withFileOrder(written, random), random, toleranceOf);
  if (planned === undefined) return undefined;
  const workTicks = planned.durationTicks;
  const scenario = { ...planned, durationTicks: workTicks + convergenceTicksOf(planned) };
  return { scenario, kinds: new Map(), deferred: [], shape: 'recovery', workTicks };
}

function generateForCluster(
  written: Scenario,
  random: RandomRoot,
  beyond: boolean,
  tolerance: FaultTolerance,
  turn: Turn | undefined,
): GeneratedScenario {
  const drawn = runShapeOf(written, random, turn && shapeOfTurn(turn, random));
  const shape = beyond || mainFaultsOf(drawn, tolerance).length === 0 ? 'recovery' : drawn;
  const isGray = isGrayRun(turn, shape);
  const scenario = isGray ? withTimeToAdapt(written) : written;
  const limited = exceedsTolerance(scenario)
    ? scenario
    : withVariedRealism(withVariedSettings(scenario, random, shape, turn), random);
  const { steps, deferred, kinds, waves } = faultsFor(scenario, limited, random, {
    beyond,
    shape,
    turn,
    tolerance,
  });
  const has = (kind: string) => (kinds.get(kind)?.length ?? 0) > 0;
  const isFilled = steps.some(fillsMemory);
  const filled = withoutRetention(isFilled ? withMemoryLimit(limited, steps) : limited, random);
  // Frequent snapshots of large values would take minutes to simulate.
  const stored =
    has('large values') || isFilled
      ? { ...filled, cluster: { ...filled.cluster, storage: scenario.cluster.storage } }
      : filled;
  const joined = has('late join') || has('troubled join') ? withNewcomer(stored, random) : stored;
  const durationTicks = scenario.durationTicks + convergenceTicksOf(joined);
  const withKeys = shape === 'overlap' ? withOverlapKeys : withEpisodes;
  const prefix = prefixFor(scenario.faults);
  const actions = generateActions(scenario, steps, random, prefix, roundTripTicksOf(scenario));
  const checks = checksOfVaried(joined, scenario);
  const mayFail = !keepsAvailability(scenario, joined, random);
  const generated: Scenario = {
    ...joined,
    cluster: beyond ? joined.cluster : withLongerGrace(joined, steps, durationTicks),
    durationTicks,
    workload: withTtls(withKeys(joined, waves, random), steps, random),
    faults: [...scenario.faults, ...steps, ...actions],
    expect: mayFail
      ? checks.filter(({ check }) => !isAvailabilityCheck(check))
      : withAvailabilityChecks(checks, shape),
    expectFailure: [],
    rubric: undefined,
  };
  const work = isGray && { workTicks: scenario.durationTicks };
  return { scenario: withSmallKnobs(generated, random, mayFail), kinds, deferred, shape, ...work };
}

/** A busy node answers so late that its peers can take it for dead. */
function toleratesOverload(tolerance: FaultTolerance): boolean {
  return isTolerated({ needs: ['delay', 'partition'] }, tolerance);
}

/** Tests whether an outage outlasts its trigger. Other checks stay if overload cannot excuse them. */
function generateOverload(
  scenario: Scenario,
  random: RandomRoot,
  tolerance: FaultTolerance,
  named: GenerateOptions['kinds'],
): GeneratedScenario {
  const shape = 'recovery';
  const triggers = triggersOf(scenario, named);
  const kind = oneOf(random.stream('search: trigger'), triggers);
  const id = `${prefixFor(scenario.faults)}${kind} 1`;
  const loaded = withTrigger(scenario, random, kind, id);
  const others =
    named || toleratesOverload(tolerance) ? checksOf({ ...loaded, expect: scenario.expect }) : [];
  const expect = [
    ...loaded.expect,
    ...(promisesAvailability(loaded)
      ? withAvailabilityChecks(others, shape)
      : others.filter(({ check }) => !isAvailabilityCheck(check))),
  ];
  // The report must not say that the scenario rules out the kinds that other runs have.
  const possible = faultsFor(scenario, scenario, random, { beyond: false, shape, tolerance }).kinds;
  const kinds = new Map(
    [...possible.keys(), ...triggers].map((name) => [name, name === kind ? [id] : []]),
  );
  const workTicks = loaded.durationTicks;
  return { scenario: withFaults(loaded, [], expect), kinds, deferred: [], shape, workTicks };
}

/** Node.js runs concurrent `fs` calls on several threads, so no code may rely on their order. */
function withFileOrder(scenario: Scenario, random: RandomRoot): Scenario {
  const usesFiles =
    hasPrograms(scenario) || pluginsIn(scenario.cluster).some(({ fileUse }) => fileUse !== 'none');
  if (!usesFiles || random.stream('search: file order').below(2) === 0) return scenario;
  return { ...scenario, disk: { reorder: true, ...scenario.disk } };
}

/** Adds no checks, because they rely on the settings and requests that a search normally adds. */
function generateFaultsOnly(
  scenario: Scenario,
  random: RandomRoot,
  beyond: boolean,
  named: GenerateOptions['kinds'],
  checks: GenerateOptions['checks'],
): GeneratedScenario {
  const tolerated = beyond ? unlimitedTolerance(scenario) : faultToleranceOf(scenario, named);
  const addsLoad = named?.includes('load') === true;
  const shape = 'recovery';
  const toleratesSkew = beyond || withLongerGrace(scenario, [], 0) === scenario.cluster;
  const allowed =
    tolerated.kinds ?? FAULT_KINDS.filter((kind) => kind !== 'clock' || toleratesSkew);
  const tolerance = { ...tolerated, kinds: allowed.filter((kind) => addsLoad || kind !== 'load') };
  const { steps, kinds } = faultsFor(
    scenario,
    scenario,
    random,
    { beyond, shape, tolerance },
    true,
  );
  const skipped = skippedChecks(scenario);
  const expect = checksOf(scenario).filter(
    ({ check }) => !skipped.includes(check) && scenario.expect.some((each) => each.check === check),
  );
  // Some kinds send requests of their own.
  const faults = steps.filter((step) => addsLoad || !('burst' in step));
  return { scenario: withFaults(scenario, faults, checks ?? expect), kinds, deferred: [], shape };
}

/** Lengthens the run only if a check needs the cluster to converge. */
function withFaults(
  scenario: Scenario,
  steps: readonly FaultStep[],
  expect: Scenario['expect'],
): Scenario {
  const converges = expect.some(
    ({ check }) =>
      isConvergenceCheck(check) || check === 'detectionTime' || check === 'disseminationTime',
  );
  return {
    ...scenario,
    durationTicks: scenario.durationTicks + (converges ? convergenceTicksOf(scenario) : 0),
    faults: [...scenario.faults, ...steps],
    expect,
    expectFailure: [],
  };
}

/**
 * Tests the programs instead of the store, so the run gets no extra settings, clients or checks. A
 * third of the runs also have faults in the cluster, which would otherwise let few calls succeed.
 */
function generateForApps(
  scenario: Scenario,
  random: RandomRoot,
  beyond: boolean,
  named: GenerateOptions['kinds'],
  checks: Scenario['expect'] = checksOf(scenario),
): GeneratedScenario {
  const shape = 'recovery';
  const aimed = generateAppFaults(scenario, random, prefixFor(scenario.faults), named);
  const tolerated = beyond ? unlimitedTolerance(scenario) : faultToleranceOf(scenario, named);
  const kinds = (tolerated.kinds ?? FAULT_KINDS).filter(
    (kind) => !STORE_TESTS.includes(kind) && (beyond || !UNFAIR_TO_APPS.includes(kind)),
  );
  const ofCluster =
    lastFaultTickOf(scenario) > BOOTSTRAP_TICKS &&
    (aimed.kinds.size === 0 || random.stream('search: cluster faults').below(3) === 0)
      ? faultsFor(scenario, scenario, random, { beyond, shape, tolerance: { ...tolerated, kinds } })
      : { steps: [], kinds: [] };
  const generated = withFaults(scenario, [...aimed.steps, ...ofCluster.steps], checks);
  return {
    scenario: generated,
    kinds: new Map([...aimed.kinds, ...ofCluster.kinds]),
    deferred: [],
    shape,
  };
}

/**
 * The cluster's faults end early, so that clients keep running afterward and can observe whether
 * their writes survived. Before an audit, the cluster must also have time to recover. A restart or
 * a delay can outlast the returned tick by half of the time that faults have, so that is reserved.
 */
function lastFaultTickOf(scenario: Scenario): number {
  const spareTicks = auditTickOf(scenario) - recoveryTicksOf(scenario) - BOOTSTRAP_TICKS;
  const beforeAudit = BOOTSTRAP_TICKS + Math.floor((2 * spareTicks) / 3);
  return Math.min(Math.floor(scenario.durationTicks * 0.75), beforeAudit);
}

/**
 * Whether a run checks availability. The others may lower the knobs that make requests fail, so half of
 * the runs with a shorter grace period are left to those.
 */
function keepsAvailability(
  written: Scenario,
  { cluster: { store } }: Scenario,
  random: RandomRoot,
): boolean {
  const before = written.cluster.store;
  return (
    promisesAvailability(written) &&
    !hasFailingKnob(written) &&
    store!.operationTimeoutTicks === before!.operationTimeoutTicks &&
    (store!.graceTicks === before!.graceTicks ||
      random.stream('search: availability').below(2) === 0)
  );
}

function withVariedSettings(
  scenario: Scenario,
  random: RandomRoot,
  shape: RunShape,
  turn: Turn | undefined,
): Scenario {
  const loaded = withGeneratedWorkload(withGeneratedCache(scenario, random), random);
  if (shape === 'rolling restart') return withSteadyLoad(loaded, random);
  // Only the plug-in knows which of its timeouts and limits are safe to lower.
  if (runsOnlyPlugin(scenario.cluster)) return loaded;
  // Shorter intervals would add background work for which the CPUs have no time.
  if (scenario.cluster.cpu !== undefined) return loaded;
  const served =
    shape === 'liveness' || shape === 'single fault' ? withLibraryClient(loaded) : loaded;
  const limited = withSmallLimits(served, random, roundTripTicksOf(scenario), shape);
  if (isGrayRun(turn, shape)) return withoutRepair(withClientPerNode(limited), random);
  if (shape === 'overlap')
    return withoutRepair(withFastBackgroundWork(scenario, limited, random), random);
  const isTour = turn?.subject === 'tour';
  return withoutRepair(isTour ? withTourSettings(limited, random) : limited, random);
}

/**
 * Generates the faults of a run.
 * @param limited the scenario with its limits lowered for this run
 */
function faultsFor(
  scenario: Scenario,
  limited: Scenario,
  random: RandomRoot,
  {
    beyond,
    shape,
    turn,
    tolerance,
  }: { beyond: boolean; shape: RunShape; turn?: Turn | undefined; tolerance: FaultTolerance },
  isFixed = false,
): GeneratedFaults {
  const { cluster, expect, apps } = scenario;
  const { nodes, store } = limited.cluster;
  const detectionTicks = noticeTicksOf(limited);
  const mayStartNodes = beyond || !lastingFaultsOf(scenario).stopsIntroducers;
  const due = dueKindsOf(turn);
  const losesNode = due.some((name) => GENERATED_KINDS[name]!.needs.includes('crash'));
  // Bootstrap needs every node, so faults during it would often keep the cluster from forming.
  const disturbsBootstrap =
    cluster.preset !== undefined &&
    apps === undefined &&
    shape === 'recovery' &&
    !losesNode &&
    turn?.subject !== 'zone' &&
    random.stream('search: bootstrap').below(8) === 0;
  const formedTick =
    cluster.preset === undefined ? startTick(scenario, nodes) + detectionTicks : BOOTSTRAP_TICKS;
  // Without an introducer, a node that has not joined yet never can.
  const waitsForCluster = cluster.preset === undefined ? !mayStartNodes : !disturbsBootstrap;
  const lostNodes = disturbsBootstrap && !beyond ? 0 : tolerance.lostNodes;
  const targets = faultTargetsOf(
    limited,
    random,
    { ...tolerance, lostNodes },
    {
      firstTick: waitsForCluster ? formedTick : 0,
      lastTick: lastFaultTickOf(scenario),
    },
    scenario,
    due.includes('lost disk on the first node'),
  );
  const timeoutsTicks = TIMEOUTS * (store?.operationTimeoutTicks ?? Infinity);
  // These scenarios keep their slow failure detector, so few faults of that scale would fit.
  const keepsSettings = isFixed || cluster.cpu !== undefined;
  const parts = keepsSettings ? oneOf(random.stream('search: scale'), [1, 2, 4, 8, 16]) : 2;
  const maxTicks =
    apps || keepsSettings
      ? Math.ceil(Math.max(1, targets.lastTick - targets.firstTick) / parts)
      : Infinity;
  const shortTicks = Math.min(
    targets.shortTicks,
    isFinite(auditTickOf(scenario)) ? maxTicks : Infinity,
  );
  return generateFaults(random, {
    prefix: prefixFor(scenario.faults),
    shape,
    turn,
    targets: {
      ...(shape === 'liveness' ? withOutsiders(targets, random) : targets),
      shortTicks,
      ...(isFixed && { newcomer: undefined }),
    },
    tolerance,
    mayStartNodes,
    // A permanent crash in every run would rule out a permanent leave.
    required:
      expect.some(({ check }) => check === 'failedRemoved') && !stopsProtocolNodes(scenario)
        ? ['permanent crash', 'spaced crashes']
        : [],
    scaleTicks: Math.min(detectionTicks, timeoutsTicks, maxTicks),
    detectionTicks: Math.min(detectionTicks, maxTicks),
  });
}

/** Returns the tolerance to assume when a search ignores the cluster's guarantees. */
function unlimitedTolerance({ cluster }: Scenario): FaultTolerance {
  return {
    classes: new Set(FAULT_CLASSES),
    lostDisks: Infinity,
    lostNodes: maxLostNodes(cluster.nodes),
  };
}

/** Adds a node that stays down until a fault step starts it. It is in any one zone, or in none. */
function withNewcomer(scenario: Scenario, random: RandomRoot): Scenario {
  const { cluster } = scenario;
  const nodes = cluster.nodes + 1;
  const { zones = {} } = cluster;
  const zone = oneOf(random.stream('search: zone'), [undefined, ...Object.keys(zones)]);
  const joined = zone !== undefined && { zones: { ...zones, [zone]: [...zones[zone]!, nodes] } };
  return {
    ...scenario,
    cluster: { ...cluster, nodes, later: [...cluster.later, nodes], ...joined },
  };
}

/**
 * Extends the tombstone grace period so that it exceeds the clock skew that the faults cause. The
 * purge mark of an atomic store makes that unnecessary, except for WATCH.
 */
function withLongerGrace(
  { cluster, workload }: Scenario,
  faults: readonly FaultStep[],
  durationTicks: number,
): Scenario['cluster'] {
  const { store } = cluster;
  if (store?.graceTicks === undefined) return cluster;
  const watches = 'clients' in workload && (workload.clients.mix.transaction ?? 0) > 0;
  if (store.atomic === true && !watches) return cluster;
  const small = faults.filter((step) => !isClockJump(step));
  // Count clock jumps as only `maxClockOffset` of skew. A node whose clock has jumped uses an
  // estimate of the cluster's time instead, which is off by at most that much.
  const estimateTicks = small.length < faults.length ? (store.maxClockOffsetTicks ?? 0) : 0;
  const graceTicks =
    store.graceTicks + estimateTicks + Math.ceil(maxClockSkew(small, durationTicks));
  const isOvertaken = (store.retentionTicks ?? Infinity) < graceTicks;
  return {
    ...cluster,
    store: { ...store, graceTicks, ...(isOvertaken && { retentionTicks: graceTicks }) },
  };
}

/**
 * Returns the number of ticks that the cluster is given to converge after the faults have ended.
 */
function convergenceTicksOf(scenario: Scenario): number {
  const settleTicks = settleTicksOf(scenario);
  // Allow 50% more than the normal membership convergence time, because a live node can still be
  // declared dead shortly after a fault has ended.
  const viewTicks = Math.ceil(1.5 * settleTicks) + mergeTicksOf(scenario);
  // A ring change can wait for the views to converge, and its own deadline restarts at each epoch.
  const hasConsensus = scenario.cluster.ring.policy === 'operator';
  // A node that has lost its disk waits for two timeouts before it rebuilds its data.
  const rebuildTicks = 2 * (scenario.cluster.store?.operationTimeoutTicks ?? 0);
  const ringTicks = hasConsensus
    ? Math.max(viewTicks + ringBackoffTicks(scenario), rebuildTicks)
    : 0;
  const { perMessageTicks = 0, queue = QUEUE_DEFAULT } = scenario.cluster.cpu ?? {};
  const drainTicks = Math.ceil(QUEUES_PER_REQUEST * queue * perMessageTicks);
  // `goesQuiet` can judge work only after its deadline, and a rebuild or a purge may have just begun.
  const goesQuiet = scenario.expect.some(({ check }) => check === 'goesQuiet');
  const quietTicks = goesQuiet ? 2 * recoveryTicksOf(scenario) : 0;
  return drainTicks + viewTicks + ringTicks + antiEntropyCycleTicks(scenario) + quietTicks;
}

/**
 * Returns an ID prefix for generated steps that no existing step uses. The scenario may already
 * contain steps generated by an earlier search.
 */
function prefixFor(faults: readonly FaultStep[]): string {
  let prefix = 'generated ';
  while (faults.some(({ id }) => id.startsWith(prefix))) prefix = `new ${prefix}`;
  return prefix;
}
