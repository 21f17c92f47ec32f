/**
 * Defines "during the faults". From the first fault step on, a fault is active while:
 *
 * - a node that has run is stopping, down or paused, or has started but cannot serve yet;
 * - a ring change is being agreed or is pending;
 * - a rolling restart is between two of its turns;
 * - a step's change to links, load, a disk or a clock's rate lasts, or a window of `network.loss`.
 *
 * Any other step, such as a jump of a clock, has no duration. Every fault counts for at least a
 * second, so that it has operations to show, and one that never ends lasts until the end of the run.
 * `backup`, `act` and `repair` are not faults. A node can serve once it has passed its startup checks,
 * replayed its WAL and, with an operator-managed ring, rebuilt any lost data.
 */

import { groupsOf } from '../../common/group-by';
import type { RingChangedEvent } from '../../hash-table/ring/consensus/ring-events';
import type { RunRecord } from '../../history/run';
import { type Address, isClient } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import type { ResolvedFault, Target } from '../../scenario/model/fault-plan';
import { hasEffect, hasTargets, targetOf } from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { healableIds, isExecutionOf, withoutRepetition } from '../../scenario/model/step-ids';
import { nodesIn } from './fault-steps';
import { faultTimeline } from './fault-timeline';
import { NodeConditions } from './node-conditions';

/** A span of ticks, which includes `from` and excludes `until`. */
export interface TickSpan {
  readonly from: number;
  readonly until: number;
}

/** A tick without a length counts as a second. */
export function ticksPerSecondOf({ tickMicros = 1e6 }: Scenario): number {
  return 1e6 / tickMicros;
}

type RingNames = Pick<RingChangedEvent, 'epoch' | 'added' | 'taken' | 'moving'>;

/** Stands for the ring among the addresses of nodes. */
const RING = 0;

export class FaultSpans implements EventSink {
  readonly kinds;
  private readonly nodes: NodeConditions;
  private readonly stopping = new Set<Address>();
  private readonly impairedSince = new Map<Address, number>();
  private readonly ended: TickSpan[] = [];
  private ring: RingNames = { epoch: 0, added: [], taken: [], moving: [] };
  /** When the owners accepted or rejected a change for a node, or completed it. */
  private readonly decisions: { readonly member: Address; readonly time: number }[] = [];

  constructor(cluster: Scenario['cluster']) {
    this.nodes = new NodeConditions(cluster);
    this.kinds = [...this.nodes.kinds, 'ringChanged', 'moveRefused'] as const;
  }

  on(event: EventView): void {
    const { kind, node, time, data } = event;
    if (kind === 'ringChanged') this.onRingChanged(data, time);
    else if (kind === 'moveRefused') this.decisions.push({ member: data.member, time });
    else if (kind !== 'served' || this.impairedSince.has(node)) this.onNodeEvent(event);
  }

  private onRingChanged(ring: RingNames, time: number): void {
    if (ring.epoch <= this.ring.epoch) return;
    for (const list of ['added', 'taken', 'moving'] as const) {
      const before = this.ring[list];
      const after = ring[list];
      for (const member of [...before, ...after])
        if (before.includes(member) !== after.includes(member))
          this.decisions.push({ member, time });
    }
    this.ring = ring;
    this.update(RING, time, ring.moving.length > 0);
  }

  private onNodeEvent(event: EventView): void {
    const { kind, node, time, data } = event;
    const { nodes, stopping } = this;
    nodes.on(event);
    if (isClient(node) || nodes.lifecycles.of(node).length === 0) return;
    if (kind === 'changed' && data.fault === 'stop') stopping.add(node);
    if (kind === 'started') {
      stopping.delete(node);
      // A new node changes the ring, even if it can serve at once.
      this.update(node, time, true);
    }
    this.update(node, time, stopping.has(node) || !nodes.isUp(node) || nodes.of(node).length > 0);
  }

  /** Returns the times in which some fault was active, in order and without overlaps. */
  finish({ scenario, plan, counts }: RunRecord): TickSpan[] {
    const end = counts.ticks ?? scenario.durationTicks;
    const steps = plan.faults.filter(
      (step) => hasTargets(step) && !isHarmless(step) && !describesNetwork(step, plan.faults),
    );
    const losses = lossWindowOf(scenario);
    const first = Math.min(steps[0]?.at ?? Infinity, losses[0]?.from ?? Infinity);
    const open = Array.from(this.impairedSince.values(), (from) => ({ from, until: end }));
    const second = Math.ceil(ticksPerSecondOf(scenario));
    const spans = [
      ...this.ended,
      ...open,
      ...spansOfSteps(steps),
      ...steps.flatMap((step) => this.agreementOn(step)),
      ...rollingRestarts(steps, scenario),
      ...losses,
    ]
      .filter(({ until }) => until >= first)
      .map((span) => {
        const from = Math.max(first, span.from);
        return { from, until: Math.min(end, Math.max(span.until, from + second)) };
      });
    return merged(spans.filter(({ from }) => from < end));
  }

  /** Returns the time from a step's request for a ring change to the decision, if one followed. */
  private agreementOn(step: ResolvedFault): TickSpan[] {
    if (!hasEffect(step, 'ring')) return [];
    const target = targetOf(step) as Address | Target;
    const members = typeof target === 'number' ? [target] : nodesIn(target);
    const decision = this.decisions.find(
      ({ member, time }) => time >= step.at && members.includes(member),
    );
    return decision === undefined ? [] : [{ from: step.at, until: decision.time }];
  }

  private update(subject: Address, time: number, isImpaired: boolean): void {
    const from = this.impairedSince.get(subject);
    if (isImpaired) this.impairedSince.set(subject, from ?? time);
    else if (from !== undefined) {
      this.impairedSince.delete(subject);
      this.ended.push({ from, until: time });
    }
  }
}

function isHarmless(step: ResolvedFault): boolean {
  return 'backup' in step || 'act' in step || 'repair' in step;
}

/** Links that have a setting for the whole run, such as a bandwidth, are not faulty unless blocked. */
function describesNetwork(step: ResolvedFault, all: readonly ResolvedFault[]): boolean {
  if (!('link' in step) || step.at > 0 || step.link.cut || step.link.hold) return false;
  const names = healableIds(step.id);
  return !all.some((later) => 'heal' in later && names.includes(later.heal));
}

function spansOfSteps(steps: readonly ResolvedFault[]): TickSpan[] {
  const changes = faultTimeline(steps).map(({ step, endedBy }) => {
    const isInstant = 'stepTicks' in step || 'rot' in step;
    return { from: step.at, until: isInstant ? step.at : (endedBy?.at ?? Infinity) };
  });
  // These steps may only end a fault. If they begin one, the timeline or the events have it.
  const mayEnd = (step: ResolvedFault) =>
    'start' in step || hasEffect(step, 'resume', 'heal', 'device');
  const others = steps.filter((step) => !mayEnd(step));
  return [...changes, ...others.map(({ at }) => ({ from: at, until: at }))];
}

/** Returns the time from the first to the last turn of each execution of a `rollingRestart`. */
function rollingRestarts(steps: readonly ResolvedFault[], { faults }: Scenario): TickSpan[] {
  const ids = faults.filter((step) => 'rollingRestart' in step).map(({ id }) => id);
  const turns = steps.filter(({ id }) => isExecutionOf(id, (name) => ids.includes(name)));
  return groupsOf(turns, ({ id }) => withoutRepetition(id)).map((ofOne) => ({
    from: ofOne[0]!.at,
    until: ofOne.at(-1)!.at,
  }));
}

/** Loss that lasts for the whole run is a property of the network, and not a fault. */
function lossWindowOf({ network: { loss }, durationTicks }: Scenario): TickSpan[] {
  if (!loss?.probability) return [];
  const from = loss.firstTick;
  const until = loss.lastTick + 1;
  return from > 0 || until < durationTicks ? [{ from, until }] : [];
}

function merged(spans: readonly TickSpan[]): TickSpan[] {
  const all: { from: number; until: number }[] = [];
  for (const span of spans.toSorted((a, b) => a.from - b.from)) {
    const last = all.at(-1);
    if (last === undefined || span.from > last.until) all.push({ ...span });
    else last.until = Math.max(last.until, span.until);
  }
  return all;
}
