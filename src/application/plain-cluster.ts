/** The parts that every run has. The course bundle includes this file and all that it imports. */

import { type CourseTimeline, courseTimeline } from '../course/timeline';
import { hasHybridTime } from '../hash-table/clock/hybrid-clock';
import { ringOf } from '../hash-table/ring/placement/initial-ring';
import type { EventView } from '../host/base/events';
import { Catalog } from '../host/base/message';
import type { Host } from '../host/host';
import type { ViewStore } from '../membership/core/membership-protocol';
import { protocolOf } from '../membership/protocols';
import { clusterNodeEvents } from '../node/cluster/catalogs';
import { Node, nodeMessages, type NodeOptions } from '../node/node';
import { appEvents } from '../scenario/model/app-events';
import { ringPlan, type Scenario, startingNodes, startTick } from '../scenario/model/scenario';
import { networkOf } from '../scenario/model/realistic';
import { COORDINATOR } from '../scenario/sections/clients';
import type { Kernel, KernelOptions } from '../simulation/kernel';
import type { ApplicationOptions } from './application';
import type { InjectorContext } from './faults/injector-context';
import { ScriptRunner } from './workload/script-runner';

/** The tick at which node 1 writes the `@@time` line that the course's dbg.log contains. */
const TIME_NOTE_TICK = 500;

const EVENTS = Catalog.union(clusterNodeEvents, appEvents);

/** The settings of a cluster of built-in nodes, without clients. */
export interface PlainCluster {
  readonly kernelOptions: KernelOptions;
  readonly nodeOptions: NodeOptions;
  readonly views: ViewStore | undefined;
  readonly topology: Pick<InjectorContext, 'nodes' | 'introducers' | 'ring'>;
}

export function plainCluster(
  scenario: Scenario,
  seed: string,
  options: ApplicationOptions = {},
): PlainCluster {
  const { cluster, disk, expect, expectFailure } = scenario;
  const network = networkOf(scenario);
  const { nodes, nodeOrder, membership, store } = cluster;
  const ring = ringPlan(cluster);
  const initial = ringOf(ring.space, (store && ring.owners) ?? []);
  const nodeOptions = { ...cluster, ring: { settings: cluster.ring, initial } };
  const protocol = protocolOf(membership);
  const converged = cluster.start === 'converged' ? startingNodes(cluster) : [];
  const views = protocol.views?.(converged, options.sharedViews ?? true);
  const reactor = {
    messages: nodeMessages,
    events: EVENTS,
    bytesOf: protocol.bytesOf?.(membership),
    create: (host: Host) => new Node(host, nodeOptions, views),
  };
  const hasFingerprint =
    options.hasFingerprint !== false ||
    [...expect, ...expectFailure].some(({ check }) => check === 'assertion');
  const clients = store && { clients: 0 };
  return {
    kernelOptions: { seed, network, disk, reactor, nodes, nodeOrder, hasFingerprint, ...clients },
    nodeOptions,
    views,
    topology: { nodes, introducers: membership.introducers, ring },
  };
}

export function discardViewsOfDownNodes(kernel: Kernel, views: ViewStore): void {
  const on = ({ node }: EventView) => {
    views.discardView(node);
  };
  kernel.subscribe({ kinds: ['crashed', 'stopped'], on });
}

/** Within a tick, the highest-numbered node starts first, as in the course. */
export function startNodes(kernel: Kernel, scenario: Scenario): void {
  const { nodes, store } = scenario.cluster;
  kernel.at(0, 'application', () => {
    for (let node = 1; node <= nodes; node++) {
      kernel.note(node, 'APP');
      if (store !== undefined) kernel.note(node, 'APP MP2');
    }
  });
  for (const node of startingNodes(scenario.cluster).reverse()) {
    kernel.at(startTick(scenario, node), 'application', () => {
      // Skip a node that a fault step has already started.
      if (!kernel.isUp(node)) kernel.start(node);
    });
  }
  kernel.at(TIME_NOTE_TICK, 'application', () => {
    if (nodes > 0 && kernel.isUp(1)) kernel.note(1, `@@time=${TIME_NOTE_TICK}`);
  });
}

export function resolveTimeline(kernel: Kernel, { workload, faults }: Scenario): CourseTimeline {
  if (!('course' in workload)) return { ...workload, faults };
  const course = courseTimeline(workload.course, kernel.random.stream('pairs'));
  return { ...course, faults: [...faults, ...course.faults] };
}

export function runScript(
  kernel: Kernel,
  scenario: Scenario,
  timeline: CourseTimeline,
): ScriptRunner {
  const { coordinator = 'node', store = {} } = scenario.cluster;
  return new ScriptRunner(kernel, timeline, {
    coordinator: coordinator === 'node' ? undefined : COORDINATOR,
    sendsSeenTime: hasHybridTime(store),
    startsTogether: networkOf(scenario).selfMessages === 'local',
  });
}
