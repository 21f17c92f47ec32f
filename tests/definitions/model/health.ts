/** "Health" in docs/reference/generated-faults.md. The production preset has ticks of 1 ms. */

import { allNodes, isClient } from '../../../src/host/base/address';
import type { ResolvedFault, Target } from '../../../src/scenario/model/fault-plan';
import { eventsOf, type Log, memoized } from '../definition';
import { clocksAt, clockStepsOf } from './clocks';
import { bootsOf, nextOn, pausesOf, wipesOf } from './cluster';
import { ringStepsOf } from './deadlines';

interface Outage {
  readonly hosts: readonly number[];
  readonly from: number;
  readonly to: number;
  /** For a fault that only slows its hosts, its kind and what it adds to a round trip or a synced write. */
  readonly kind?: string;
  readonly delay?: number;
}

/** The plan of a finished run names the nodes of each step. */
export function nodesOf(target: Target): readonly number[] {
  return 'nodes' in target ? target.nodes : [];
}

function smallerOf(a: readonly number[], b: readonly number[]): number[] {
  const size = (group: readonly number[]) => group.filter((host) => !isClient(host)).length;
  return [...(size(a) <= size(b) ? a : []), ...(size(b) <= size(a) ? b : [])];
}

function longest(delay: Log['scenario']['network']['delay']): number {
  if (delay.distribution === 'constant') return delay.ticks;
  return delay.distribution === 'uniform' ? delay.maxTicks : Infinity;
}

function outagesBy(log: Log, step: ResolvedFault, later: readonly ResolvedFault[]): Outage[] {
  const { cluster } = log.scenario;
  const from = step.at;
  const to = later.find((each) => 'heal' in each && each.heal === step.id)?.at ?? Infinity;
  if ('partition' in step) {
    const groups = step.partition.map(nodesOf);
    return groups.flatMap((a, i) =>
      groups.slice(i + 1).map((b) => ({ hosts: smallerOf(a, b), from, to })),
    );
  }
  if ('link' in step) {
    const side = (target?: Target) =>
      target === undefined ? allNodes(cluster.nodes) : nodesOf(target);
    const outage = { hosts: smallerOf(side(step.from), side(step.to)), from, to };
    const { bandwidth = Infinity, delay, ...others } = step.link;
    const isWide = (bandwidth * cluster.store!.operationTimeoutTicks) / 1000 >= 20 * 1024 * 1024;
    if (!isWide || Object.keys(others).length > 0) return [outage];
    return delay === undefined ? [] : [{ ...outage, kind: 'link', delay: 2 * longest(delay) }];
  }
  if ('disk' in step)
    return nodesOf(step.disk).flatMap((node) =>
      (['slowTicks', 'slowSyncTicks', 'stallTicks', 'full', 'fails'] as const).flatMap((field) => {
        const value = step[field] ?? 0;
        if (Number(value) === 0) return [];
        const end = later.find(
          (each) => 'disk' in each && field in each && nodesOf(each.disk).includes(node),
        );
        const slowness = typeof value === 'number' &&
          field !== 'stallTicks' && {
            kind: field,
            delay: (field === 'slowTicks' ? 2 : 1) * value,
          };
        return { hosts: [node], from, to: end?.at ?? Infinity, ...slowness };
      }),
    );
  if ('slow' in step) return [{ hosts: nodesOf(step.slow), from, to }];
  if ('surge' in step) return cluster.cpu ? [{ hosts: allNodes(cluster.nodes), from, to }] : [];
  if ('clock' in step) return [{ hosts: nodesOf(step.clock), from, to: from }];
  if ('stop' in step)
    return nodesOf(step.stop).map((node) => ({
      hosts: [node],
      from,
      to:
        later.find((each) => 'start' in each && nodesOf(each.start).includes(node))?.at ?? Infinity,
    }));
  if ('burst' in step && (step.valueBytes ?? 0) > 16 * 1024)
    return [{ hosts: step.burst, from, to: from }];
  return [];
}

function wrongClocks(log: Log): Outage[] {
  const limit = (log.scenario.cluster.store!.maxClockOffsetTicks ?? Infinity) / 4;
  return clockStepsOf(log).map(({ at }, i, steps) => {
    const clocks = clocksAt(log, at);
    const median = clocks.map(({ offset }) => offset).sort((a, b) => a - b)[clocks.length >> 1]!;
    const wrong = clocks.filter(
      ({ offset, drift }) => drift !== 0 || Math.abs(offset - median) > limit,
    );
    return { hosts: wrong.map(({ node }) => node), from: at, to: steps[i + 1]?.at ?? Infinity };
  });
}

export const outagesOf = memoized((log: Log): Outage[] => {
  const { probability = 0, firstTick = 0, lastTick = 0 } = log.scenario.network.loss ?? {};
  const lossEnd = lastTick + 1 < log.end ? lastTick + 1 : Infinity;
  return [
    ...eventsOf(log, 'crashed', 'stopped', 'clientCrashed').map((down) => ({
      hosts: [down.node],
      from: down.time,
      to: nextOn(log, down, 'started', 'clientStarted')?.time ?? Infinity,
    })),
    ...pausesOf(log).map(({ node, from, to }) => ({ hosts: [node], from, to })),
    ...log.run.plan.faults.flatMap((step, i, all) => outagesBy(log, step, all.slice(i + 1))),
    ...wrongClocks(log),
    ...(probability > 0
      ? [{ hosts: allNodes(log.scenario.cluster.nodes), from: firstTick, to: lossEnd }]
      : []),
  ];
});

/** The times in which a node starts or rebuilds, and so may have to wait for any other node. */
const waitsOf = memoized((log: Log): Outage[] => [
  ...bootsOf(log).map(({ node, start }) => ({
    hosts: [node],
    from: start.time,
    to: nextOn(log, start, 'joined')?.time ?? Infinity,
  })),
  ...[...wipesOf(log), ...eventsOf(log, 'storageDamaged')].map((loss) => ({
    hosts: [loss.node],
    from: loss.time,
    to: ringStepsOf(log).length > 0 ? Infinity : (nextOn(log, loss, 'rebuilt')?.time ?? Infinity),
  })),
]);

export function recoveryTimeOf({ scenario }: Log): number {
  return Math.max(10_000, 2 * scenario.cluster.store!.operationTimeoutTicks);
}

/** Returns the hosts that are unhealthy at any time between two ticks. */
export function unhealthyDuring(log: Log, from: number, to: number, isContended = true): number[] {
  const timeout = log.scenario.cluster.store!.operationTimeoutTicks;
  const spare =
    Math.floor(timeout / (isContended ? 12 : 7)) - 2 * longest(log.scenario.network.delay);
  const outages = outagesOf(log).filter(
    (each) => each.from <= to && from <= each.to + (each.delay ?? 0) + recoveryTimeOf(log),
  );
  const mild = outages.filter(({ delay = Infinity }) => delay <= spare);
  const added = [...new Set(mild.map(({ kind }) => kind))]
    .map((kind) => Math.max(...mild.map((each) => (each.kind === kind ? each.delay! : 0))))
    .reduce((sum, delay) => sum + delay, 0);
  const severe = outages.filter((each) => !mild.includes(each) && each.hosts.length > 0);
  const hosts = (added > spare / (severe.length > 0 ? 3 : 1) ? outages : severe).flatMap(
    (each) => each.hosts,
  );
  if (hosts.every(isClient)) return hosts;
  return hosts.concat(
    waitsOf(log).flatMap((each) => (each.from <= to && from <= each.to ? each.hosts : [])),
  );
}

export function isMajority(
  nodes: readonly number[],
  isHealthy: (node: number) => boolean,
): boolean {
  return 2 * nodes.filter(isHealthy).length > nodes.length;
}

export function isQuorum(
  { scenario }: Log,
  replicas: readonly number[],
  isHealthy: (node: number) => boolean,
  isScan = false,
): boolean {
  const { readQuorum, writeQuorum } = scenario.cluster.store!;
  return (
    replicas.filter(isHealthy).length >=
    Math.min(replicas.length, Math.max(readQuorum, isScan ? 0 : writeQuorum))
  );
}
