/** Creates an `Application` that can run any scenario. */

import { settleTicksOf } from '../analysis/measures/settle-time';
import type { Catalog } from '../host/base/message';
import { lanOf } from '../plugins/running/plugin-machines';
import type { PluginSink } from '../plugins/running/property-monitor';
import { describePlugins, withFreshModules } from '../scenario/builder/plugins';
import { isTransparent, serves } from '../scenario/model/cluster-plugins';
import type { FaultStep } from '../scenario/model/fault-plan';
import { hostNamesOf, workloadClientsOf } from '../scenario/model/machines';
import type { Scenario } from '../scenario/model/scenario';
import { type ClientsOptions, clientsOf } from '../scenario/sections/clients';
import { isUntimed } from '../scenario/sections/schedule';
import { zonesWithClients } from '../scenario/sections/zones';
import { Kernel } from '../simulation/kernel';
import { Application, type ApplicationOptions, type RunParts } from './application';
import { Apps } from './apps/apps';
import { ConnectionResets } from './connection-resets';
import { FaultInjector } from './faults/injector';
import { Interrupts } from './faults/interrupts';
import { builtInIntroducersOf, readinessProblem, stopProblem } from './faults/readiness';
import { kernelOptionsOf } from './kernel-options';
import { LastHandled } from './last-handled';
import {
  discardViewsOfDownNodes,
  plainCluster,
  resolveTimeline,
  runScript,
  startNodes,
} from './plain-cluster';
import { PluginMonitors } from './plugin-monitors';
import { Deployment } from './simulated-server/deployment';
import type { ScheduleRunner, ScheduleTarget } from './schedule/schedule-target';
import { TimedRunner } from './schedule/timed-runner';
import { UntimedRunner } from './schedule/untimed-runner';
import { type LanContext, SimulatedLan } from './simulated-lan';
import { StoreObserver } from './store-observer';
import { ClientRunner } from './workload/client-runner';
import { isPreloaded, networkOf } from '../scenario/model/realistic';
import { Preloader } from './workload/preloader';

/**
 * Each part subscribes to the kernel and schedules its first events when it is created, so the order
 * of these steps decides the order of events within a tick. `createCourseApplication` has the same order.
 */
export function createApplication(
  scenario: Scenario,
  seed: string,
  sinks: readonly PluginSink[] = [],
  options: ApplicationOptions = {},
): Application {
  const fresh = withFreshModules(scenario);
  const plain = plainCluster(fresh, seed, options);
  const kernelOptions = kernelOptionsOf(fresh, plain, (): RunParts => parts);
  const { messages } = kernelOptions.reactor;
  const kernel = new Kernel(kernelOptions);
  separateZones(kernel, scenario);

  const deployment = scenario.cluster.preset && new Deployment(kernel, scenario);
  const resets = resetConnections(kernel, scenario, deployment);
  const userCode = trackPlugins(kernel, scenario, messages);
  const monitors =
    userCode && new PluginMonitors(kernel, fresh.cluster, userCode.handled, scenario.tickMicros);
  const observer = isTransparent(scenario.cluster)
    ? new StoreObserver(
        kernel,
        monitors!,
        scenario.cluster.store!.operationTimeoutTicks,
        settleTicksOf(scenario),
      )
    : undefined;
  if (plain.views) discardViewsOfDownNodes(kernel, plain.views);
  for (const sink of sinks) {
    kernel.subscribe(sink);
    monitors?.showTo(sink);
  }

  startNodes(kernel, scenario);
  const interrupts = new Interrupts(kernel, scenario, monitors?.judge.bind(monitors));
  const apps = scenario.apps && new Apps(kernel, deployment, scenario, interrupts);

  const timeline = resolveTimeline(kernel, scenario);
  const actions = monitors?.of('protocol')?.actions;
  const targets = {
    ...plain.topology,
    deployment,
    apps,
    interrupts,
    actions,
    assumptions: monitors,
    observer,
    restarted: {
      zones: scenario.cluster.zones,
      nameOf: hostNamesOf(scenario),
      canStop: deployment !== undefined,
      introducers: builtInIntroducersOf(scenario),
      problemOf: readinessProblem.bind(undefined, scenario, { kernel, deployment, apps }),
      stopProblemOf: stopProblem.bind(undefined, deployment),
    },
  };
  const faults = new FaultInjector(kernel, targets, timeline.faults);
  const addFault = (step: FaultStep) => {
    faults.add(step, 'faults');
  };
  if (apps) apps.injected.schedule = addFault;
  const script = runScript(kernel, scenario, timeline);
  faults.traffic.clients = startClients(kernel, scenario, deployment, timeline.clients);

  const schedule = runSchedule({
    kernel,
    scenario,
    addFault,
    addOperation: script.add.bind(script),
    reportFault: (fault) => monitors?.faults.push({ ...fault, at: kernel.now }),
  });
  if (monitors) {
    monitors.schedule = schedule;
    const send = schedule?.send ?? kernel.send.bind(kernel);
    connectPlugins(monitors, { kernel, scenario, interrupts, send });
  }

  const parts = {
    kernel,
    messages,
    timeline,
    faults,
    script,
    deployment,
    resets,
    userCode,
    monitors,
    observer,
    apps,
    schedule,
  };
  const application = new Application(scenario, seed, parts);
  for (const { tracer } of sinks)
    if (tracer) for (const lan of application.lans) lan.tracer = tracer;
  return application;
}

/** Gives the links between zones their latency. Later rules, such as those of faults, override it. */
function separateZones(kernel: Kernel, scenario: Scenario): void {
  const { cluster, network } = scenario;
  if (network.zoneDelay === undefined) return;
  const clients = workloadClientsOf(scenario);
  const zones = zonesWithClients(cluster.zones, cluster.coordinator, clients);
  const { zoneDelay } = network;
  if ('distribution' in zoneDelay)
    for (const [zone, from] of Object.entries(zones)) {
      const to = Object.values(zones).flatMap((other) => (other === from ? [] : other));
      kernel.net.addRule(`zone ${zone}`, { from, to, delay: zoneDelay });
    }
  else
    for (const { from, to, delay } of zoneDelay)
      kernel.net.addRule(`zone ${from} to ${to}`, { from: zones[from]!, to: zones[to]!, delay });
}

function resetConnections(
  kernel: Kernel,
  scenario: Scenario,
  deployment: Deployment | undefined,
): ConnectionResets | undefined {
  if (networkOf(scenario).refuseConnections !== true) return undefined;
  const clients = clientsOf('node', workloadClientsOf(scenario));
  const resets = new ConnectionResets(kernel, clients, deployment);
  kernel.subscribe(resets);
  if (deployment) deployment.resets = resets;
  return resets;
}

function trackPlugins(kernel: Kernel, scenario: Scenario, messages: Catalog): RunParts['userCode'] {
  const origin = describePlugins(scenario);
  if (origin === undefined) return undefined;
  const handled = new LastHandled(messages);
  kernel.subscribe(handled);
  return { origin, handled };
}

function startClients(
  kernel: Kernel,
  scenario: Scenario,
  deployment: Deployment | undefined,
  clients: ClientsOptions | undefined,
): ClientRunner | undefined {
  const { cluster } = scenario;
  const preloader =
    clients && isPreloaded(scenario)
      ? new Preloader(kernel, scenario, deployment, clients)
      : undefined;
  const runner = clients && new ClientRunner(kernel, clients, serves(cluster, 'create'), preloader);
  for (const client of clientsOf(cluster.coordinator ?? 'node', clients)) {
    kernel.at(0, 'application', () => {
      // Skip a client that a fault step has already started.
      if (!kernel.isUp(client)) kernel.start(client);
    });
  }
  return runner;
}

function runSchedule(target: ScheduleTarget): ScheduleRunner | undefined {
  const { schedule } = target.scenario;
  return schedule && new (isUntimed(schedule) ? UntimedRunner : TimedRunner)(target, schedule);
}

/** Gives each async plug-in a network for its sockets. */
function connectPlugins(monitors: PluginMonitors, context: LanContext): void {
  const { cluster, network } = context.scenario;
  const create = lanOf.bind(undefined, cluster.nodes, network);
  for (const monitor of monitors.all.filter(({ plugin }) => plugin.isAsync))
    monitor.lan = new SimulatedLan(context, monitor.plugin.messages.segmentKind, create).lan;
}
