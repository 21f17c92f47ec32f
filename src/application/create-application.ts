/** Creates an `Application` that can run any scenario. */

import type { RunRecord } from '../history/run';
import type { EventSink } from '../host/base/events';
import type { Scenario } from '../scenario/model/scenario';
import { Application, type ApplicationOptions } from './application';
import { Extensions } from './extensions';

export function createApplication(
  scenario: Scenario,
  seed: string,
  sinks: readonly EventSink[] = [],
  options: ApplicationOptions = {},
): Application {
  return new Application(scenario, seed, sinks, options, Extensions);
}

export function runToEnd(
  scenario: Scenario,
  seed: string,
  sinks: readonly EventSink[] = [],
): RunRecord {
  const application = createApplication(scenario, seed, sinks);
  application.advance();
  return application.run();
}
