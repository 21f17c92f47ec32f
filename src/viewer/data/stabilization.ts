/** Finds when keys were under-replicated and reads were stale, as the run's measures count them. */

import { StaleReadCollector } from '../../analysis/measures/stale-reads';
import { UnderReplication } from '../../analysis/measures/under-replication';
import type { History } from '../../history/history';
import { showsRecords } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';

export interface Stabilization {
  /** From `times[i]` on, `values[i]` keys were under-replicated. */
  readonly times: number[];
  readonly values: number[];
  /** When each stale read ended. */
  readonly staleReads: number[];
}

/** @param now the first tick that was not run */
export function stabilizationOf(history: History, scenario: Scenario, now: number): Stabilization {
  const found: Stabilization = { times: [], values: [], staleReads: [] };
  if (scenario.cluster.store === undefined) return found;
  const reads = StaleReadCollector.of(scenario, (time) => found.staleReads.push(time));
  if (reads !== undefined) history.replayInto(reads);
  if (!showsRecords(scenario.cluster)) return found;
  const onChange = (time: number, keys: number) => {
    found.times.push(time);
    found.values.push(keys);
  };
  const end = history.leftOut === 0 ? now : history.at(history.length - 1)!.time;
  const replication = history.replayInto(new UnderReplication(scenario, onChange));
  if (!replication.isExact) return { ...found, times: [], values: [] };
  replication.finish(end);
  onChange(end, 0);
  return found;
}
