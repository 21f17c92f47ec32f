/**
 * Builds and validates a `Scenario` from options whose times are in ticks. The defaults match the
 * course assignment, except for `nodeOrder` and `membership.heal`.
 */

import type { FaultStep } from '../model/fault-plan';
import type { Address } from '../../host/base/address';
import { type MembershipInput, protocolOf } from '../../membership/protocols';
import type { StoreOptions } from '../../hash-table/store/store-options';
import type { CpuOptions } from '../../simulation/cpu';
import type { DiskOptions } from '../../simulation/disk';
import { minDelayTicks } from '../../simulation/network/delay';
import { COURSE_MESSAGE_BYTES, type NetworkOptions } from '../../simulation/network/emulnet';
import type { Expectation } from '../model/expectation';
import { requireSupportedChecks } from '../validate/expectation';
import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { withDerivedDefaults, requireAtomicSettings } from '../validate/atomic';
import {
  membershipOptions,
  requireMembership,
  parameterDefaults,
  requireStoreParameters,
} from './membership';
import { requireOwnerChanges } from '../validate/owner-changes';
import { NEEDS_STORE, requireOneOf, requireFields, requireNodes } from '../validate/assertions';
import { requireInteger } from '../../common/validators';
import { requireApps } from '../validate/apps';
import { requireClients } from '../validate/clients';
import { requireCpu } from '../validate/cpu';
import { requireFaults, requireStepReferences } from '../validate/faults';
import { requireKnobs } from '../validate/knobs';
import { requireNetwork } from '../validate/network';
import { requireOperations } from '../validate/operations';
import { defaultReplicas, type RingInput, presetOf, ringSettings } from '../sections/ring-options';
import { requirePreset } from '../validate/preset';
import { requireSchedule } from '../validate/schedule';
import { requireRing } from '../validate/ring';
import { requireZones } from '../validate/zones';
import { resolveZones, ZONE_COUNT_MAX } from '../sections/zones';
import { appMachines, clientMachines, workloadClientsOf } from '../model/machines';
import { hasAsyncPlugin, hasPrograms } from '../model/under-test';
import { type Scenario, withoutSkipped } from '../model/scenario';
import { isProgram } from '../sections/apps';
import { COURSE_STORE, NODES_MAX } from '../sections/cluster-limits';
import { requireStore } from '../validate/store';
import type { CoordinatorRole } from '../sections/clients';
import { checkNames, expectations } from '../validate/saved-scenario';
import { disk as fields } from '../generated/validators';
import { type StorageInput, requireStorage, storageOptions } from './storage';
import { NO_PLUGINS, type Plugins, requirePluginsUsed } from './plugins';
import { referenceTo, type StoreReference } from '../../plugins/running/attached-store';
import { requireCustomStore, requireSoleOwner } from '../validate/custom-store';
import type { RedisSettings } from '../../node/cluster/redis-settings';
import { TICKS_MAX } from '../../common/quantities';
import { propertiesOf } from '../model/cluster-plugins';
import { requireKnownFailures } from '../model/known-failures';

/** Options for `cluster`, with all times in whole ticks. */
export interface ClusterOptions {
  /** Name shown in messages. Default: `cluster`. */
  readonly name?: string;
  /** Number of nodes, from 1 to 1,000,000. They are named n1, n2 and so on. */
  readonly nodes: number;
  /** Length of the run, at most 2,147,483,647. Ticks are numbered from 0. Default: 700. */
  readonly durationTicks?: number;
  /**
   * How the cluster starts: `joining` (default) or `converged`. With `converged` (swim and
   * lifeguard only), all nodes except those in `later` start at tick 0 with complete membership
   * views.
   */
  readonly start?: 'joining' | 'converged';
  /**
   * The rate at which nodes start, beginning with n1: `nodes` nodes every `ticks` ticks. Default: 4
   * per tick, or faster if needed to start all nodes by tick 40.
   */
  readonly starts?: { readonly nodes: number; readonly ticks: number };
  /**
   * The order in which nodes run within a tick: in the order their events were scheduled
   * (`arrival`, the default), or highest address first (`falling`).
   */
  readonly nodeOrder?: 'arrival' | 'falling';
  /**
   * The membership protocol and its parameters. By default, nodes join through the seed node n1,
   * retrying every 5 ticks, and gossip heartbeats every tick. They suspect a member after 5 ticks
   * without a new heartbeat (TFAIL), and use a removal timeout (TREMOVE) of 20 ticks. The scenario
   * reference lists the defaults of other protocols.
   */
  readonly membership?: MembershipInput;
  /**
   * Enables the key-value store. `true` means three replicas with read and write quorums of two. By
   * default, nodes run only the membership protocol.
   */
  readonly store?: boolean | Partial<StoreOptions>;
  /** The parameters that the custom store declares. Default: their declared defaults. */
  readonly parameters?: StoreReference['parameters'];
  /**
   * Network settings. Default: a delay of 1 tick, no loss, and a limit of 30,000 messages in flight
   * (or 4 per node if that is more). Without `tickMicros`, a message can have at most 3983 bytes.
   */
  readonly network?: Partial<NetworkOptions>;
  /** Storage engine: memory (default) or a write-ahead log on a simulated disk. */
  readonly storage?: StorageInput;
  /** Limits the speed of each node. Default: a node handles any number of messages in no time. */
  readonly cpu?: CpuOptions;
  /** Simulated disk settings. Default: no latency and a capacity of 10 million records. */
  readonly disk?: Partial<DiskOptions>;
  /** The client operations to run, or one of the tests of the course assignment. Default: none. */
  readonly workload?: Scenario['workload'];
  readonly faults?: readonly FaultStep[];
  /** Length of a tick in microseconds, used to print times. */
  readonly tickMicros?: number;
  /**
   * Ring settings, or just the policy that decides which nodes own token ranges. With `auto`
   * (default), each node builds the ring from its own membership view. With `operator`, the initial
   * nodes own the ranges whether they are up or down.
   */
  readonly ring?: RingInput;
  /**
   * Where operations are coordinated. Default: `node`. `client` and `server` need the `operator`
   * ring policy.
   */
  readonly coordinator?: CoordinatorRole;
  /** Whether nodes accept Lua scripts, and transactions on several keys. */
  readonly redis?: RedisSettings;
  /**
   * Nodes that do not start with the cluster. Each stays down until a `start` step in `faults`
   * starts it.
   */
  readonly later?: readonly Address[];
  /**
   * The nodes of each zone by its name, or a number of equal zones (1 to 26) named `a`, `b` and so
   * on. A key's replicas are placed in different zones. Default: no zones.
   */
  readonly zones?: number | Readonly<Record<string, readonly Address[]>>;
  /** Checks that must pass. Default: none. */
  readonly expect?: readonly Expectation[];
  /** Checks that must fail. Default: none. */
  readonly expectFailure?: readonly Expectation[];
  /** Checks that ringsim must not add, to the scenario or in a search. Default: none. */
  readonly skipChecks?: readonly (Expectation['check'] | 'coverage')[];
}

const DURATION_TICKS = 700;
const IN_FLIGHT = 30_000;
const IN_FLIGHT_PER_NODE = 4;
const STARTS_PER_TICK = 4;
const LAST_START_TICK = 40;

/**
 * Builds a scenario, filling in defaults.
 * @throws InputError for the first invalid option
 */
export function cluster(
  options: ClusterOptions &
    Pick<Scenario['cluster'], 'preset' | 'knobs'> &
    Pick<Scenario, 'apps' | 'schedule' | 'knownFailures'>,
  plugins: Plugins = NO_PLUGINS,
): Scenario {
  const { name = 'cluster', nodes, durationTicks = DURATION_TICKS, apps = [] } = options;
  requireInteger('nodes', nodes, hasPrograms(options) ? 0 : 1, NODES_MAX);
  requireInteger('durationTicks', durationTicks, 1, TICKS_MAX);
  const store = storeOptions(
    options.store ?? plugins.store?.ownsNode,
    defaultReplicas(presetOf(options.ring)),
  );
  const ring = ringSettings(options.ring);
  if (typeof options.zones === 'number') requireInteger('zones', options.zones, 1, ZONE_COUNT_MAX);
  const zones = resolveZones(options.zones, nodes, options.later);
  const customStore = customStoreOf(options, plugins);
  const membership = membershipOptions(options.membership, plugins.protocols, plugins.protocol);
  // Real requests and sockets do not have the course's size limit.
  const hasRequests = hasPrograms(options) || hasAsyncPlugin({ membership, customStore });
  const isLimited =
    options.tickMicros === undefined && options.network?.maxMessageBytes === undefined;
  checkNames(options.skipChecks ?? [], 'skipChecks');
  // A search never adds `eventually`, so the scenario only has to lack it.
  const skipChecks = options.skipChecks?.filter((check) => check !== 'eventually') ?? [];
  const written: Scenario = {
    name,
    tickMicros: options.tickMicros,
    durationTicks,
    cluster: {
      ...(options.preset === undefined ? {} : { preset: options.preset }),
      nodes,
      start: options.start ?? 'joining',
      starts:
        options.starts ??
        (options.start === 'converged' ? { nodes, ticks: 1 } : defaultStartRate(nodes)),
      later: options.later ?? [],
      ...(zones && { zones }),
      nodeOrder: options.nodeOrder ?? 'arrival',
      membership,
      store: store && options.preset ? withDerivedDefaults(store, ring) : store,
      ...(customStore && { customStore }),
      storage: storageOptions(options.storage),
      ring,
      ...(options.coordinator === undefined ? {} : { coordinator: options.coordinator }),
      ...(options.redis === undefined ? {} : { redis: options.redis }),
      ...(options.cpu === undefined ? {} : { cpu: options.cpu }),
      ...(Object.keys(options.knobs ?? {}).length > 0 && { knobs: options.knobs }),
    },
    network: {
      delay: { distribution: 'constant', ticks: 1 },
      ...(isLimited && { maxMessageBytes: COURSE_MESSAGE_BYTES }),
      maxInFlight: Math.max(IN_FLIGHT, IN_FLIGHT_PER_NODE * nodes),
      ...(isLimited && hasRequests && { limitRequests: false }),
      ...options.network,
    },
    disk: { latencyTicks: 0, maxRecords: 10_000_000, ...options.disk },
    workload: options.workload ?? { announcements: [], operations: [] },
    ...(apps.length === 0 ? {} : { apps }),
    faults: options.faults ?? [],
    ...(options.schedule && { schedule: options.schedule }),
    expect: options.expect ?? [],
    expectFailure: options.expectFailure ?? [],
    ...(skipChecks.length > 0 && { skipChecks }),
    ...(options.knownFailures && { knownFailures: options.knownFailures }),
    rubric: undefined,
  };
  expectations(written.expect, 'expect');
  expectations(written.expectFailure, 'expectFailure');
  const expect = withoutSkipped(withImpliedChecks(written), { ...options, expect: written.expect });
  const scenario = { ...written, expect };
  requirePluginsUsed(scenario, plugins);
  validateScenario(scenario);
  requireStepReferences(scenario.faults);
  requireOwnerChanges(scenario);
  return scenario;
}

function customStoreOf({ parameters }: ClusterOptions, { store }: Plugins) {
  if (store === undefined && parameters !== undefined)
    throw new InputError('parameters', "needs a custom store; a protocol's go under `membership`");
  return store && referenceTo(store, { ...parameterDefaults(store.parameters), ...parameters });
}

/** Adds the checks of the assertions in users' code, so that no violation goes unnoticed. */
function withImpliedChecks({
  cluster: built,
  expect,
  expectFailure,
  workload,
  apps,
}: Scenario): readonly Expectation[] {
  const implied: Expectation[] = [];
  for (const check of ['invariants', 'eventually'] as const) {
    // A scenario that reproduces a failure usually ends before the cluster can recover.
    if (check === 'eventually' && expectFailure.length > 0) continue;
    const isDeclared = propertiesOf(built, check).length > 0;
    if (isDeclared && !('course' in workload)) implied.push({ check });
  }
  if (apps !== undefined) implied.push({ check: 'appsPass' });
  if (implied.length === 0) return expect;
  const listed = [...expect, ...expectFailure].map(({ check }) => check);
  return [...expect, ...implied.filter(({ check }) => !listed.includes(check))];
}

function defaultStartRate(nodes: number): Scenario['cluster']['starts'] {
  const inTime = Math.floor((nodes - 1) / STARTS_PER_TICK) <= LAST_START_TICK;
  return inTime ? { nodes: STARTS_PER_TICK, ticks: 1 } : { nodes, ticks: LAST_START_TICK };
}

function storeOptions(given: ClusterOptions['store'], replicas: number): StoreOptions | undefined {
  if (given === undefined || given === false) return undefined;
  return {
    replicas,
    readQuorum: Math.min(2, replicas),
    writeQuorum: Math.min(2, replicas),
    ...COURSE_STORE,
    ...(given === true ? {} : given),
  };
}

/**
 * Validates a complete scenario, including rules that involve several sections.
 * @throws InputError for the first invalid value
 */
export function validateScenario(scenario: Scenario): void {
  const { cluster: built, network, disk, workload, faults, durationTicks } = scenario;
  requireInteger('nodes', built.nodes, hasPrograms(scenario) ? 0 : 1, NODES_MAX);
  requireInteger('durationTicks', durationTicks, 1, TICKS_MAX);
  requireInteger(fieldAt('starts', 'nodes'), built.starts.nodes, 1, NODES_MAX);
  requireInteger(fieldAt('starts', 'ticks'), built.starts.ticks, 1, TICKS_MAX);
  if (built.nodes > 0)
    requireMembership(
      built.membership,
      built.nodes,
      2 * minDelayTicks(network.delay),
      scenario.tickMicros,
    );
  requireStart(built);
  requireSoleOwner(built);
  requireCustomStore(scenario);
  requireStoreParameters(built);
  requirePreset(scenario);
  if (built.store !== undefined) requireStore(built.store);
  requireStorage(built);
  requireRing(built);
  requireAtomicSettings(built);
  requireCoordinator(scenario);
  requireNetwork(network, built.membership);
  requireFields('disk', disk, fields);
  if ('operations' in workload) {
    requireOperations(workload.operations, scenario);
    if (workload.clients !== undefined) requireClients(workload.clients, scenario);
  }
  requireNodes('later', built.later, built.nodes);
  requireZones(scenario);
  requireCpu(scenario);
  requireKnobs(built);
  requireApps(scenario);
  requireKnownFailures(scenario);
  requireSchedule(scenario);
  requireFaults(faults, {
    preset: built.preset,
    zones: built.zones,
    hasCpu: built.cpu !== undefined,
    hasLoad: workloadClientsOf(scenario) !== undefined,
    nodes: built.nodes,
    clients: clientMachines(scenario),
    apps: appMachines(scenario).map(({ address }) => address),
    programs: appMachines(scenario).filter(({ app }) => isProgram(app)),
    durationTicks,
    membership: built.membership,
    store: built.store,
    customStore: built.customStore,
    ring: built.ring,
    storage: built.storage,
  });
  requireSupportedChecks(scenario);
}

function requireStart({ start, starts, nodes, membership }: Scenario['cluster']): void {
  if (start === 'joining') return;
  // Check the value at run time, because JavaScript callers can pass any string.
  if ((start as string) !== 'converged')
    throw new InputError('start', 'must be joining or converged');
  if (protocolOf(membership).views === undefined) {
    const which = `${membership.protocol} cannot start converged: use swim or lifeguard`;
    throw new InputError('start', which);
  }
  if (starts.ticks > 1 || starts.nodes < nodes) {
    throw new InputError(
      'starts',
      'cannot be staggered with `start: converged`, which starts all nodes at once',
    );
  }
}

function requireCoordinator({ cluster: built, workload }: Scenario): void {
  const { coordinator = 'node', store, ring } = built;
  requireOneOf('coordinator', coordinator, ['node', 'client', 'server']);
  if (coordinator === 'node') return;
  if (store === undefined) throw new InputError('coordinator', NEEDS_STORE);
  if ('course' in workload) {
    throw new InputError('coordinator', "must be node for the course's tests");
  }
  if (ring.policy === 'auto') {
    const why = 'needs the `operator` ring policy, because it has no membership view';
    throw new InputError('coordinator', `a ${coordinator} coordinator ${why}`);
  }
  if (store.quorum === 'sloppy') {
    const why = 'cannot use sloppy quorums, because it has no failure detector';
    throw new InputError('coordinator', `a ${coordinator} coordinator ${why}`);
  }
  if (store.hints !== undefined && !hasNodeCoordinator(workload)) {
    const why = 'only nodes have a disk to store hints';
    throw new InputError(
      fieldAt('store', 'hints'),
      `cannot be used with coordinator ${coordinator}: ${why}`,
    );
  }
}

/** True if a scripted operation names a node as its coordinator. */
function hasNodeCoordinator(workload: Scenario['workload']): boolean {
  return (
    'operations' in workload &&
    workload.operations.some(({ coordinator }) => coordinator !== undefined)
  );
}
