/** Varies the client workload by seed. */

import { ATOMIC_OPERATIONS } from '../../../hash-table/messages/store-messages';
import {
  type ClientsOptions,
  COMMAND_KINDS,
  expectedOperationCount,
} from '../../../scenario/sections/clients';
import type { Scenario } from '../../../scenario/model/scenario';
import { testsBuiltInNode } from '../../../scenario/model/under-test';
import type { RandomRoot } from '../../../simulation/random';
import { oneOf } from '../random-choice';
import { storeBehind } from '../../../plugins/running/attached-store';

/**
 * The fraction of reads in a write-heavy workload. Some reads remain so that read consistency can
 * be checked.
 */
const FEW_READS = 0.1;
/** The factors by which a run may reduce the request rate, if `OPERATIONS_MIN` operations remain. */
const SLOWDOWNS = [1, 2, 4, 8];
const OPERATIONS_MIN = 200;
/** The most increments and compare-and-set operations that a key of an open loop gets, on average. */
const UNPRUNED_PER_KEY = 8;
/** Approximate number of operations that the default client would send in a whole run. */
const DEFAULT_OPERATIONS = 200;

/**
 * Randomizes the workload's key count, operation mix and request rate. Few keys make operations
 * conflict, whereas many keys or a low rate make it less likely that a wrong value is overwritten before a check sees it.
 */
export function withGeneratedWorkload(scenario: Scenario, random: RandomRoot): Scenario {
  const { workload } = scenario;
  if ('course' in workload) return scenario;
  if (workload.clients === undefined)
    return { ...scenario, workload: { ...workload, ...defaultClients(scenario) } };
  const { keys, mix, intervalTicks } = workload.clients;
  const slowdowns = SLOWDOWNS.filter(
    (factor) =>
      factor === 1 || expectedOperationCount(workload.clients!) >= factor * OPERATIONS_MIN,
  );
  const draw = random.stream('search: clients');
  const count = oneOf(draw, [keys.count, draw.integer(1, 2), draw.integer(16, 48)]);
  const least = testsBuiltInNode(scenario)
    ? Math.min(keys.count, decidableKeys(workload.clients))
    : 1;
  const clients = {
    ...workload.clients,
    keys: { ...keys, count: Math.max(count, least) },
    mix:
      draw.below(2) === 0 || !allowsGeneratedOperations(scenario.cluster) ? mix : mostlyWrites(mix),
    intervalTicks: intervalTicks * oneOf(draw, slowdowns),
  };
  return { ...scenario, workload: { ...workload, clients: withTransactions(clients, random) } };
}

/**
 * Returns the number of keys that the linearizability checker needs. During an outage, an open loop
 * keeps sending operations that all get an unknown outcome. If they are increments or compare-and-set,
 * the checker cannot prune the orders in which they may have taken effect.
 */
function decidableKeys(clients: ClientsOptions): number {
  const { increment = 0, compareAndSet = 0 } = clients.mix;
  if (clients.loop !== 'open') return 1;
  return Math.ceil(
    (expectedOperationCount(clients) * (increment + compareAndSet)) / UNPRUNED_PER_KEY,
  );
}

/** Whether a search may send kinds of operation that the scenario's workload does not have. */
export function allowsGeneratedOperations(cluster: Scenario['cluster']): boolean {
  const store = storeBehind(cluster.customStore);
  return store?.ownsNode !== true && store?.operations === undefined;
}

/**
 * In one run of four, replaces half of a workload of Redis commands with transactions. A WATCH matters
 * only if a write follows it closely, so a small share in every run would test less.
 */
function withTransactions(clients: ClientsOptions, random: RandomRoot): ClientsOptions {
  const { change = 0, transaction = 0 } = clients.mix;
  if (change === 0 || transaction > 0 || random.stream('search: transactions').below(4) > 0)
    return clients;
  const mix = { ...clients.mix };
  for (const kind of Object.keys(mix) as (keyof typeof mix)[]) mix[kind] = (mix[kind] ?? 0) / 2;
  return { ...clients, mix: { ...mix, transaction: 0.5 } };
}

/** Makes the first client use the client library, unless some client already does. */
export function withLibraryClient(scenario: Scenario): Scenario {
  const { workload } = scenario;
  if ('course' in workload || (workload.clients!.libraryCount ?? 0) > 0) return scenario;
  const { count, grpcCount = 0 } = workload.clients!;
  const others = grpcCount === count && { grpcCount: count - 1 };
  return {
    ...scenario,
    workload: { ...workload, clients: { ...workload.clients!, libraryCount: 1, ...others } },
  };
}

/**
 * Returns clients for a store scenario that has none. Faults can easily make a few scripted
 * operations fail, which would leave the store checks nothing to examine.
 */
function defaultClients({ cluster, durationTicks }: Scenario): { clients?: ClientsOptions } {
  if (cluster.store === undefined || !allowsGeneratedOperations(cluster)) return {};
  const clients: ClientsOptions = {
    count: 1,
    loop: 'closed',
    intervalTicks: Math.ceil(durationTicks / DEFAULT_OPERATIONS),
    keys: { count: 4, distribution: 'uniform' },
    mix: { read: 0.5, update: 0, put: 0.35, delete: 0.15 },
    timeoutTicks: 2 * cluster.store.operationTimeoutTicks,
    retries: 0,
    backoffTicks: 1,
    firstTick: Math.floor(durationTicks / 4),
    lastTick: durationTicks - 1,
  };
  return { clients };
}

/** Replaces most reads with deletes and writes, if the workload has deletes and no atomic operations. */
function mostlyWrites(mix: ClientsOptions['mix']): ClientsOptions['mix'] {
  if ([...ATOMIC_OPERATIONS, ...COMMAND_KINDS].some((name) => (mix[name] ?? 0) > 0)) return mix;
  if (mix.delete === 0 || mix.read <= FEW_READS) return mix;
  return (mix.put ?? 0) > 0
    ? { read: FEW_READS, update: 0.1, put: 0.4, delete: 0.4 }
    : { ...mix, read: FEW_READS, update: 0.5, delete: 0.4 };
}
