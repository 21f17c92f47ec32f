/**
 * Derives from a run's fault steps when each host was impaired by a link, disk or clock fault. The
 * hosts that no impairment names can all reach each other.
 */

import { type Address, allNodes, isClient } from '../../host/base/address';
import { SMALL_BYTES } from '../../hash-table/data/record-size';
import {
  DEFAULT_BURST_KEYS,
  type ResolvedFault,
  type Target,
} from '../../scenario/model/fault-plan';
import { hasEffect, kindOf, targetOf } from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { typicalTicks } from '../../simulation/network/delay';
import { machinesOf, nodesIn } from './fault-steps';
import { faultTimeline, findAfter } from './fault-timeline';

/** A node is healthy while it can send this much within the operation timeout. */
const BYTES_PER_TIMEOUT = 20 * 1024 * 1024;

/** A period in which some hosts had a fault. */
export interface Impairment {
  readonly hosts: readonly Address[] | 'all';
  readonly from: number;
  /** The tick at which the fault ended; Infinity while it lasts. */
  until: number;
  /** Set if the fault only adds this many ticks to each round trip or to each durable write. */
  readonly slowdown?: Slowdown | undefined;
  /** The fault step, or else the state of the host. */
  readonly cause: ResolvedFault | 'down' | 'paused' | 'starting' | 'short of CPU time';
}

export interface Slowdown {
  readonly of: 'link' | 'cpu' | 'slowTicks' | 'slowSyncTicks';
  readonly ticks: number;
}

/** @param faults the steps that the run has executed, in order */
export function impairmentsOf(
  faults: readonly ResolvedFault[],
  { cluster }: Scenario,
): Impairment[] {
  const periods = faultTimeline(faults).map(({ step, endedBy }) => {
    const slowdown = slowdownOf(step);
    // Messages and disk operations that began before the end are still slow.
    const until = (endedBy?.at ?? Infinity) + (slowdown?.ticks ?? 0);
    return { slowdown, ...impairment(step, impairedBy(step, cluster), until) };
  });
  const impairing = periods.filter(({ hosts }) => hosts.length > 0);
  return [
    ...impairing,
    ...untilRestart(faults),
    ...wrongClocks(faults, cluster),
    ...disturbances(faults),
  ];
}

/** The least bandwidth of a healthy node, in bytes per 1,000 ticks. */
export function healthyBandwidthOf({ store }: Scenario['cluster']): number {
  return Math.ceil((1_000 * BYTES_PER_TIMEOUT) / (store?.operationTimeoutTicks ?? 1));
}

/** Whether an impairment allows its clients' calls on a key to time out, and so the rounds that run them. */
export function isLargeBurstOn(key: string, { cause }: Impairment): boolean {
  return (
    typeof cause !== 'string' &&
    'burst' in cause &&
    (cause.keys ?? DEFAULT_BURST_KEYS).includes(key)
  );
}

function impairment(
  cause: ResolvedFault,
  hosts: Impairment['hosts'],
  until = Infinity,
): Impairment {
  return { hosts, from: cause.at, until, cause };
}

/** Returns the hosts that a link fault or a disk setting impairs while it lasts. */
function impairedBy(step: ResolvedFault, cluster: Scenario['cluster']): Impairment['hosts'] {
  if ('partition' in step) return outsideLargest(step.partition);
  if ('slow' in step) return nodesIn(step.slow);
  if ('surge' in step) return cluster.cpu === undefined ? [] : 'all';
  if ('disk' in step) return step.rot === undefined ? nodesIn(step.disk) : [];
  if (hasEffect(step, 'down', 'up', 'pause', 'resume', 'heal', 'ring', 'data')) return [];
  if (!('link' in step)) {
    // `wrongClocks` and `disturbances` cover the first four. The others at most restart a host.
    type Covered = 'clock' | 'lose' | 'clone' | 'burst';
    kindOf(step) satisfies Covered | 'backup' | 'restore' | 'changeAddress' | 'interrupt' | 'act';
    return [];
  }
  const { from, to, link } = step;
  const isAmple = (link.bandwidth ?? 0) >= healthyBandwidthOf(cluster);
  if (isAmple && Object.keys(link).length === 1) return [];
  const end = from ?? to;
  return from && to ? outsideLargest([from, to]) : end ? nodesIn(end) : 'all';
}

function slowdownOf(step: ResolvedFault): Slowdown | undefined {
  if ('link' in step && step.link.delay !== undefined && Object.keys(step.link).length === 1)
    return { of: 'link', ticks: 2 * typicalTicks(step.link.delay) };
  if ('slowSyncTicks' in step) return { of: 'slowSyncTicks', ticks: step.slowSyncTicks };
  // A durable write is an append and an fsync.
  return 'slowTicks' in step ? { of: 'slowTicks', ticks: 2 * step.slowTicks } : undefined;
}

/** SIGTERM impairs a node until it restarts. So does bit rot, which may go unnoticed until then. */
function untilRestart(faults: readonly ResolvedFault[]): Impairment[] {
  return faults.flatMap((step, i) =>
    (hasEffect(step, 'down') || 'rot' in step ? machinesOf(step) : []).map((node) => {
      const starts = (later: ResolvedFault) =>
        hasEffect(later, 'up') && nodesIn(targetOf(later)).includes(node);
      return impairment(step, [node], findAfter(faults, i, starts)?.at);
    }),
  );
}

/** A clock is impaired when it is set, while it drifts, and while it differs from most others. */
function wrongClocks(faults: readonly ResolvedFault[], cluster: Scenario['cluster']): Impairment[] {
  const steps = faults.filter((step) => 'clock' in step);
  const clocks = new Map<Address, { offset: number; driftPpm: number; since: number }>();
  const toleranceTicks = (cluster.store?.maxClockOffsetTicks ?? 0) / 4;
  return steps.flatMap((step, i) => {
    const { at, stepTicks = 0 } = step;
    const driftOf = (node: Address) => clocks.get(node)?.driftPpm ?? 0;
    const offsetOf = (node: Address) => {
      const { offset = 0, since = 0 } = clocks.get(node) ?? {};
      return offset + ((at - since) * driftOf(node)) / 1_000_000;
    };
    const changed = nodesIn(step.clock).filter((node) => !isClient(node));
    for (const node of changed) {
      const { driftPpm = driftOf(node) } = step;
      clocks.set(node, { offset: offsetOf(node) + stepTicks, driftPpm, since: at });
    }
    const all = allNodes(cluster.nodes);
    const median = all.map(offsetOf).sort((a, b) => a - b)[Math.floor(all.length / 2)]!;
    const isWrong = (node: Address) =>
      driftOf(node) !== 0 || Math.abs(offsetOf(node) - median) > toleranceTicks;
    const wrong = all.filter(isWrong);
    const lasting = wrong.length === 0 ? [] : [impairment(step, wrong, steps[i + 1]?.at)];
    return [impairment(step, changed, at), ...lasting];
  });
}

/** Returns the impairments that have no duration. */
function disturbances(faults: readonly ResolvedFault[]): Impairment[] {
  const largeKeys = new Set<string>();
  return faults.flatMap((step) => {
    if ('lose' in step) return impairment(step, [step.lose.from], step.at);
    if ('clone' in step) return impairment(step, nodesIn(step.clone), step.at);
    if (!('burst' in step)) return [];
    // A client that sends a burst on large values may be slowed down until its calls time out.
    const { burst, keys = DEFAULT_BURST_KEYS, valueBytes = 0 } = step;
    if (valueBytes > SMALL_BYTES) for (const key of keys) largeKeys.add(key);
    return keys.some((key) => largeKeys.has(key)) ? impairment(step, burst, step.at) : [];
  });
}

/**
 * Returns the hosts to blame for a fault between groups: those of every group but the one with the
 * most nodes, or of all groups if there is a tie.
 */
function outsideLargest(targets: readonly Target[]): Address[] {
  const groups = targets.map(nodesIn);
  const sizes = groups.map((group) => group.filter((host) => !isClient(host)).length);
  const most = Math.max(...sizes);
  const largest = sizes.indexOf(most) === sizes.lastIndexOf(most) ? sizes.indexOf(most) : -1;
  return groups.filter((_, i) => i !== largest).flat();
}
