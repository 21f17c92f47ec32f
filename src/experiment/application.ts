/** Builds and drives one run of any scenario. */

import type { RunRecord } from '../history/run';
import type { EventSink } from '../node/base/events';
import { CustomStoreNode } from '../node/custom-store/custom-store-node';
import { InvariantMonitor } from '../node/custom-store/invariant-monitor';
import type { Scenario } from '../scenario/model/scenario';
import { Apps } from './apps/apps';
import { tcpMessages } from './apps/tcp';
import { BaseApplication, type Extensions } from './base-application';
import { Deployment } from './production/deployment';
import { clientReactor } from './workload/client-reactors';
import { ClientRunner } from './workload/client-runner';

export type { ApplicationOptions } from './base-application';

export class Application extends BaseApplication {
  protected override get extensions(): Extensions {
    return {
      Deployment,
      Apps,
      tcpMessages,
      CustomStoreNode,
      InvariantMonitor,
      ClientRunner,
      clientReactor,
    };
  }
}

export function runScenario(
  scenario: Scenario,
  seed: string,
  sinks: readonly EventSink[] = [],
): RunRecord {
  const application = new Application(scenario, seed, sinks);
  application.advance();
  return application.run();
}
