/**
 * Measures the time in which a node can work. That excludes pauses, slow disks and schedules, which
 * may hold timers and syncs. A slow clock fires timers late, so time counts at the clock's rate.
 */

import type { Address } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import type { Schedule } from '../../scenario/sections/schedule';

/** A node's condition from a tick on. */
interface Condition {
  readonly from: number;
  readonly isPaused: boolean;
  readonly driftPpm: number;
  readonly slowTicks: number;
  readonly slowSyncTicks: number;
  /** When the last disk operation that an earlier fault has delayed can complete. */
  readonly delayedUntil: number;
}

const MILLION = 1_000_000;
const NORMAL: Condition = {
  from: 0,
  isPaused: false,
  driftPpm: 0,
  slowTicks: 0,
  slowSyncTicks: 0,
  delayedUntil: 0,
};

export class RunningTime implements EventSink {
  readonly kinds = ['paused', 'resumed', 'crashed', 'stopped', 'changed'] as const;
  private readonly conditions = new Map<Address, Condition[]>();

  on(event: ViewFor<RunningTime>): void {
    const { kind, node, time } = event;
    const all = this.conditions.get(node) ?? [NORMAL];
    const last = all.at(-1)!;
    const next = { ...last, from: time };
    const change = kind === 'changed' ? event.data : undefined;
    if (change === undefined) next.isPaused = kind === 'paused';
    else if (change.fault === 'clock') next.driftPpm = change.driftPpm ?? last.driftPpm;
    else if (change.fault === 'disk') {
      next.slowTicks = change.slowTicks ?? last.slowTicks;
      next.slowSyncTicks = change.slowSyncTicks ?? last.slowSyncTicks;
      next.delayedUntil = Math.max(last.delayedUntil, time + last.slowTicks + last.slowSyncTicks);
    } else return;
    all.push(next);
    this.conditions.set(node, all);
  }

  /** Returns the tick by which a node has run for `ticks` from `start` on, if nothing more happens. */
  after(node: Address, start: number, ticks: number, schedule: Schedule | undefined): number {
    const all = this.conditions.get(node) ?? [NORMAL];
    const { from: held = Infinity, until: released = Infinity } = schedule ?? {};
    let left = ticks * MILLION;
    for (const [i, condition] of all.entries()) {
      if (condition.isPaused || condition.slowTicks + condition.slowSyncTicks > 0) continue;
      const from = Math.max(start, condition.from, condition.delayedUntil);
      const to = all[i + 1]?.from ?? Infinity;
      const rate = MILLION + Math.min(0, condition.driftPpm);
      for (const [first, last] of [
        [from, Math.min(to, held)],
        [Math.max(from, released), to],
      ] as const) {
        if (first >= last) continue;
        if ((last - first) * rate >= left) return first + Math.ceil(left / rate);
        left -= (last - first) * rate;
      }
    }
    return Infinity;
  }
}
