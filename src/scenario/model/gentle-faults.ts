/**
 * A partition misleads every failure detector, so most false removals prove nothing. A scenario is
 * gentle if it stays within what its custom membership protocol declares. In such a scenario, the
 * removal of a live node is a bug.
 */

import { FAULT_KINDS, type FaultKindName } from '../../common/fault-kinds';
import type { Address } from '../../host/base/address';
import { customProtocolOf } from '../../membership/protocols';
import { typicalLinkTicks } from '../../simulation/network/delay';
import { faultBoundsOf, linksOf, noticeTicksOf, ownerOf } from './cluster-plugins';
import type { FaultStep, Target } from './fault-plan';
import { type Scenario, startTick } from './scenario';

/** If a protocol declares no largest clock step, it is this many of its failure detection times. */
const NOTICES_PER_CLOCK_STEP = 10;
/** A protocol declares no latency, so a message or a sync may take only this part of its detection time. */
const LATENCIES_PER_NOTICE = 500;
/** The latencies of a request and its reply, if both are reordered. */
const LATENCIES_PER_ROUND_TRIP = 4;

export interface GentleLimits {
  /** The kinds of fault that the protocol tolerates. */
  readonly kinds: readonly FaultKindName[];
  /** The tick by which the cluster has formed. */
  readonly firstTick: number;
  /** The longest latency of a message, of a disk operation and of a sync. */
  readonly latencyTicks: number;
  /** The declared pause tolerance, which is also the least time between two pauses. */
  readonly toleranceTicks: number;
  /** The longest pause, which leaves the node time to answer within the tolerance. May be negative. */
  readonly pauseTicks: number;
  readonly clockStepTicks: number;
}

/** Returns the largest step of a wall clock that must not make a membership protocol remove a node. */
export function largestClockStepOf(scenario: Scenario): number {
  return faultBoundsOf(scenario).clockStepTicks ?? NOTICES_PER_CLOCK_STEP * noticeTicksOf(scenario);
}

/** Returns undefined unless a custom protocol keeps a complete view, and is built for this many nodes. */
export function gentleLimitsOf(scenario: Scenario): GentleLimits | undefined {
  const { cluster, network, disk } = scenario;
  const { membership, nodes } = cluster;
  const protocol = customProtocolOf(membership);
  if (protocol === undefined || ownerOf(cluster) !== undefined) return undefined;
  if (nodes > (protocol.maxNodes ?? Infinity)) return undefined;
  const noticeTicks = noticeTicksOf(scenario);
  const toleranceTicks = Math.floor(protocol.pauseToleranceTicks?.(membership, nodes) ?? 0);
  const syncTicks = 2 * disk.latencyTicks + (disk.fsyncTicks ?? 0);
  const answerTicks = LATENCIES_PER_ROUND_TRIP * typicalLinkTicks(network) + syncTicks;
  return {
    kinds: (protocol.tolerates ?? FAULT_KINDS).filter(
      (kind) => kind !== 'duplicate' || !linksOf(cluster).reliable,
    ),
    firstTick: startTick(scenario, nodes) + Math.ceil(noticeTicks),
    latencyTicks: Math.ceil(noticeTicks / LATENCIES_PER_NOTICE),
    toleranceTicks,
    pauseTicks: toleranceTicks - answerTicks,
    clockStepTicks: Math.floor(largestClockStepOf(scenario)),
  };
}

export function isGentle(scenario: Scenario): boolean {
  const limits = gentleLimitsOf(scenario);
  if (limits === undefined || !isHealthy(scenario, limits)) return false;
  const steps = scenario.faults.filter((step) => 'at' in step);
  return (
    steps.length === scenario.faults.length &&
    areGentle(
      steps.toSorted((a, b) => a.at - b.at),
      limits,
    )
  );
}

/** Whether only the fault steps can delay or lose a message. */
function isHealthy(
  { cluster, network, disk, schedule }: Scenario,
  { latencyTicks }: GentleLimits,
): boolean {
  const { delay, zoneDelay, loss, duplicate, reorder, linkCapacity } = network;
  return (
    [schedule, cluster.cpu, cluster.store].every((each) => each === undefined) &&
    ![zoneDelay, loss, duplicate, reorder, linkCapacity].some(Boolean) &&
    delay.distribution === 'constant' &&
    Math.max(delay.ticks, disk.latencyTicks, disk.fsyncTicks ?? 0) <= latencyTicks
  );
}

/** @param steps in the order of their times */
function areGentle(steps: readonly (FaultStep & { at: number })[], limits: GentleLimits): boolean {
  const { kinds, firstTick, toleranceTicks, pauseTicks, clockStepTicks } = limits;
  let nextPause = firstTick;
  let stepped: { readonly node: Address; readonly ticks: number } | undefined;
  return steps.every((step) => {
    if ('link' in step)
      return Object.keys(step.link).every((key) => isLinkKind(key) && kinds.includes(key));
    if ('pause' in step) {
      const { at, for: ticks = Infinity } = step;
      const isSpaced = at >= nextPause;
      nextPause = at + ticks + toleranceTicks;
      const isOne = onlyNodeOf(step.pause) !== undefined;
      return kinds.includes('pause') && isOne && isSpaced && ticks <= pauseTicks;
    }
    if (!('clock' in step) || !kinds.includes('clock') || step.at < firstTick) return false;
    const node = onlyNodeOf(step.clock);
    const ticks = step.stepTicks ?? 0;
    const before = stepped;
    if (node === undefined || step.driftPpm !== undefined) return false;
    stepped = before ? undefined : { node, ticks };
    return before
      ? node === before.node && ticks === -before.ticks
      : Math.abs(ticks) <= clockStepTicks;
  });
}

function isLinkKind(key: string): key is 'duplicate' | 'reorder' {
  return key === 'duplicate' || key === 'reorder';
}

function onlyNodeOf(target: Target): Address | undefined {
  return 'nodes' in target && target.nodes.length === 1 ? target.nodes[0] : undefined;
}
