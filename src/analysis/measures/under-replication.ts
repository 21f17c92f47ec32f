/**
 * Measures for how long keys are under-replicated: one of a key's N replicas is down, or lacks its
 * acknowledged value. With W < N, every write causes such a shortage while it spreads, which would
 * hide stabilization. A shortage that ends within the operation timeout therefore counts only from
 * the tick at which a node or the ring changes, if there is one.
 */

import { type EventSink, hasKind, type ViewFor } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { type KeyReplication, ReplicaTracker } from '../state/replica-tracker';
import { StreamedKeys } from './streamed-keys';

interface Shortage {
  readonly since: number;
  /** The first tick of the shortage at which a node or the ring changed. */
  readonly disturbance: Disturbance;
  expiresAt: number;
  /** Whether its start has been added to `steps`. */
  isCounted: boolean;
}

/** Shortages share this object, so that a disturbance need not visit them. */
interface Disturbance {
  /** Infinity until it occurs. */
  at: number;
}

const DISTURBANCES = ['started', 'crashed', 'stopped', 'recovered', 'ringChanged'] as const;

export class UnderReplication implements EventSink {
  readonly kinds: readonly [...ReplicaTracker['kinds'], 'storageDamaged'];
  readonly tracker: ReplicaTracker;
  /** It shares the tracker, which is expensive. */
  readonly streamed: StreamedKeys;
  /** False once the records of a transparent store have been unknown. The results are then wrong. */
  isExact = true;
  private readonly copies: number;
  private readonly timeoutTicks: number;
  private readonly shortages = new Map<KeyReplication, Shortage>();
  /** The tick in progress. Keys are judged at the end of each tick. */
  private tick = 0;
  /** What the tick has changed. Judging a key twice is harmless, and cheaper than a set. */
  private touched: KeyReplication[] = [];
  private isDisturbed = false;
  private nextDisturbance: Disturbance = { at: Infinity };
  /** The changes in the number of keys, by tick, that are not yet part of `total`. */
  private readonly steps = new Map<number, number>();
  private readonly total = { until: 0, keys: 0, ticks: 0, peakKeys: 0 };

  /** @param onChange receives the number of under-replicated keys, in the order of time */
  constructor(
    scenario: Scenario,
    private readonly onChange?: (time: number, keys: number) => void,
  ) {
    const { cluster } = scenario;
    const { replicas, operationTimeoutTicks } = cluster.store!;
    this.tracker = ReplicaTracker.of(scenario);
    this.tracker.onUpdate = (key) => this.touched.push(key);
    this.streamed = new StreamedKeys(this.tracker);
    this.kinds = [...this.tracker.kinds, 'storageDamaged'];
    this.copies = Math.min(replicas, cluster.nodes);
    this.timeoutTicks = operationTimeoutTicks;
  }

  on(event: ViewFor<UnderReplication>): void {
    if (event.time > this.tick) {
      this.endTick();
      this.tick = event.time;
      // A shortage that began before this horizon is known to count or not.
      const horizon = this.tick - this.timeoutTicks;
      if (horizon > this.total.until + this.timeoutTicks && this.steps.size > this.shortages.size)
        this.sumUntil(horizon);
    }
    if (event.kind !== 'storageDamaged') this.tracker.on(event);
    this.isExact &&= this.tracker.isCurrent;
    this.streamed.on(event);
    this.isDisturbed ||= hasKind(event, DISTURBANCES);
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
    for (const key of this.touched) this.judge(key);
    this.touched = [];
    if (!this.isDisturbed) return;
    this.isDisturbed = false;
    this.nextDisturbance.at = this.tick;
    this.nextDisturbance = { at: Infinity };
  }

  private judge(key: KeyReplication): void {
    const { tick, shortages } = this;
    const { isWritten, expiresAt, underReplicatedSince } = key;
    const isShort =
      isWritten &&
      tick < expiresAt &&
      (underReplicatedSince !== undefined || this.lacksLiveReplica(key));
    const known = shortages.get(key);
    const isOver = known !== undefined && (!isShort || known.expiresAt < tick);
    if (isOver) this.close(key, known, tick);
    if (!isShort) return;
    if (known !== undefined && !isOver) known.expiresAt = expiresAt;
    else {
      const disturbance = this.nextDisturbance;
      shortages.set(key, { since: tick, disturbance, expiresAt, isCounted: false });
    }
  }

  private lacksLiveReplica({ key, point }: KeyReplication): boolean {
    const { placement, up } = this.tracker;
    const replicas = placement.replicasOf(key, point);
    return replicas.length < this.copies || replicas.some((node) => !up.has(node));
  }

  private close(
    key: KeyReplication,
    { since, disturbance, expiresAt, isCounted }: Shortage,
    time: number,
  ): void {
    this.shortages.delete(key);
    const end = Math.min(time, expiresAt);
    const start = end - since > this.timeoutTicks ? since : disturbance.at;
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
