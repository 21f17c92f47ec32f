/**
 * The settings and operations of an overlap run. With its defaults, a node rarely has two kinds of
 * background work at once. Here, each takes less than a wave, and keys are purged all the time.
 */

import { type Scenario, startingNodes } from '../../../scenario/model/scenario';
import { expectedOperationCount } from '../../../scenario/sections/clients';
import { numberIn, withNumbers } from '../../../scenario/values/field-ranges';
import type { OperationStep, Script } from '../../../scenario/sections/workload';
import type { RandomRoot } from '../../../simulation/random';
import type { Period } from '../fault-kind';
import { roundTripTicksOf } from './fault-targets';
import { logUniform, oneOf } from '../random-choice';

export const OVERLAP_WAVE_ROUND_TRIPS = { min: 32, max: 63 };
const KEYS = 160;
const CLIENT_OPERATIONS = 50;

/** @param limited the scenario with the limits that any run may lower */
export function withFastBackgroundWork(
  written: Scenario,
  limited: Scenario,
  random: RandomRoot,
): Scenario {
  const draw = random.stream('search: background work');
  // Fast failure detection and busy clients would take most of the simulation's time.
  const { membership } = (draw.below(4) === 0 ? limited : written).cluster;
  const workload = limited.workload as Required<Script>;
  const { clients } = workload;
  const slowdown = Math.max(1, Math.floor(expectedOperationCount(clients) / CLIENT_OPERATIONS));
  const scenario = {
    ...limited,
    cluster: { ...limited.cluster, membership },
    workload: {
      ...workload,
      clients: { ...clients, intervalTicks: slowdown * clients.intervalTicks },
    },
  };
  const trip = roundTripTicksOf(scenario);
  const ranges = [
    { field: ['cluster', 'store', 'offerRetryTicks'], low: 2 * trip, high: 4 * trip - 1 },
    { field: ['cluster', 'store', 'operationTimeoutTicks'], low: 4 * trip, high: 8 * trip - 1 },
    { field: ['cluster', 'store', 'graceTicks'], low: 4 * trip, high: 16 * trip - 1 },
    { field: ['cluster', 'storage', 'snapshotEvery'], low: 64, high: 255 },
    // Ring changes are costly to simulate with many tokens.
    { field: ['cluster', 'ring', 'tokens'], low: 2, high: 7 },
  ].filter(({ field, high }) => (numberIn(scenario, field) ?? 0) > high);
  return withNumbers(scenario, ranges, ({ low, high }) => logUniform(draw, low, high));
}

/** Adds keys that are written, are deleted or expire during the faults. No later write hides damage. */
export function withOverlapKeys(
  { cluster, workload: written }: Scenario,
  waves: readonly Period[],
  random: RandomRoot,
): Scenario['workload'] {
  const workload = written as Script;
  const draw = random.stream('search: short-lived keys');
  const operations: OperationStep[] = [...workload.operations];
  const taken = new Set(operations.flatMap(({ id, key }) => [id.split('.')[0], key]));
  const during = ({ at, ticks }: Period) => at + draw.below(ticks);
  for (let i = 1; i <= KEYS && waves.length > 1; i++) {
    const key = `s${i}`;
    if (taken.has(key)) continue;
    const at = during(waves[0]!);
    const later = during(oneOf(draw, waves.slice(1)));
    const coordinator = oneOf(draw, startingNodes(cluster));
    const put: OperationStep = { id: key, at, operation: 'put', key, value: key, coordinator };
    const fate = oneOf(draw, ['expires', 'expires', 'expires', 'deleted', 'stays'] as const);
    if (fate === 'expires') operations.push({ ...put, ttlTicks: later - at });
    else if (fate === 'stays') operations.push({ ...put, at: later });
    else
      operations.push(put, { ...put, id: `${key}.2`, at: later, operation: 'delete', value: '' });
  }
  return { ...workload, operations };
}
