/** Library entry points for running scenarios. */

import type { Scenario } from '../../scenario/model/scenario';
import type { Run } from '../../application/run';
import { Failures } from './failures';
import { Simulation, type SimulationOptions } from './simulation';
import { noteSeedOfRun } from './test-seed';

/**
 * Creates a simulation at tick 0 that you can advance step by step.
 *
 * ```ts
 * const sim = simulation(cluster({ duration: '5min', nodes: 5, replication: {} })).settle();
 * sim.result(sim.node('n3').put('k', 'v'));
 * sim.crash('n4');
 * sim.runUntil(() => sim.node('n1').view().n4.state === 'removed');
 * ```
 *
 * @param scenario from `loadScenario`, `readConf` or `cluster`
 * @throws InputError if the scenario or an option is invalid
 */
export function simulation(scenario: Scenario, options: SimulationOptions = {}): Simulation {
  const sim = new Simulation(scenario, options);
  Failures.of(sim)!.onUse = noteSeedOfRun(sim, scenario, options);
  return sim;
}

/** Runs a scenario from its first tick to its last, and leaves its failures to the caller. */
export function runAsWritten(scenario: Scenario, options: SimulationOptions = {}): Run {
  return new Simulation(scenario, options).finishSilently();
}
