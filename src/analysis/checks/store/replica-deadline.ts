/**
 * Judges the `within` of `replicated` and `replicasAgree` over the whole run. At each tick, the
 * replicas must have caught up with the state that a key had `within` earlier. Later writes
 * therefore neither fail the check while they spread, nor hide a missed deadline.
 */

import { formatTime } from '../../../common/time-format';
import type { PendingProblem, Problem } from '../../../history/verdict';
import { eventKey, type EventSink, type ViewFor } from '../../../host/base/events';
import type { KeyReplication, ReplicaTracker } from '../../state/replica-tracker';

/**
 * Describes how a key's replicas lag behind an earlier state, if they do.
 * `until` is the first tick at which that no longer matters, because the value has expired.
 */
export type FindLag = (
  copies: ReplicaTracker,
  key: string,
  due: KeyReplication,
) => (Problem & { readonly until?: number }) | undefined;

/** The time that replicas get to converge. */
export interface Timing {
  readonly ticks: number;
  /** Extra time for views to merge if a live node was removed by mistake. */
  readonly mergeTicks?: number;
  /** With a written `within`, the tick from which it counts, and the keys that have missed it. */
  readonly lastFault?: number;
  readonly missed?: readonly PendingProblem[];
}

export function allowedTicks(copies: ReplicaTracker, { ticks, mergeTicks = 0 }: Timing): number {
  return ticks + (copies.hasDiverged ? mergeTicks : 0);
}

/** Adds the missed deadlines to the problems at the end of the run. */
export function withMissed(
  open: readonly PendingProblem[],
  { missed = [] }: Timing,
): PendingProblem[] {
  const keys = new Set(missed.map(({ key }) => key));
  return [...missed, ...open.filter(({ key }) => !keys.has(key))];
}

interface KeyHistory {
  /** The first tick that has not been judged. */
  from: number;
  /** The state that is due, and all later ones. */
  readonly states: KeyReplication[];
  /** The lag at the latest tick that had one. */
  lag?: Problem & { readonly event: number; readonly time: number };
}

export class ReplicaDeadline implements EventSink {
  readonly kinds: ReplicaTracker['kinds'];
  private readonly histories = new Map<string, KeyHistory>();

  /** `copies` gets its events from this sink, which inspects it before each change. */
  constructor(
    private readonly copies: ReplicaTracker,
    private readonly findLag: FindLag,
    private readonly withinTicks: number,
    private readonly tickMicros?: number,
  ) {
    this.kinds = copies.kinds;
  }

  on(event: ViewFor<ReplicaTracker>): void {
    const key = eventKey(event);
    if (key !== undefined) this.judgeUntil(key, event.time);
    for (const each of this.copies.keysAffectedBy(event) ?? [])
      this.judgeUntil(each.key, event.time);
    this.copies.on(event);
  }

  /** Returns the keys that have missed the deadline. */
  missed(lastFault: number, now: number): PendingProblem[] {
    return [...this.copies.keys.keys()].flatMap((key) => {
      const lag = this.judgeUntil(key, now)?.lag;
      if (lag === undefined || lag.time < lastFault + this.withinTicks) return [];
      const { code, description, event, time } = lag;
      const when = time + 1 < now ? `until ${formatTime(time + 1, this.tickMicros)}, ` : '';
      return { code, key, description: when + description, event, decidedAt: 0 };
    });
  }

  /** Judges the ticks before `end`, during which the key has had its current state. */
  private judgeUntil(key: string, end: number): KeyHistory | undefined {
    const state = this.copies.keys.get(key);
    if (state === undefined) return undefined;
    const history = this.histories.getOrInsertComputed(key, () => ({
      from: state.changedAt,
      states: [],
    }));
    const { states } = history;
    if (history.from < end)
      states.push({ ...state, held: new Map(state.held), changedAt: history.from });
    const dueAt = (i: number) => (states[i]?.changedAt ?? Infinity) + this.withinTicks;
    while (history.from < end && dueAt(0) < end) {
      const lag = this.findLag(this.copies, key, states[0]!);
      const time = Math.min(end, dueAt(1), lag?.until ?? end, this.copies.unknownSince) - 1;
      if (lag !== undefined && time >= Math.max(history.from, dueAt(0)))
        history.lag = { ...lag, event: states[0]!.writtenBy, time };
      if (dueAt(1) >= end) break;
      states.shift();
    }
    history.from = end;
    return history;
  }
}
