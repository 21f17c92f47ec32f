/** Library entry points for running scenarios. */

import type { Scenario } from '../../scenario/model/scenario';
import type { Run } from '../../application/run';
import { Simulation, type SimulationOptions } from './simulation';

/**
 * Creates a simulation at tick 0 that you can advance step by step.
 *
 * ```ts
 * const sim = simulation(cluster({ nodes: 10, store: true }), { seed: '7' });
 * sim.runUntil(150);
 * sim.node('n3').create('k', 'v');
 * sim.crash('n4');
 * const run = sim.finish();
 * ```
 *
 * @param scenario from `loadScenario`, `readConf` or `cluster`
 * @throws InputError if the seed is neither a string nor an integer
 */
export function simulation(scenario: Scenario, options: SimulationOptions = {}): Simulation {
  return new Simulation(scenario, options);
}

/** Runs a scenario from its first tick to its last. */
export function runAsWritten(scenario: Scenario, options: SimulationOptions = {}): Run {
  return simulation(scenario, options).finishSilently();
}
