/** Starts a run for a command. */

import type { Application, ApplicationOptions } from '../../application/application';
import { createApplication } from '../../application/create-application';
import type { Scenario } from '../../scenario/model/scenario';
import type { EventSink } from '../../host/base/events';
import { hasPlugins } from '../../scenario/model/under-test';

/**
 * Creates the simulation for a scenario and a seed.
 * @throws InputError if a plug-in's module can no longer be loaded
 */
export async function startRun(
  scenario: Scenario,
  seed: string,
  sinks: readonly EventSink[] = [],
  options: ApplicationOptions = {},
): Promise<Application> {
  if (!hasPlugins(scenario.cluster)) return createApplication(scenario, seed, sinks, options);
  const { reimportPlugins } = await import('../files/plugin-modules.js');
  return createApplication(await reimportPlugins(scenario), seed, sinks, options);
}
