/** Creates an `Application` that can run any scenario. */

import type { RunRecord } from '../history/run';
import type { EventSink } from '../node/base/events';
import { CustomStoreNode } from '../node/plugin/custom-store-node';
import type { Scenario } from '../scenario/model/scenario';
import { Apps } from './apps/apps';
import { tcpMessages } from './apps/tcp';
import { Application, type ApplicationOptions, type Extensions } from './application';
import { Deployment } from './production/deployment';
import { ScheduleRunner } from './schedule/schedule-runner';
import { clientReactor } from './workload/client-reactors';
import { ClientRunner } from './workload/client-runner';
import { PluginMonitors } from './plugin-monitors';

const EXTENSIONS: Extensions = {
  Deployment,
  Apps,
  tcpMessages,
  CustomStoreNode,
  PluginMonitors,
  ClientRunner,
  ScheduleRunner,
  clientReactor,
};

export function createApplication(
  scenario: Scenario,
  seed: string,
  sinks: readonly EventSink[] = [],
  options: ApplicationOptions = {},
): Application {
  return new Application(scenario, seed, sinks, options, EXTENSIONS);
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
