import type { RunRecord } from '../history/run';
import type { EventSink } from '../host/base/events';
import type { Scenario } from '../scenario/model/scenario';
import { drive } from './drive';
import { simulated } from './sources/simulated';
import { wholeRun } from './sources/source';

/** Simulates a scenario without evaluating its checks. */
export function runToEnd(
  scenario: Scenario,
  seed: string,
  sinks: readonly EventSink[] = [],
): RunRecord {
  return drive(simulated({ scenario, seed })(wholeRun(sinks))).run;
}
