/** "Health" in docs/reference/production.md. The production preset has ticks of 1 ms. */

import { ticksFrom } from './deadlines';
import { allNodes, isClient } from '../../../src/host/base/address';
import type { EventView } from '../../../src/host/base/events';
import type { ResolvedFault, Target } from '../../../src/scenario/model/fault-plan';
import { eventsOf, type Log, memoized } from '../definition';
import { clocksAt, clockStepsOf } from './clocks';
import { bootsOf, nextOn, pausesOf, replicasOf, stateAt, wipesOf } from './cluster';
import { ringStepsOf } from './deadlines';

interface Outage {
  readonly hosts: readonly number[];
  readonly from: number;
  readonly to: number;
  /** For a fault that only slows its hosts, its kind and what it adds to a round trip or a synced write. */
  readonly kind?: string;
  readonly delay?: number;
  readonly isRestart?: true;
  readonly isClock?: true;
  /** Such a fault counts for a request only by the queues that it causes. */
  readonly isLoad?: true;
}

/** The plan of a finished run names the nodes of each step. */
export function nodesOf(target: Target): readonly number[] {
  return 'nodes' in target ? target.nodes : [];
}

function smallerOf(a: readonly number[], b: readonly number[]): number[] {
  const size = (group: readonly number[]) => group.filter((host) => !isClient(host)).length;
  return [...(size(a) <= size(b) ? a : []), ...(size(b) <= size(a) ? b : [])];
}

export function longest(delay: Log['scenario']['network']['delay']): number {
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
  if ('slow' in step) return [{ hosts: nodesOf(step.slow), from, to, isLoad: true }];
  if ('surge' in step)
    return cluster.cpu ? [{ hosts: allNodes(cluster.nodes), from, to, isLoad: true }] : [];
  if ('clock' in step) return [{ hosts: nodesOf(step.clock), from, to: from, isClock: true }];
  if ('stop' in step)
    return nodesOf(step.stop).map((node) => ({
      hosts: [node],
      isRestart: true,
      from,
      to:
        later.find((each) => 'start' in each && nodesOf(each.start).includes(node))?.at ?? Infinity,
    }));
  if ('burst' in step && (step.valueBytes ?? 0) > 16 * 1024)
    return [{ hosts: step.burst, from, to: from + (hasDefaults(log) ? recoveryTimeOf(log) : 0) }];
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
    return {
      hosts: wrong.map(({ node }) => node),
      from: at,
      to: steps[i + 1]?.at ?? Infinity,
      isClock: true,
    };
  });
}

const outagesOf = memoized((log: Log): Outage[] => {
  const { probability = 0, firstTick = 0, lastTick = 0 } = log.scenario.network.loss ?? {};
  const lossEnd = lastTick + 1 < log.end ? lastTick + 1 : Infinity;
  return [
    ...eventsOf(log, 'crashed', 'stopped', 'clientCrashed').map((down) => ({
      hosts: [down.node],
      isRestart: true as const,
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

/** Whether a ring change gave a node a key, or any key. */
function hasGained(log: Log, node: number, key: string | undefined): boolean {
  if (key === undefined || ringStepsOf(log).length === 0) return ringStepsOf(log).length > 0;
  const holds = ticksFrom(log, 0)
    .map((tick) => stateAt(log, tick))
    .flatMap(({ ring, next = ring }) => [ring, next])
    .map((ring) => replicasOf(log, ring, key).includes(node));
  return holds.some((isHeld, i) => isHeld && holds.slice(0, i).includes(false));
}

/** The times in which a node starts or rebuilds, and so may have to wait for any other node. */
const waitsOf = (log: Log, key: string | undefined): Outage[] => [
  ...bootsOf(log).map(({ node, start }) => ({
    hosts: [node],
    from: start.time,
    to: nextOn(log, start, 'joined')?.time ?? Infinity,
  })),
  ...[...wipesOf(log), ...eventsOf(log, 'storageDamaged')].map((loss) => ({
    hosts: [loss.node],
    from: loss.time,
    to: hasGained(log, loss.node, key)
      ? Infinity
      : (nextOn(log, loss, 'rebuilt')?.time ?? Infinity),
  })),
];

/** Whether the settings are those for which a node is healthy as soon as it says so. */
function hasDefaults({ scenario }: Log): boolean {
  const { atomic, operationTimeoutTicks } = scenario.cluster.store!;
  return atomic === true && operationTimeoutTicks >= 5000;
}

function recoveryTimeOf({ scenario }: Log): number {
  return Math.max(10_000, 2 * scenario.cluster.store!.operationTimeoutTicks);
}

/** How long the old ring still counts after a ring change. */
export function ringLagOf(log: Log): number {
  return hasDefaults(log) ? 0 : recoveryTimeOf(log);
}

/** "Health check" in docs/operations/monitoring.md, at the end of a tick. */
function passesHealthCheck(log: Log, node: number, tick: number): boolean {
  const latest = (...kinds: Parameters<typeof eventsOf>[1][]) =>
    eventsOf(log, 'started', ...kinds).findLast((each) => each.node === node && each.time <= tick);
  const { live, opinions, ring } = stateAt(log, tick);
  const owners = ring.owners.map(({ address }) => address);
  const sees = (member: number) =>
    member === node ||
    opinions.some((each) => each.node === node && each.member === member && each.is !== 'removed');
  return (
    live.includes(node) &&
    owners.includes(node) &&
    isMajority(owners, sees) &&
    latest('recovered')?.kind === 'recovered' &&
    latest('clockSkewed', 'clockRecovered')?.kind !== 'clockSkewed' &&
    !awaitsFailingClockCheck(log, latest('recovered')!, tick) &&
    latest('diskStalled', 'diskResumed')?.kind !== 'diskStalled' &&
    !isRebuilding(log, node, tick)
  );
}

/** Whether a starting node has yet to learn that its clock is wrong. */
function awaitsFailingClockCheck(log: Log, recovery: EventView, tick: number): boolean {
  const next = nextOn(log, recovery, 'clockSkewed', 'started');
  const limit = (log.scenario.cluster.store!.maxClockOffsetTicks ?? 0) / 4;
  return next?.kind === 'clockSkewed' && tick < next.time && next.time - recovery.time <= limit;
}

/** A node that waits to regain its vote serves requests before it reports `rebuilt`. */
function isRebuilding(log: Log, node: number, tick: number): boolean {
  return [...wipesOf(log), ...eventsOf(log, 'storageDamaged')]
    .filter((loss) => loss.node === node && loss.time <= tick)
    .some((loss) => (nextOn(log, loss, 'rebuilt', 'served')?.time ?? Infinity) > tick);
}

/** The outages of single hosts, each until its host has recovered. */
const recoveriesOf = memoized((log: Log): Outage[] =>
  outagesOf(log)
    .filter(({ isLoad }) => isLoad !== true)
    .flatMap((outage) =>
      outage.hosts.map((host) => {
        const end = outage.to + (outage.delay ?? 0);
        const usual = end + recoveryTimeOf(log);
        const isLonger = hasDefaults(log) && isRebuilding(log, host, usual);
        const latest = isLonger ? usual + recoveryTimeOf(log) : usual;
        const noticed = end + (outage.isClock === true && !isClient(host) ? 1000 : 0);
        const changes = log.events.filter(
          ({ kind, node, time }) =>
            node === host && noticed < time && time < latest && !FREQUENT.includes(kind),
        );
        const ready = [noticed, ...changes.map(({ time }) => time)].find(
          (tick) => isClient(host) || passesHealthCheck(log, host, tick),
        );
        return { ...outage, hosts: [host], to: hasDefaults(log) ? (ready ?? latest) : latest };
      }),
    ),
);
const FREQUENT: readonly string[] = ['sent', 'delivered', 'timer', 'stored'];

/** The times in which a message waited for a CPU long enough to make its node congested. */
export const queuesOf = memoized((log: Log): Outage[] =>
  eventsOf(log, 'delivered').flatMap(({ node, time, data }) => {
    const ticks = data === undefined ? 0 : data.waitTicks + data.serviceTicks;
    if (ticks < 50) return [];
    return {
      hosts: [node],
      from: Math.floor(time - ticks),
      to: time,
      kind: 'cpu',
      delay: 2 * ticks,
    };
  }),
);

/**
 * Whether most clocks were set back between two ticks, or else in the recovery time before, and have not
 * caught up with the key's last write.
 */
export function wereClocksSetBack(log: Log, key: string, from: number, to: number): boolean {
  const stores = [
    ...eventsOf(log, 'served').filter(
      ({ data }) => data.operation !== 'read' && data.outcome === 'ok',
    ),
    ...eventsOf(log, 'copied'),
  ].filter(({ time, data }) => data.key === key && time <= to);
  const ownersAt = (tick: number) => stateAt(log, tick).ring.owners.map(({ address }) => address);
  const steps = clockStepsOf(log);
  return steps.some(({ at, clock, stepTicks = 0 }) => {
    const isStepped = (node: number) => nodesOf(clock).includes(node);
    const wasAhead = (tick: number) =>
      steps.some(
        (each) =>
          each.at <= tick && (each.stepTicks ?? 0) > 0 && nodesOf(each.clock).some(isStepped),
      );
    const ticks = [at, ...ticksFrom(log, 0).filter((tick) => tick < at && wasAhead(tick))];
    return (
      stepTicks < 0 &&
      from - recoveryTimeOf(log) <= at &&
      at <= to &&
      (at >= from || stores.some(({ time }) => Math.min(time, at) - stepTicks >= from)) &&
      ticks.some((tick) => isMajority(ownersAt(tick), isStepped))
    );
  });
}

/** Returns the hosts whose faults never end. */
export function unhealthyAtEnd(log: Log): number[] {
  const lasting = outagesOf(log).filter(({ to }) => to === Infinity);
  return unhealthyBy(log, lasting, Infinity, true, waitsOf(log, undefined));
}

/** Returns the unhealthy hosts for each tick of a request. Only a restart counts for less than all ticks. */
export function unhealthyDuring(
  log: Log,
  from: number,
  to: number,
  isContended: boolean,
  key?: string,
): number[][] {
  const waits = waitsOf(log, key);
  const ticks = Array.from({ length: to - from + 1 }, (_, i) => from + i);
  const covers = (tick: number) => (each: Outage) => each.from <= tick && tick <= each.to;
  const overlaps = (each: Outage) => each.from <= to && from <= each.to;
  const queues = queuesOf(log).filter(overlaps);
  const isStarved = 4 * ticks.filter((tick) => queues.some(covers(tick))).length >= ticks.length;
  const outages = [...recoveriesOf(log).filter(overlaps), ...(isStarved ? queues : [])];
  return ticks.map((tick) =>
    unhealthyBy(
      log,
      outages.filter((each) => each.isRestart !== true || covers(tick)(each)),
      tick,
      isContended,
      waits,
    ),
  );
}

/** The time of a round trip with a synced write between two ticks, on the slowest healthy hosts. */
export function roundTripDuring(log: Log, from: number, to: number): number {
  const { network, disk, cluster } = log.scenario;
  const outages = recoveriesOf(log).filter((each) => each.from <= to && from <= each.to);
  const harmful = harmfulOf(log, outages, true);
  const batchTicks =
    'batchTicks' in cluster.storage! && cluster.storage.fsync === 'batch'
      ? cluster.storage.batchTicks
      : 0;
  const write = 2 * disk.latencyTicks + (disk.fsyncTicks ?? 0) + batchTicks;
  return (
    2 * longest(network.delay) + write + delayOf(outages.filter((each) => !harmful.includes(each)))
  );
}

/** The ticks at which a node became unhealthy or recovered, or the ring changed. */
export function changesOf(log: Log): number[] {
  const ofNodes = recoveriesOf(log).filter(({ hosts }) => !hosts.every(isClient));
  const epochs = eventsOf(log, 'ringChanged').filter(
    ({ data }, i, all) =>
      data.epoch > 1 && all.findIndex((each) => each.data.epoch === data.epoch) === i,
  );
  return [0, ...ofNodes.flatMap(({ from, to }) => [from, to]), ...epochs.map(({ time }) => time)];
}

function delayOf(mild: readonly Outage[]): number {
  return [...new Set(mild.map(({ kind }) => kind))]
    .map((kind) => Math.max(...mild.map((each) => (each.kind === kind ? each.delay! : 0))))
    .reduce((sum, delay) => sum + delay, 0);
}

function harmfulOf(log: Log, outages: Outage[], isContended: boolean): Outage[] {
  const timeout = log.scenario.cluster.store!.operationTimeoutTicks;
  const spare =
    Math.floor(timeout / (isContended ? 12 : 7)) - 2 * longest(log.scenario.network.delay);
  const mild = outages.filter(({ delay = Infinity }) => delay <= spare);
  const severe = outages.filter((each) => !mild.includes(each) && each.hosts.length > 0);
  return delayOf(mild) > spare / (severe.length > 0 ? 3 : 1) ? outages : severe;
}

function unhealthyBy(
  log: Log,
  outages: Outage[],
  tick: number,
  isContended: boolean,
  waits: readonly Outage[],
): number[] {
  const hosts = harmfulOf(log, outages, isContended).flatMap((each) => each.hosts);
  if (hosts.every(isClient)) return hosts;
  return hosts.concat(
    waits.flatMap((each) => (each.from <= tick && tick <= each.to ? each.hosts : [])),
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
