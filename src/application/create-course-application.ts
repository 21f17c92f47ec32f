/** Creates an `Application` without importing the code of plug-ins, clients, servers or apps. */

import type { EventSink } from '../host/base/events';
import type { Scenario } from '../scenario/model/scenario';
import { Kernel } from '../simulation/kernel';
import { Application } from './application';
import { FaultInjector } from './faults/injector';
import {
  discardViewsOfDownNodes,
  plainCluster,
  resolveTimeline,
  runScript,
  startNodes,
} from './plain-cluster';

/** Takes the steps of `createApplication` that a `.conf` file needs, in the same order. */
export function createCourseApplication(
  scenario: Scenario,
  seed: string,
  sinks: readonly EventSink[],
): Application {
  const { kernelOptions, views, topology } = plainCluster(scenario, seed);
  const { messages } = kernelOptions.reactor;
  const kernel = new Kernel(kernelOptions);
  if (views) discardViewsOfDownNodes(kernel, views);
  for (const sink of sinks) kernel.subscribe(sink);
  startNodes(kernel, scenario);
  const timeline = resolveTimeline(kernel, scenario);
  const faults = new FaultInjector(kernel, topology, timeline.faults);
  const script = runScript(kernel, scenario, timeline);
  return new Application(scenario, seed, { kernel, messages, timeline, faults, script });
}
