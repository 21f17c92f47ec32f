/** Lowers the node's internal sizes and limits at random, so that a few keys fill a page or a batch. */

import { WINDOW_KEYS } from '../../../hash-table/repair/purge-participant';
import { KNOBS } from '../../../node/cluster/knobs';
import { workloadClientsOf } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { hasBuiltInInvariants } from '../../../scenario/model/under-test';
import { valueSizeOf } from '../../../scenario/sections/clients';
import type { RandomRoot } from '../../../simulation/random';
import { logUniform, oneOf } from '../random-choice';

/**
 * The chance that each knob is lowered, in eighths. Some runs keep the values of real nodes, and some
 * lower few, because one small limit can keep the work from reaching another.
 */
const EIGHTHS = [0, 2, 4, 4, 7];
/** A value that is not the extreme one is at most this many times higher, or no run would reach it. */
const SPREAD = 16;
/** The extreme values let a cluster converge in time with this many keys, and values of this size. */
const USUAL = { keys: 48, valueBytes: 16 };
/** With one change per commit, a slower disk falls behind the load for longer than a run lasts. */
const FSYNC_TICKS_MAX = 8;

/** @param mayFail whether requests may fail although the cluster is healthy */
export function withSmallKnobs(scenario: Scenario, random: RandomRoot, mayFail: boolean): Scenario {
  const { cluster } = scenario;
  if (!hasBuiltInInvariants(cluster)) return scenario;
  const eighths = oneOf(random.stream('search: knobs'), EIGHTHS);
  const { keys, valueBytes } = dataOf(scenario);
  const lowered: [string, number][] = [];
  for (const { name, normal, extreme, harm } of KNOBS.values()) {
    if (harm !== undefined && !mayFail) continue;
    if (harm === 'limitsCommits' && (scenario.disk.fsyncTicks ?? 0) > FSYNC_TICKS_MAX) continue;
    const draw = random.stream(`search: knob ${name}`);
    if (draw.below(8) >= eighths) continue;
    // More data needs proportionally larger batches, to be repaired in as many of them.
    const scale =
      (keys / USUAL.keys) * (name.endsWith('Bytes') ? valueBytes / USUAL.valueBytes : 1);
    const low = harm !== undefined ? extreme : Math.ceil(extreme * scale);
    const above = Math.max(1, low);
    if (above >= normal) continue;
    const high = Math.min(SPREAD * above, normal - 1);
    lowered.push([name, draw.below(2) === 0 ? low : logUniform(draw, above, high)]);
  }
  if (lowered.length === 0) return scenario;
  // The order of `KNOBS` depends on the bundle.
  const knobs = Object.fromEntries(lowered.sort(([a], [b]) => (a < b ? -1 : 1)));
  const result = { ...scenario, cluster: { ...cluster, knobs: { ...knobs, ...cluster.knobs } } };
  return { ...result, durationTicks: scenario.durationTicks + purgeBacklogTicks(result, keys) };
}

/** Returns the further time that `goesQuiet` needs if a table purges only some of the keys at once. */
function purgeBacklogTicks({ cluster, expect }: Scenario, keys: number): number {
  if (cluster.storage?.kind !== 'lsm' || !expect.some(({ check }) => check === 'goesQuiet'))
    return 0;
  const { offerRetryTicks, operationTimeoutTicks } = cluster.store!;
  const turns = Math.floor(keys / WINDOW_KEYS.on(cluster));
  return turns * (operationTimeoutTicks + 2 * offerRetryTicks);
}

/** Whether the scenario lowers a knob that can make a healthy cluster fail requests. */
export function hasFailingKnob({ cluster }: Scenario): boolean {
  return Object.keys(cluster.knobs ?? {}).some((name) => KNOBS.get(name)!.harm !== undefined);
}

/** Returns about how many keys a run has, and its largest value, but at least the usual ones. */
function dataOf(scenario: Scenario): typeof USUAL {
  const { workload, faults } = scenario;
  const clients = workloadClientsOf(scenario);
  const bursts = faults.filter((step) => 'burst' in step);
  const scripted = 'operations' in workload ? workload.operations : [];
  const named = new Set([
    ...scripted.map(({ key }) => key),
    ...bursts.flatMap(({ keys = [] }) => keys),
  ]);
  return {
    keys: Math.max(USUAL.keys, named.size, clients?.keys.count ?? 0),
    valueBytes: Math.max(
      USUAL.valueBytes,
      valueSizeOf(clients)?.maxBytes ?? 0,
      ...bursts.map(({ valueBytes = 0 }) => valueBytes),
    ),
  };
}
