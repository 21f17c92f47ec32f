/**
 * Lists the changes of settings that are known to help a check. Any change shifts the timing, so a
 * search alone would also recommend settings that only hide a failure.
 */

import { nodesIn } from '../../analysis/state/fault-steps';
import type { FaultKindName } from '../../common/fault-kinds';
import { formatDurationLiteral } from '../../common/quantities';
import { hasWal } from '../../hash-table/storage/storage-options';
import { nodeName } from '../../host/base/address';
import { parameterOf } from '../../membership/core/parameters';
import { customProtocolOf } from '../../membership/protocols';
import { assumes, needsStore } from '../../scenario/model/check-traits';
import { noticeTicksOf } from '../../scenario/model/cluster-plugins';
import type { Expectation } from '../../scenario/model/expectation';
import { hasEffect, takesDown, targetOf } from '../../scenario/model/fault-traits';
import { workloadClientsOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';
import { stampsWrites } from '../../scenario/sections/clients';
import { kindsIn } from '../plan/step-kinds';
import type { FaultMode } from '../plan/options';

type Check = Expectation['check'];
/** Keys of a scenario file, such as `cluster.replication.r`, with their values. */
export type Settings = Readonly<Record<string, string | number | boolean | readonly string[]>>;

export interface Remedy {
  readonly settings: Settings;
  /** What gets worse, as a clause. Undefined if nothing does. */
  readonly cost: string | undefined;
  /** Whether the check is known to fail without it under these faults, however rarely. */
  readonly isEssential: boolean;
}

/** A remedy that is listed only if it `applies` to the scenario. */
interface Row {
  readonly applies: boolean | undefined;
  readonly settings: Settings;
  readonly cost?: string | undefined;
  readonly isEssential?: boolean;
}

const STORE = 'cluster.replication';
const REBALANCE = `${STORE}.rebalance`;
const MEMBERSHIP = 'cluster.membership';

const OF_ORDER: readonly Check[] = ['linearizable', 'readsAreMonotone'];
/** The checks that need every read to see the acknowledged writes. */
const OF_FRESHNESS: readonly Check[] = [
  ...OF_ORDER,
  'acknowledgedWritesSurvive',
  'deletesStayDeleted',
  'noLostUpdates',
  'cacheCoherent',
  'quorumsMeet',
  'quorumsKeepAcknowledged',
];
const OF_AVAILABILITY: readonly Check[] = ['availability', 'recovers', 'outcome'];

/** Returns the remedies for a check, in order of preference. A later one overrides an earlier one. */
export function remediesFor(scenario: Scenario, mode: FaultMode, check: Check): Remedy[] {
  const { membership, store, customStore } = scenario.cluster;
  const hasStore = store !== undefined && customStore === undefined;
  const isOfData = needsStore(check) && (!OF_AVAILABILITY.includes(check) || check === 'outcome');
  return [
    ...(hasStore && isOfData ? dataRows(scenario, mode, check) : []),
    ...(hasStore && OF_AVAILABILITY.includes(check) ? availabilityRows(scenario) : []),
    ...(customProtocolOf(membership) ? [] : membershipRows(scenario, mode, check)),
  ].flatMap(({ applies, settings, cost, isEssential = false }) =>
    applies === true ? { settings, cost, isEssential } : [],
  );
}

function dataRows(scenario: Scenario, mode: FaultMode, check: Check): Row[] {
  const rows = consistencyRows(scenario, mode, check);
  // A ring that keeps its dead owners would pass `stabilizes` without moving a key.
  return check === 'stabilizes' ? rows.filter(({ settings }) => REBALANCE in settings) : rows;
}

function consistencyRows(scenario: Scenario, mode: FaultMode, check: Check): Row[] {
  const { ring, storage } = scenario.cluster;
  const store = scenario.cluster.store!;
  const clients = workloadClientsOf(scenario);
  const log = hasWal(storage) ? storage : undefined;
  const written = kindsIn(scenario, scenario.faults);
  // With `--faults`, a search generates only what the settings tolerate.
  const has = (...kinds: FaultKindName[]) =>
    mode === 'beyond' ||
    kinds.some((kind) => written.includes(kind) || (Array.isArray(mode) && mode.includes(kind)));
  const isOfOrder = OF_ORDER.includes(check);
  const needsFresh = OF_FRESHNESS.includes(check);
  const { replicas, readQuorum, writeQuorum } = store;
  const majority = majorityOf(replicas);
  const hasRetries = clients !== undefined && clients.retries > 0 && store.atomic !== true;
  const safeRingChanges = {
    ...(ring.pending === 'none' && { 'cluster.ring.pending': 'slot' }),
    ...(ring.streamFrom === 'any' && { 'cluster.ring.streamFrom': 'replaced' }),
    ...(!ring.epochCheck && { 'cluster.ring.epochCheck': 'on' }),
  };
  const anomaly = (key: string, value: string | boolean, applies: boolean | undefined): Row => ({
    applies,
    settings: { [key]: value },
    isEssential: needsFresh,
  });
  return [
    {
      applies: readQuorum + writeQuorum <= replicas || (isOfOrder && readQuorum < majority),
      settings: quorums(scenario, Math.max(readQuorum, majority), Math.max(writeQuorum, majority)),
      cost: 'operations need a majority of the replicas',
      isEssential: needsFresh,
    },
    {
      applies: store.quorum === 'sloppy',
      settings: {
        [`${STORE}.quorum`]: 'strict',
        ...(store.hints?.countTowardW === true && { [`${STORE}.hints.countTowardW`]: false }),
      },
      cost: "operations fail if too few of the key's own replicas answer",
      isEssential: needsFresh,
    },
    { ...fixedRing(scenario), isEssential: needsFresh },
    {
      applies: has('membership') && Object.keys(safeRingChanges).length > 0,
      settings: safeRingChanges,
      cost: 'writes also wait for new replicas during a ring change',
      isEssential: needsFresh,
    },
    {
      applies: isOfOrder && store.readRepair !== 'blocking' && store.atomic !== true,
      settings: { [`${STORE}.readRepair`]: 'blocking' },
      cost: 'reads wait for repairs',
      isEssential: true,
    },
    {
      applies: (store.clock ?? 'wall') === 'wall' && has('clock'),
      settings: { [`${STORE}.clock`]: 'hybrid' },
      cost: 'timestamps can run ahead of real time',
      isEssential: needsFresh,
    },
    {
      applies: check === 'noLostUpdates' && store.clock !== 'vector',
      settings: { [`${STORE}.clock`]: 'vector' },
      cost: 'clients must merge concurrent values',
      isEssential: true,
    },
    {
      applies: hasRetries && !stampsWrites(clients, store),
      settings: { 'workload.stamp': 'client' },
      cost: "versions depend on the clients' clocks",
      isEssential:
        isOfOrder || check === 'oneVersionPerRequest' || (needsFresh && has('delay', 'pause')),
    },
    {
      applies: clients?.cache !== undefined && clients.cache.policy !== 'validate',
      settings: { 'workload.cache.policy': 'validate' },
      cost: 'cached reads ask a quorum',
      isEssential: needsFresh && check !== 'cacheCoherent',
    },
    {
      applies: log?.fsync === 'never',
      settings: { 'cluster.storage.fsync': 'always' },
      cost: 'writes wait for the disk',
      isEssential: has('power-failure'),
    },
    {
      applies: assumes(check, 'antiEntropy') && store.antiEntropy === undefined,
      settings: { [`${STORE}.antiEntropy.kind`]: 'merkle' },
      cost: 'replicas compare their keys in the background',
      isEssential: true,
    },
    anomaly(`${STORE}.ties`, 'actor', store.ties === 'arrival'),
    anomaly(`${STORE}.forgetUnheard`, false, store.forgetUnheard),
    anomaly(`${STORE}.dedupe`, true, store.dedupe === false),
    anomaly(REBALANCE, true, store.rebalance === false),
    anomaly('cluster.storage.checksum', true, log?.checksum === false),
    anomaly('cluster.storage.renameBeforeTruncate', true, log?.renameBeforeTruncate === false),
    anomaly('cluster.ring.ties', 'address', ring.ties === 'arrival'),
    {
      // The first row raises `w` if the quorums do not intersect.
      applies: has('disk-loss') && writeQuorum === 1 && readQuorum === replicas && replicas > 1,
      settings: { [`${STORE}.w`]: majority },
      cost: 'writes need a majority of the replicas',
      isEssential: needsFresh,
    },
    {
      applies: has('disk-loss') && writeQuorum < replicas,
      settings: { [`${STORE}.w`]: replicas },
      cost: 'writes fail while any replica is down',
    },
    {
      applies: check === 'linearizable' && store.atomic !== true,
      settings: {
        [`${STORE}.atomic`]: true,
        ...(store.clock !== 'hybrid' && { [`${STORE}.clock`]: 'hybrid' }),
        ...safeRingChanges,
      },
      cost: 'writes need consensus',
    },
  ];
}

function availabilityRows(scenario: Scenario): Row[] {
  const { cluster, expect } = scenario;
  const { replicas, readQuorum, writeQuorum, operationTimeoutTicks, quorum } = cluster.store!;
  const clients = workloadClientsOf(scenario);
  const majority = majorityOf(replicas);
  // A search may well miss the rare stale read that weaker quorums would allow.
  const mayBeStale = !expect.some(({ check }) => OF_FRESHNESS.includes(check));
  const longer = (factor: number): Row => ({
    applies: 4 * factor * operationTimeoutTicks < scenario.durationTicks,
    settings: {
      [`${STORE}.timeout`]: timeOf(factor * operationTimeoutTicks, scenario),
      ...(clients !== undefined &&
        clients.timeoutTicks < 2 * factor * operationTimeoutTicks && {
          'workload.timeout': timeOf(2 * factor * operationTimeoutTicks, scenario),
        }),
    },
    cost: 'operations take longer to fail',
  });
  // A request waits at its coordinator and at its replicas, and their replies wait again.
  const queue = Math.floor(operationTimeoutTicks / (3 * (cluster.cpu?.perMessageTicks ?? NaN)));
  return [
    {
      applies: Math.max(readQuorum, writeQuorum) > majority,
      settings: quorums(scenario, majority, majority),
      cost:
        readQuorum < majority || writeQuorum < majority
          ? `${readQuorum < majority ? 'reads' : 'writes'} wait for a majority of the replicas`
          : 'fewer replicas confirm each operation',
    },
    {
      applies: cluster.cpu && clients && clients.retries > 0 && clients.retryBudget === undefined,
      settings: { 'workload.retryBudget': '10%' },
      cost: 'clients give up sooner',
    },
    // Like a budget, this removes a source of load. A shorter queue only sheds it, and can still fail rarely.
    fixedRing(scenario),
    {
      applies: queue >= 1 && queue < (cluster.cpu!.queue ?? Infinity),
      settings: { 'cluster.cpu.queue': queue },
      cost: 'a busy node drops messages',
    },
    {
      applies: clients !== undefined && clients.retries < 3,
      settings: { 'workload.retries': 3 },
      cost: 'retries add load',
    },
    longer(4),
    longer(16),
    {
      applies: mayBeStale && Math.max(readQuorum, writeQuorum) > 1,
      settings: quorums(scenario, 1, 1),
      cost: 'reads can be stale',
    },
    {
      applies: mayBeStale && quorum !== 'sloppy' && cluster.nodes > replicas,
      settings: { [`${STORE}.quorum`]: 'sloppy', [`${STORE}.hints.countTowardW`]: true },
      cost: 'reads can be stale',
    },
  ];
}

function fixedRing({ cluster }: Scenario): Row {
  return {
    applies: cluster.ring.policy === 'auto',
    settings: { 'cluster.ring.policy': 'operator' },
    cost: 'only an operator replaces a dead node',
  };
}

function majorityOf(replicas: number): number {
  return Math.floor(replicas / 2) + 1;
}

function quorums({ cluster }: Scenario, r: number, w: number): Settings {
  return {
    ...(r !== cluster.store!.readQuorum && { [`${STORE}.r`]: r }),
    ...(w !== cluster.store!.writeQuorum && { [`${STORE}.w`]: w }),
  };
}

/**
 * The parameters of each protocol that set its `pace`, and those that only delay a `suspicion` or a
 * `removal`.
 */
const SWIM = {
  pace: ['probeInterval', 'probeTimeout'],
  suspicion: ['probeInterval', 'probeTimeout'],
  removal: ['suspicionMult'],
};
const TIMEOUTS: Readonly<Record<string, typeof SWIM>> = {
  heartbeat: {
    pace: ['period', 'fail', 'remove'],
    suspicion: ['fail', 'remove'],
    removal: ['fail', 'remove'],
  },
  swim: SWIM,
  lifeguard: SWIM,
  phi: { pace: ['period', 'remove'], suspicion: ['threshold'], removal: ['threshold', 'remove'] },
};

function membershipRows(scenario: Scenario, mode: FaultMode, check: Check): Row[] {
  const { protocol } = scenario.cluster.membership;
  const { pace, suspicion, removal } = TIMEOUTS[protocol]!;
  const lifeguard: Row = {
    applies: protocol === 'swim',
    settings: { [`${MEMBERSHIP}.protocol`]: 'lifeguard' },
    cost: 'nodes send more messages',
  };
  // Generated faults grow with the timeouts, so a step in between tends to fail on rare seeds.
  const factors = mode === 'none' ? [4, 8, 16] : [4, 32];
  switch (check) {
    case 'noFalseRemovals':
      return [lifeguard, ...slower(scenario, removal, factors)];
    case 'falseSuspicions':
      return [lifeguard, ...slower(scenario, suspicion, factors)];
    case 'messageLoad':
      return slower(scenario, pace, [2, 4, 8]);
    case 'detectionTime':
    case 'disseminationTime':
    case 'failedRemoved':
      return [2, 4, 8, ...divisorsToMeetLimits(scenario)].map((divisor) => ({
        applies: true,
        settings: scaled(scenario, pace, 1 / divisor),
        cost: 'nodes send more messages, and remove slow members sooner',
      }));
    case 'viewsAgree':
    case 'newerIncarnations':
      return rejoiningRows(scenario);
    default:
      return [];
  }
}

/** Returns the larger divisors of the timeouts that the limits of `detectionTime` may call for. */
function divisorsToMeetLimits(scenario: Scenario): number[] {
  const limits = scenario.expect.flatMap((each) =>
    each.check === 'detectionTime' ? [each.firstTicks ?? Infinity, each.allTicks ?? Infinity] : [],
  );
  // Each step doubles the cost of a run, so the list ends one step after the first that should do.
  const needed = noticeTicksOf(scenario) / Math.min(...limits);
  return [16, 32, 64].filter((divisor) => divisor < 4 * needed);
}

function slower(scenario: Scenario, names: readonly string[], factors: readonly number[]): Row[] {
  // Generated faults end after 3/4 of the run. A timeout that outlasts the run would pass any test.
  const wholeRun = scenario.durationTicks / removalTicksOf(scenario);
  const most = Math.min(Math.ceil(0.75 * wholeRun), Math.ceil(wholeRun) - 1);
  return factors.map((factor) => ({
    applies: most > 1,
    settings: scaled(scenario, names, Math.min(factor, most)),
    cost: 'crashes take longer to detect',
  }));
}

/** Returns about the shortest silence after which a member is removed. */
function removalTicksOf(scenario: Scenario): number {
  const { membership } = scenario.cluster;
  const valueOf = (name: string) => Number(parameterOf(membership, name));
  if (parameterOf(membership, 'distribution') === 'exponential')
    return valueOf('threshold') * Math.LN10 * valueOf('periodTicks') + valueOf('removeTicks');
  if (membership.protocol === 'phi') return noticeTicksOf(scenario);
  if (membership.protocol === 'heartbeat') return valueOf('removeTicks');
  return valueOf('suspicionMult') * valueOf('probeIntervalTicks');
}

function scaled(scenario: Scenario, names: readonly string[], factor: number): Settings {
  const { membership } = scenario.cluster;
  const valueOf = (name: string) => {
    const ticks = parameterOf(membership, `${name}Ticks`);
    if (ticks !== undefined) return timeOf(Math.ceil(factor * Number(ticks)), scenario);
    return Math.ceil(factor * Number(parameterOf(membership, name)));
  };
  return Object.fromEntries(names.map((name) => [`${MEMBERSHIP}.${name}`, valueOf(name)]));
}

function rejoiningRows({ cluster: { membership }, faults }: Scenario): Row[] {
  const [introducer, second] = membership.introducers;
  const last = faults.findLast(
    (step) => hasEffect(step, 'down', 'up') && nodesIn(targetOf(step)).includes(introducer!),
  );
  const isLost = last !== undefined && takesDown(last) && !('restartAfter' in last);
  const introducers = [introducer!, introducer === 1 ? 2 : 1].map(nodeName);
  return [
    {
      applies: parameterOf(membership, 'incarnations') === 'forgotten',
      settings: { [`${MEMBERSHIP}.incarnations`]: 'kept' },
      cost: 'nodes must store their boot count',
    },
    {
      applies: parameterOf(membership, 'heal') === false,
      settings: { [`${MEMBERSHIP}.heal`]: true },
      cost: 'nodes keep contacting dead members',
    },
    {
      applies: isLost && second === undefined,
      settings: { [`${MEMBERSHIP}.introducers`]: introducers },
    },
  ];
}

function timeOf(ticks: number, { tickMicros }: Scenario): string {
  return formatDurationLiteral(ticks, tickMicros);
}
