/** Finds the last fault of a run, from which a written `within` is measured. */

import { formatDuration, formatTime } from '../../common/time-format';
import type { RunRecord } from '../../history/run';
import type { PendingProblem } from '../../history/verdict';
import { isClient } from '../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import { hasEffect } from '../../scenario/model/fault-traits';

export class LastFault implements EventSink {
  readonly kinds = ['started', 'crashed', 'stopped', 'paused', 'resumed', 'changed'] as const;
  private time = 0;

  on(event: ViewFor<LastFault>): void {
    if (!isClient(event.node) && !isBackup(event)) this.time = event.time;
  }

  timeIn(run: RunRecord): number {
    return Math.max(this.time, lastSilentFault(run));
  }
}

/** A backup is recorded as a change, but disturbs nothing. */
export function isBackup(event: EventView): boolean {
  return event.kind === 'changed' && event.data.fault === 'backup';
}

/** The window of `network.loss` has no events, nor has a ring request that reached no node. */
export function lastSilentFault({ plan, scenario }: RunRecord): number {
  return Math.max(
    plan.faults.findLast((step) => hasEffect(step, 'ring'))?.at ?? 0,
    ...lossTicksOf(scenario).filter((tick) => tick < scenario.durationTicks),
  );
}

/** Returns the ticks at which `network.loss` begins and ends, if it loses anything. */
export function lossTicksOf({ network: { loss } }: RunRecord['scenario']): number[] {
  return loss?.probability ? [loss.firstTick, loss.lastTick + 1] : [];
}

/** A written `within`, and the last fault, from which it counts. */
export class WrittenDeadline {
  /** The shortest run that includes the deadline. */
  readonly decidedAt: number;

  constructor(
    private readonly lastFault: number,
    private readonly withinTicks: number,
    private readonly tickMicros?: number,
  ) {
    this.decidedAt = lastFault + withinTicks + 1;
  }

  /** Returns a problem if the cluster reached its final state after the deadline. */
  missedBy(what: string, { time, event }: Moment): PendingProblem[] {
    const { lastFault, withinTicks, tickMicros, decidedAt } = this;
    if (time < decidedAt) return [];
    const when = `${formatDuration(time - lastFault, tickMicros)} after the last fault at ${formatTime(lastFault, tickMicros)}`;
    const description = `${what} ${when} (limit: ${formatDuration(withinTicks, tickMicros)})`;
    return [{ code: 'late', description, event, decidedAt }];
  }
}

export interface Moment {
  readonly time: number;
  readonly event: number;
}
