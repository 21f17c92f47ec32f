/** Creates an `Application` that can run any scenario. */

import type { RunRecord } from '../history/run';
import type { EventSink } from '../host/base/events';
import { PluginTcp } from './plugin-tcp';
import { CustomStoreNode } from '../plugins/running/custom-store-node';
import type { Scenario } from '../scenario/model/scenario';
import { isUntimed } from '../scenario/parts/schedule';
import { Apps } from './apps/apps';
import { tcpMessages } from './production/tcp';
import { Application, type ApplicationOptions, type Extensions } from './application';
import { Deployment } from './production/deployment';
import { TimedRunner } from './schedule/timed-runner';
import { UntimedRunner } from './schedule/untimed-runner';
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
  PluginTcp,
  runSchedule: (target, schedule) =>
    new (isUntimed(schedule) ? UntimedRunner : TimedRunner)(target, schedule),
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
