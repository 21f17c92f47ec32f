/** Fills the memory of a node. Every real node has a memory limit, but few scenarios set one. */

import type { FaultStep } from '../../../scenario/model/fault-plan';
import { padsValues } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import type { Script } from '../../../scenario/sections/workload';
import type { RandomRoot } from '../../../simulation/random';
import type { FaultKind } from '../fault-kind';
import { someOf } from '../random-choice';

const VALUES = 4;
const VALUE_BYTES = 262_144;
/**
 * Repair may exceed the limit by a tenth. This many small records fit into that margin, so the
 * replicas must converge even if the large values are never deleted.
 */
const KEYS_MAX = 100;

export const memoryPressure: FaultKind = {
  needs: ['load'],
  timing: 'once',
  appliesTo: ({ isProduction, mayLimitMemory, clients, valueBytesMax }) =>
    isProduction && mayLimitMemory && clients.length > 0 && VALUE_BYTES <= valueBytesMax,
  conflicts: ({ testsBuiltInNode }) => (testsBuiltInNode ? ['corrupt snapshot'] : []),
  steps: (draw, { id, at, isDue }, { clients, victim, keyOn, lastTick }) => {
    // A run with large values cannot have frequent snapshots, so such runs are kept rare.
    if (draw.below(2) === 0 && isDue !== true) return [];
    const burst = someOf(draw, clients, 3);
    const keys = Array.from({ length: VALUES }, (_, i) => keyOn(victim, `full${i + 1}-`));
    const operations = ['put', 'read', 'put', 'delete'] as const;
    return [{ id, at, burst, keys, operations, valueBytes: VALUE_BYTES, overTicks: lastTick - at }];
  },
};

export function fillsMemory(step: FaultStep): boolean {
  return 'burst' in step && step.keys?.[0]?.startsWith('full1-') === true;
}

/**
 * A run is too short for the retention period, so only a lack of memory could start a purge. Most
 * runs with a memory limit test that, and all others purge at the end of the grace period.
 */
export function withoutRetention(scenario: Scenario, random: RandomRoot): Scenario {
  const { cluster } = scenario;
  if (cluster.store?.retentionTicks === undefined) return scenario;
  const { retentionTicks: _, ...store } = cluster.store;
  const isKept =
    store.atomic === true &&
    store.maxMemoryBytes !== undefined &&
    random.stream('search: retention').below(4) > 0;
  return isKept ? scenario : { ...scenario, cluster: { ...cluster, store } };
}

/** Sets the limit that `memoryPressure` reaches, unless the scenario has more data. */
export function withMemoryLimit(scenario: Scenario, generated: readonly FaultStep[]): Scenario {
  const { cluster, faults } = scenario;
  const { clients, operations } = scenario.workload as Script;
  const keys = new Set(generated.flatMap((step) => ('burst' in step ? (step.keys ?? []) : [])));
  const hasOwnValues =
    operations.length > 0 || padsValues(scenario) || faults.some((step) => 'burst' in step);
  if (hasOwnValues || keys.size + clients!.keys.count > KEYS_MAX) return scenario;
  const store = { ...cluster.store!, maxMemoryBytes: VALUES * VALUE_BYTES };
  return { ...scenario, cluster: { ...cluster, store } };
}
