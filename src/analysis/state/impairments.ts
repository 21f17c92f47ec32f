/**
 * Derives from a run's fault steps when each host was impaired by a link, disk or clock fault. The
 * hosts that no impairment names can all reach each other.
 */

import { type Address, isClient } from '../../node/base/address';
import { SMALL_BYTES } from '../../node/data/record-size';
import { isIncident, type ResolvedFault, type Target } from '../../scenario/model/fault-plan';
import type { Scenario } from '../../scenario/model/scenario';
import { typicalTicks } from '../../simulation/network/delay';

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
  readonly cause: ResolvedFault | 'down' | 'paused' | 'starting';
}

export interface Slowdown {
  readonly of: 'link' | 'slowTicks' | 'slowSyncTicks';
  readonly ticks: number;
}

type StepOf<K extends string> = Extract<ResolvedFault, Readonly<Record<K, unknown>>>;

/** @param faults the steps that the run has executed, in order */
export function impairmentsOf(faults: readonly ResolvedFault[], scenario: Scenario): Impairment[] {
  const timeline = new Timeline(scenario.cluster);
  for (const step of faults) timeline.apply(step);
  return timeline.all;
}

/** The least bandwidth of a healthy node, in bytes per 1,000 ticks. */
export function healthyBandwidthOf({ store }: Scenario['cluster']): number {
  return Math.ceil((1_000 * BYTES_PER_TIMEOUT) / (store?.operationTimeoutTicks ?? 1));
}

class Timeline {
  readonly all: Impairment[] = [];
  /** The impairments that have not ended, by the setting that ends them. */
  private readonly open = new Map<string, Impairment>();
  private readonly clocks = new Map<Address, { offset: number; driftPpm: number; at: number }>();
  private readonly largeKeys = new Set<string>();

  constructor(private readonly cluster: Scenario['cluster']) {}

  apply(step: ResolvedFault): void {
    if ('partition' in step) this.set(`link ${step.id}`, step, outsideLargest(step.partition));
    else if ('link' in step) this.onLink(step);
    else if ('heal' in step) this.onHeal(step);
    else if ('disk' in step) this.onDisk(step);
    else if ('clock' in step) this.onClock(step);
    else if ('stop' in step)
      for (const node of listed(step.stop)) this.set(`boot ${node}`, step, [node]);
    else if ('start' in step)
      for (const node of listed(step.start)) this.set(`boot ${node}`, step, []);
    else if ('burst' in step) this.onBurst(step);
    else if ('lose' in step) this.disturb(step, [step.lose.from]);
    else if (isIncident(step) && 'clone' in step) this.disturb(step, listed(step.clone));
  }

  private onLink(step: StepOf<'link'>): void {
    const { from, to, link } = step;
    const isAmple = (link.bandwidth ?? 0) >= healthyBandwidthOf(this.cluster);
    if (isAmple && Object.keys(link).length === 1) return;
    const ends = [from, to].filter((end) => end !== undefined);
    const hosts = ends.length === 2 ? outsideLargest(ends) : ends[0] && listed(ends[0]);
    const isDelay = link.delay !== undefined && Object.keys(link).length === 1;
    const slowdown = isDelay
      ? ({ of: 'link', ticks: 2 * typicalTicks(link.delay) } as const)
      : undefined;
    this.set(`link ${step.id}`, step, hosts ?? 'all', slowdown);
  }

  /** A client that sends a burst on large values may be slowed down until its calls time out. */
  private onBurst(step: StepOf<'burst'>): void {
    const { burst, keys = ['hot'], valueBytes = 0 } = step;
    if (valueBytes > SMALL_BYTES) for (const key of keys) this.largeKeys.add(key);
    if (keys.some((key) => this.largeKeys.has(key))) this.disturb(step, burst);
  }

  private onHeal(step: StepOf<'heal'>): void {
    const name = `link ${step.heal}`;
    for (const each of [...this.open.keys()])
      if (each === name || each.startsWith(`${name} #`)) this.set(each, step, []);
  }

  private onDisk(step: StepOf<'disk'>): void {
    const { slowTicks, slowSyncTicks, stallTicks, fails, full, rot } = step;
    for (const node of listed(step.disk)) {
      const set = (name: string, amount: number | undefined, slowdown?: Slowdown) => {
        if (amount !== undefined)
          this.set(`${name} ${node}`, step, amount > 0 ? [node] : [], slowdown);
      };
      // A durable write is an append and an fsync.
      set('slow', slowTicks, { of: 'slowTicks', ticks: 2 * (slowTicks ?? 0) });
      set('slowSync', slowSyncTicks, { of: 'slowSyncTicks', ticks: slowSyncTicks ?? 0 });
      set('stall', stallTicks);
      set('fails', fails?.length);
      set('full', full === undefined ? undefined : Number(full));
      // A node is certain to notice a corrupt file only when it starts.
      if (rot !== undefined) set('boot', 1);
    }
  }

  /** A clock is impaired while it drifts, and while it differs from those of most nodes. */
  private onClock(step: StepOf<'clock'>): void {
    const { at, stepTicks = 0, driftPpm } = step;
    const nodes = listed(step.clock).filter((node) => !isClient(node));
    for (const node of nodes) {
      const offset = this.offsetOf(node, at) + stepTicks;
      this.clocks.set(node, {
        offset,
        driftPpm: driftPpm ?? this.clocks.get(node)?.driftPpm ?? 0,
        at,
      });
    }
    this.disturb(step, nodes);
    const all = Array.from({ length: this.cluster.nodes }, (_, i) => i + 1);
    const offsets = all.map((node) => this.offsetOf(node, at)).sort((a, b) => a - b);
    const median = offsets[Math.floor(offsets.length / 2)]!;
    const toleranceTicks = (this.cluster.store?.maxClockOffsetTicks ?? 0) / 4;
    const isWrong = (node: Address) =>
      (this.clocks.get(node)?.driftPpm ?? 0) !== 0 ||
      Math.abs(this.offsetOf(node, at) - median) > toleranceTicks;
    this.set('clocks', step, all.filter(isWrong));
  }

  private offsetOf(node: Address, now: number): number {
    const { offset = 0, driftPpm = 0, at = 0 } = this.clocks.get(node) ?? {};
    return offset + ((now - at) * driftPpm) / 1_000_000;
  }

  /** Ends the impairment with this name, and begins a new one unless `hosts` is empty. */
  private set(
    name: string,
    cause: ResolvedFault,
    hosts: Impairment['hosts'],
    slowdown?: Slowdown,
  ): void {
    const earlier = this.open.get(name);
    // Messages and disk operations that began before the end are still slow.
    if (earlier !== undefined) earlier.until = cause.at + (earlier.slowdown?.ticks ?? 0);
    this.open.delete(name);
    if (hosts.length === 0) return;
    const impairment = { hosts, from: cause.at, until: Infinity, slowdown, cause };
    this.open.set(name, impairment);
    this.all.push(impairment);
  }

  private disturb(cause: ResolvedFault, hosts: readonly Address[]): void {
    this.all.push({ hosts, from: cause.at, until: cause.at, cause });
  }
}

/**
 * Returns the hosts to blame for a fault between groups: those of every group but the one with the
 * most nodes, or of all groups if there is a tie.
 */
function outsideLargest(targets: readonly Target[]): Address[] {
  const groups = targets.map(listed);
  const sizes = groups.map((group) => group.filter((host) => !isClient(host)).length);
  const most = Math.max(...sizes);
  const largest = sizes.indexOf(most) === sizes.lastIndexOf(most) ? sizes.indexOf(most) : -1;
  return groups.filter((_, i) => i !== largest).flat();
}

function listed(target: Target): readonly Address[] {
  return 'nodes' in target ? target.nodes : [];
}
