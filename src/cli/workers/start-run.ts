/** Starts a run. Plug-in modules are reloaded first, so that no state leaks between runs. */

import { Application, type ApplicationOptions } from '../../experiment/application';
import type { Scenario } from '../../scenario/model/scenario';
import type { EventSink } from '../../node/base/events';
import { attachPlugins, pluginPathsOf, pluginSourcesOf } from '../../scenario/builder/plugins';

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
  if (pluginSourcesOf(scenario).length === 0)
    return new Application(scenario, seed, sinks, options);
  const { reloadPlugins } = await import('../files/plugin-modules.js');
  const plugins = await reloadPlugins(pluginPathsOf(scenario));
  return new Application(attachPlugins(scenario, plugins), seed, sinks, options);
}
