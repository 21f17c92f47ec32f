/**
 * Measures for how long keys are under-replicated: one of a key's N replicas is down, or lacks its
 * acknowledged value. With W < N, every write causes such a shortage while it spreads, which would
 * hide stabilization. A shortage that ends within the operation timeout therefore counts only from
 * the tick at which a node or the ring changes, if there is one.
 */

import { eventKey, type EventSink, hasKind, type ViewFor } from '../../host/base/events';
import { ringPlan, type Scenario } from '../../scenario/model/scenario';
import { ReplicaTracker } from '../state/replica-tracker';

interface Shortage {
  readonly since: number;
  /** The first tick of the shortage at which a node or the ring changed, or Infinity. */
  disturbedAt: number;
  expiresAt: number;
  /** Whether its start has been added to `steps`. */
  isCounted: boolean;
}

const DISTURBANCES = ['started', 'crashed', 'stopped', 'recovered', 'ringChanged'] as const;

export class UnderReplication implements EventSink {
  readonly kinds: ReplicaTracker['kinds'];
  readonly tracker: ReplicaTracker;
  private readonly copies: number;
  private readonly timeoutTicks: number;
  private readonly shortages = new Map<string, Shortage>();
  /** The tick in progress, and what it has changed. Keys are judged at the end of each tick. */
  private tick = 0;
  private readonly touched = new Set<string>();
  private isDisturbed = false;
  /** The changes in the number of keys, by tick, that are not yet part of `total`. */
  private readonly steps = new Map<number, number>();
  private readonly total = { until: 0, keys: 0, ticks: 0, peakKeys: 0 };

  /** @param onChange receives the number of under-replicated keys, in the order of time */
  constructor(
    { cluster }: Scenario,
    private readonly onChange?: (time: number, keys: number) => void,
  ) {
    const { replicas, operationTimeoutTicks } = cluster.store!;
    this.tracker = new ReplicaTracker(replicas, ringPlan(cluster));
    this.kinds = this.tracker.kinds;
    this.copies = Math.min(replicas, cluster.nodes);
    this.timeoutTicks = operationTimeoutTicks;
  }

  on(event: ViewFor<ReplicaTracker>): void {
    if (event.time > this.tick) {
      this.endTick();
      this.tick = event.time;
      // A shortage that began before this horizon is known to count or not.
      const horizon = this.tick - this.timeoutTicks;
      if (horizon > this.total.until + this.timeoutTicks && this.steps.size > this.shortages.size)
        this.sumUntil(horizon);
    }
    this.tracker.on(event);
    const key = eventKey(event);
    if (key !== undefined) this.touched.add(key);
    else this.isDisturbed ||= hasKind(event, DISTURBANCES);
  }

  /** Call it once. `now` is the first tick that was not run. */
  finish(now: number): Record<'underReplicatedTicks' | 'peakKeys' | 'keysAtEnd', number> {
    this.endTick();
    for (const [key, shortage] of this.shortages) this.close(key, shortage, now);
    this.sumUntil(now);
    const { ticks, peakKeys, keys } = this.total;
    return { underReplicatedTicks: ticks, peakKeys, keysAtEnd: keys };
  }

  private endTick(): void {
    for (const key of this.isDisturbed ? this.tracker.keys.keys() : this.touched) this.judge(key);
    this.touched.clear();
    this.isDisturbed = false;
  }

  private judge(key: string): void {
    const { tracker, tick, shortages } = this;
    const state = tracker.keys.get(key);
    const isShort =
      state?.isWritten === true &&
      tick < state.expiresAt &&
      (state.underReplicatedSince !== undefined || this.lacksLiveReplica(key));
    const known = shortages.get(key);
    if (known !== undefined && (!isShort || known.expiresAt < tick)) this.close(key, known, tick);
    if (!isShort) return;
    const shortage = shortages.get(key) ?? {
      since: tick,
      disturbedAt: Infinity,
      expiresAt: 0,
      isCounted: false,
    };
    shortage.expiresAt = state.expiresAt;
    if (this.isDisturbed) shortage.disturbedAt = Math.min(shortage.disturbedAt, tick);
    shortages.set(key, shortage);
  }

  private lacksLiveReplica(key: string): boolean {
    const replicas = this.tracker.replicasOf(key);
    return replicas.length < this.copies || replicas.some((node) => !this.tracker.up.has(node));
  }

  private close(
    key: string,
    { since, disturbedAt, expiresAt, isCounted }: Shortage,
    time: number,
  ): void {
    this.shortages.delete(key);
    const end = Math.min(time, expiresAt);
    const start = end - since > this.timeoutTicks ? since : disturbedAt;
    if (start >= end) return;
    if (!isCounted) this.addStep(start, 1);
    this.addStep(end, -1);
  }

  private addStep(time: number, keys: number): void {
    this.steps.set(time, (this.steps.get(time) ?? 0) + keys);
  }

  /** Moves the steps before `end` into the totals, so that memory does not grow with the run. */
  private sumUntil(end: number): void {
    const { steps, total, tick } = this;
    for (const [key, shortage] of this.shortages) {
      if (shortage.expiresAt < tick) this.close(key, shortage, tick);
      else if (!shortage.isCounted && shortage.since < end) {
        shortage.isCounted = true;
        this.addStep(shortage.since, 1);
      }
    }
    for (const time of [...steps.keys(), end].sort((a, b) => a - b)) {
      if (total.keys > 0) total.ticks += time - total.until;
      total.until = time;
      if (time === end) return;
      total.keys += steps.get(time)!;
      total.peakKeys = Math.max(total.peakKeys, total.keys);
      steps.delete(time);
      this.onChange?.(time, total.keys);
    }
  }
}
