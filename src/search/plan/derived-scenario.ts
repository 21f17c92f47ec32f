/** Derives the scenario of a plug-in from its definition, for a search that is given no other. */

import { InputError } from '../../common/input-error';
import type { AdaptedStore } from '../../plugins/running/attached-store';
import type { Plugins } from '../../scenario/builder/plugins';
import { timedScenario } from '../../scenario/fluent/timed-scenario';
import {
  eventualTimesOf,
  hasPluginDisk,
  noticeTicksOf,
  ownerOf,
  pluginBehind,
  pluginsIn,
  propertiesOf,
} from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { withCases } from './case-scenarios';
import { seedNumberOf } from './seed-number';

/** Seeds take turns at these sizes. An even one exposes a majority that is only a half. */
const SIZES = { ring: [5, 6, 4], group: [3, 5, 4] };
/** The sizes to try, in order, if the plug-in rejects all the usual ones. */
const OTHER_SIZES = Array.from({ length: 64 }, (_, i) => (i < 62 ? i + 3 : 64 - i));
const REPLICAS = 3;
const CLIENTS = 3;
const OPERATIONS = 240;
/** The relative frequency of each operation, if the store serves it. */
const WEIGHTS = { read: 10, put: 6, update: 1, delete: 3 };
const ATOMIC_WEIGHTS = { setIfAbsent: 1, compareAndSet: 2, increment: 1 };
/** The least time for which faults and clients run, in milliseconds. */
const WORK_MS_MIN = 8000;
const BUILT_IN = { fromMs: 5000, workMs: 20_000 };

/**
 * Returns the function that builds the scenario of a seed.
 * @throws InputError if the plug-ins accept no cluster, or have nothing to check
 */
export function deriveScenario(plugins: Plugins): (seed: string) => Scenario {
  const { store, protocol, protocols } = plugins;
  const custom = protocols.get(protocol ?? '');
  const maxNodes = custom?.maxNodes ?? Infinity;
  const errors: InputError[] = [];
  const tryToBuild = (nodes: number): Scenario[] => {
    try {
      return nodes > maxNodes ? [] : [scenarioOf(plugins, nodes)];
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      errors.push(error);
      return [];
    }
  };
  const isGroup = store?.isAtomic === true || (store ?? pluginBehind(custom))!.ownsNode;
  const scenarios = SIZES[isGroup ? 'group' : 'ring'].flatMap(tryToBuild);
  for (const nodes of OTHER_SIZES) if (scenarios.length === 0) scenarios.push(...tryToBuild(nodes));
  if (scenarios.length === 0) throw errors[0]!;
  requireChecks(scenarios[0]!);
  return (seed) => scenarios[(seedNumberOf(seed) + scenarios.length - 1) % scenarios.length]!;
}

function scenarioOf(plugins: Plugins, nodes: number): Scenario {
  const { store, protocol } = plugins;
  const cluster = {
    name: store?.name ?? protocol,
    nodes,
    ...(store && { replication: replicationOf(store, nodes) }),
    network: { latency: { distribution: 'uniform', min: '1ms', max: '10ms' } },
  };
  const idle = timedScenario(cluster, undefined, plugins);
  const hasViews = ownerOf(idle.cluster) === undefined;
  const noticeMs = noticeTicksOf(idle);
  // The built-in protocol forms a cluster at once, and most runs of a search speed it up.
  const [fromMs, workMs] =
    hasViews && protocol === undefined
      ? [BUILT_IN.fromMs, BUILT_IN.workMs]
      : [noticeMs, Math.max(WORK_MS_MIN, 2 * noticeMs)];
  // A run without faults must be long enough to decide what holds eventually.
  const quietMs = eventualTimesOf(idle).settleTicks + Math.ceil(workMs / 4);
  const options = {
    ...cluster,
    duration: `${fromMs + workMs + quietMs}ms`,
    // No race across a sync can happen if it takes no time.
    ...(hasPluginDisk(idle.cluster) && { disk: { fsync: '5ms' } }),
    ...(store && { workload: workloadOf(store, fromMs, workMs) }),
    expect: [
      ...(hasViews && protocol !== undefined ? ['viewsAgree', 'newerIncarnations'] : []),
      ...(store ? [store.isAtomic ? 'linearizable' : 'readsWereWritten'] : []),
    ],
  };
  return withCases(timedScenario(options, undefined, plugins));
}

/** Every node of an atomic store is a replica, because its quorums must not depend on the views. */
function replicationOf({ isAtomic }: AdaptedStore, nodes: number): object {
  const n = isAtomic ? nodes : Math.min(REPLICAS, nodes);
  const majority = Math.floor(n / 2) + 1;
  return { n, r: majority, w: majority, offerRetry: '1s' };
}

function workloadOf(
  { isAtomic, operations }: AdaptedStore,
  fromMs: number,
  workMs: number,
): object {
  const weights = Object.entries({ ...WEIGHTS, ...(isAtomic && ATOMIC_WEIGHTS) }).filter(
    ([name]) => operations?.includes(name) !== false,
  );
  const total = weights.reduce((sum, [, weight]) => sum + weight, 0);
  const percents = weights.map(([, weight]) => Math.floor((100 * weight) / total));
  percents[0]! += percents.reduce((left, percent) => left - percent, 100);
  return {
    clients: CLIENTS,
    from: `${fromMs}ms`,
    to: `${fromMs + workMs}ms`,
    ratePerClient: `${((1000 * OPERATIONS) / CLIENTS / workMs).toFixed(3)}/s`,
    keys: isAtomic ? 4 : 10,
    mix: Object.fromEntries(weights.map(([name], i) => [name, `${percents[i]!}%`])),
    // A store that stamps a retry anew lets it overwrite a later write.
    retries: 0,
  };
}

function requireChecks({ cluster }: Scenario): void {
  const [{ kind, name, path, ownsNode }] = pluginsIn(cluster) as [AdaptedStore];
  const properties = [
    ...propertiesOf(cluster, 'invariants'),
    ...propertiesOf(cluster, 'eventually'),
  ];
  if (kind === 'protocol' && ownsNode && properties.length === 0)
    throw new InputError(
      path ?? name,
      'has nothing to check; add `invariants` or `eventually` to its definition',
    );
}
