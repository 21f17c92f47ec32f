/**
 * States when keys apply. The JSON Schema, the reference pages and the warnings about ignored keys
 * all come from these tables, and `every-key.slow.ts` compares them with runs.
 *
 * A key that only waits for a fault or an operation applies, because a search or a test may add one.
 */

import { hasWal } from '../../hash-table/storage/storage-options';
import type { PhiOptions } from '../../membership/phi/phi';
import { customProtocolOf } from '../../membership/protocols';
import type { SwimOptions } from '../../membership/swim/swim-options';
import { usesTcp } from '../model/cluster-plugins';
import { hasAsyncPlugin, hasUserCode } from '../model/under-test';
import { workloadClientsOf } from '../model/machines';
import type { Scenario } from '../model/scenario';
import { type ClientsOptions, writesIntegers } from '../sections/clients';
import type { Problem } from './core/tree';

/** The settings that a scenario shares with the config file of a real node. */
type Settings = Pick<Scenario['cluster'], 'membership' | 'store' | 'ring'>;

/** Whether the user has set a key, such as `disk.fsync`. The values of a preset do not count. */
export type IsSet = (key: string) => boolean;

interface Condition<Subject> {
  readonly keys: readonly string[];
  /** Completes the sentence "This key applies only …". */
  readonly when: string;
  /** Called only if one of the keys is set, so its section exists. */
  readonly holds: (subject: Subject) => boolean;
}

/** A custom protocol may give a parameter of the same name another meaning. */
function builtInProtocol(holds: (options: PhiOptions & SwimOptions) => boolean) {
  return ({ membership }: Settings) =>
    customProtocolOf(membership) !== undefined ||
    holds(membership as unknown as PhiOptions & SwimOptions);
}

function clients(holds: (options: ClientsOptions) => boolean) {
  return (scenario: Scenario) => holds(workloadClientsOf(scenario)!);
}

const SETTING_CONDITIONS: readonly Condition<Settings>[] = [
  {
    keys: ['cluster.membership.preset'],
    when: 'to `lifeguard`',
    holds: ({ membership }) => membership.protocol !== 'swim',
  },
  {
    keys: ['cluster.membership.pause', 'cluster.membership.minDeviation'],
    when: 'with `distribution: normal`',
    holds: builtInProtocol(({ distribution }) => distribution === 'normal'),
  },
  {
    keys: ['cluster.membership.gossipNodes', 'cluster.membership.gossipToTheDead'],
    when: 'if `gossipInterval` is above 0',
    holds: builtInProtocol(({ gossipIntervalTicks }) => gossipIntervalTicks > 0),
  },
  {
    keys: ['cluster.membership.nacks'],
    when: 'if `indirectChecks` is above 0',
    holds: builtInProtocol(({ indirectChecks }) => indirectChecks > 0),
  },
  {
    keys: ['cluster.membership.healLimit'],
    when: 'with `heal: true`',
    holds: builtInProtocol(({ heal }) => heal),
  },
  {
    keys: ['cluster.replication.forgetUnheard'],
    when: 'with `tombstoneGrace`',
    holds: ({ store }) => store!.graceTicks !== undefined,
  },
  {
    keys: ['cluster.replication.antiEntropy.kind', 'cluster.replication.readRepair'],
    when: 'if a key can have more than one replica',
    holds: ({ store, ring }) => store!.replicas > 1 || ring.pending !== 'none',
  },
  {
    keys: ['cluster.ring.streamFrom'],
    when: 'with `pending: slot` or `inflate`',
    holds: ({ ring }) => ring.pending !== 'none',
  },
];

const SCENARIO_CONDITIONS: readonly Condition<Scenario>[] = [
  {
    keys: ['cluster.membership.introducers'],
    when: 'without the production preset, whose nodes join through all initial nodes',
    holds: (scenario) => scenario.cluster.preset === undefined || selects(scenario, 'introducers'),
  },
  {
    keys: ['cluster.replication.readFrom'],
    when: 'to reads whose quorum is below `n`',
    holds: (scenario) =>
      scenario.cluster.store!.readQuorum < scenario.cluster.store!.replicas ||
      someOperationSets(scenario, 'quorum'),
  },
  {
    keys: ['network.selfMessages'],
    when: 'if nodes coordinate operations, or with `apps` or a plug-in',
    holds: (scenario) =>
      (scenario.cluster.store !== undefined &&
        (scenario.cluster.coordinator ?? 'node') === 'node') ||
      someOperationSets(scenario, 'coordinator') ||
      hasUserCode(scenario),
  },
  {
    keys: ['network.refuseConnections'],
    when: 'with the production preset, or to `clients` that do not coordinate their own operations',
    holds: (scenario) =>
      scenario.cluster.preset !== undefined ||
      (workloadClientsOf(scenario) !== undefined && scenario.cluster.coordinator !== 'client'),
  },
  {
    keys: ['workload.failover'],
    when: 'with `coordinator: node`',
    holds: ({ cluster }) => (cluster.coordinator ?? 'node') === 'node',
  },
  {
    keys: ['cluster.starts'],
    when: 'with `start: joining`',
    holds: ({ cluster }) => cluster.start === 'joining',
  },
  {
    keys: ['cluster.ring'],
    when: 'with `replication`, or to faults that select nodes by their place on the ring',
    holds: (scenario) =>
      scenario.cluster.store !== undefined || selects(scenario, 'of', 'noReplicaOf', 'slots'),
  },
  {
    keys: ['cluster.redis.scripting', 'cluster.redis.multiKeyTransactions'],
    when: 'to Redis clients, which in a scenario are `apps`',
    holds: ({ apps, cluster }) => apps !== undefined && cluster.preset !== undefined,
  },
  {
    keys: ['network.zoneLatency'],
    when: 'with two or more `zones`',
    holds: ({ cluster }) => Object.keys(cluster.zones!).length > 1,
  },
  {
    keys: ['network.limitRequests', 'network.localhost', 'disk.fileSystem', 'disk.reorder'],
    when: 'to `apps` and async plug-ins',
    holds: ({ apps, cluster }) => apps !== undefined || hasAsyncPlugin(cluster),
  },
  {
    keys: ['network.splitReads'],
    when: 'to plug-ins that use TCP',
    holds: ({ cluster }) => usesTcp(cluster),
  },
  {
    keys: ['disk.latency', 'cluster.cpu.membershipFirst'],
    when: 'with `replication`, `apps` or a plug-in',
    holds: (scenario) => scenario.cluster.store !== undefined || hasUserCode(scenario),
  },
  {
    keys: ['disk.fsync', 'disk.copyOnWrite'],
    when: 'with `cluster.storage` of kind `log` or `lsm`, `apps` or a plug-in',
    holds: (scenario) => hasWal(scenario.cluster.storage) || hasUserCode(scenario),
  },
  {
    keys: ['disk.maxRecords'],
    when: 'to the built-in store with `memory` storage',
    holds: ({ cluster: { store, customStore, storage } }) =>
      store !== undefined && customStore === undefined && !hasWal(storage),
  },
  {
    keys: ['workload.timeout', 'workload.retries', 'workload.retryBudget', 'workload.backoff'],
    when: 'to clients other than the `libraryClients`',
    holds: clients(({ count, libraryCount = 0 }) => count > libraryCount),
  },
  {
    keys: ['workload.retryBudget', 'workload.backoff'],
    when: 'if `retries` is above 0',
    holds: clients(({ retries }) => retries > 0),
  },
  {
    keys: ['workload.ttl'],
    when: 'if the clients write, and not to preloaded values',
    holds: clients(({ keys, mix }) => keys.preload !== true || mix.read < 1),
  },
  {
    keys: ['workload.valueSize'],
    when: 'if `mix` has no `increment`, which needs values that are integers',
    holds: clients((options) => !writesIntegers(options)),
  },
  {
    keys: ['workload.stamp'],
    when: 'to clients other than the `libraryClients` and `grpcClients`',
    holds: clients(
      ({ count, libraryCount = 0, grpcCount = 0 }) => count > libraryCount + grpcCount,
    ),
  },
  {
    keys: ['workload.cache.maxEntries', 'workload.cache.prefetch', 'workload.cache.prefetchDepth'],
    when: 'if `policy` is not `none`',
    holds: clients(({ cache }) => cache!.policy !== 'none'),
  },
  {
    keys: ['workload.cache.ttl'],
    when: 'if `policy` is neither `none` nor `validate`',
    holds: clients(({ cache }) => cache!.policy !== 'none' && cache!.policy !== 'validate'),
  },
  {
    keys: ['workload.cache.prefetchDepth'],
    when: 'with `prefetch`',
    holds: clients(({ cache }) => cache!.prefetch !== 'none'),
  },
];

export const CONDITIONS = [...SETTING_CONDITIONS, ...SCENARIO_CONDITIONS];

/** Adds to the description of a key when it applies. */
export function withConditions(description: string, key: string): string {
  const all = CONDITIONS.filter(({ keys }) => keys.includes(key)).map(({ when }) => when);
  return all.length === 0 ? description : `${description} Applies only ${all.join(', and only ')}.`;
}

export function findIgnoredKeys(scenario: Scenario, isSet: IsSet): Problem[] {
  return [
    ...findIgnoredSettings(scenario.cluster, isSet),
    ...unmet(SCENARIO_CONDITIONS, scenario, isSet),
  ];
}

export function findIgnoredSettings(settings: Settings, isSet: IsSet): Problem[] {
  return unmet(SETTING_CONDITIONS, settings, isSet);
}

function unmet<S>(conditions: readonly Condition<S>[], subject: S, isSet: IsSet): Problem[] {
  return conditions.flatMap(({ keys, when, holds }) => {
    const text = `is ignored, because it applies only ${when}`;
    const ignored = keys.filter((key) => isSet(key) && !holds(subject));
    return ignored.map((key) => ({ path: key.split('.'), isOfKey: true, isIgnored: true, text }));
  });
}

function someOperationSets({ workload }: Scenario, field: 'quorum' | 'coordinator'): boolean {
  return 'operations' in workload && workload.operations.some((each) => each[field] !== undefined);
}

/** Whether the target of some fault has one of these fields. */
function selects({ faults }: Scenario, ...fields: string[]): boolean {
  const has = (value: unknown): boolean =>
    typeof value === 'object' &&
    value !== null &&
    (fields.some((field) => field in value) || Object.values(value).some(has));
  return has(faults);
}
