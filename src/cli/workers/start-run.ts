/**
 * Starts a run. A custom protocol's module is reloaded first, so that no state leaks between runs.
 */

import { Application, type ApplicationOptions } from '../../experiment/application';
import { customProtocolOf, withProtocol } from '../../node/membership/protocols';
import type { Scenario } from '../../scenario/model/scenario';
import type { EventSink } from '../../node/events';
import { loadProtocols } from '../flags/protocol-module';

/**
 * Creates the simulation for a scenario and a seed.
 * @throws InputError if the custom protocol's module can no longer be loaded
 */
export async function startRun(
  scenario: Scenario,
  seed: string,
  sinks: readonly EventSink[] = [],
  options: ApplicationOptions = {},
): Promise<Application> {
  const { cluster } = scenario;
  const users = customProtocolOf(cluster.membership);
  if (users === undefined) return new Application(scenario, seed, sinks, options);
  const membership = withProtocol(cluster.membership, await loadProtocols(users.origin));
  const own = { ...scenario, cluster: { ...cluster, membership } };
  return new Application(own, seed, sinks, options);
}
