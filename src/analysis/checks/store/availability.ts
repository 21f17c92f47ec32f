/**
 * Availability check: requires a minimum fraction of the finished operations to be answered. An
 * operation is answered if it succeeded or returned "key not found" or "key exists". Other failures
 * (disk full, no quorum) and unknown outcomes count as unanswered. So does an operation that is
 * overdue when the run ends, if it has also waited longer than any answered one. Until then a retry
 * may well succeed, so a correct cluster on a lossy network must not fail because of it.
 *
 * The outcome of a client's operation is taken from the client. An operation that the scenario
 * submits directly to a node has no client, so its outcome is taken from the coordinator. It starts
 * at the time of its step, even if the coordinator is down or paused. If the check has a time window,
 * it counts the operations that started in that window.
 */

import type { Address } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { isAnswered } from '../../../history/operation-span';
import { requestKey, type RequestKey } from '../../../history/request-key';
import { type RawVerdict, pass, reportProblem } from '../../../history/verdict';
import type { CheckOptions } from '../../../scenario/generated/validators';
import { formatTime } from '../../../common/time-format';
import type { OverdueTest, PendingOperation } from '../../measures/overdue';
import type { ResolvedOperation } from '../../../scenario/parts/workload';
import { Tally } from '../violations';
import { isPreload } from '../../../hash-table/messages/request-numbers';

const CHECK = 'availability';
/**
 * Placeholder coordinator address for operations issued by clients. It matches no node, so a node
 * crash never marks these operations as abandoned.
 */
const CLIENT = 0;
/** Percentages such as 99.9% have no exact binary form. */
const ROUNDING_ERROR = 2 * Number.EPSILON;

interface InFlightOperation extends PendingOperation {
  /** `CLIENT` if a client issued the operation. */
  readonly coordinator: Address;
}

interface ScriptedOperation {
  readonly since: number;
  readonly end?: { readonly time: number; readonly isAnswered: boolean } | undefined;
}

class Counts {
  ended = 0;
  answered = 0;
  /** The longest time that an answered operation took. */
  slowestTicks = 0;

  add(ticks: number, isAnswered: boolean): void {
    this.ended++;
    if (!isAnswered) return;
    this.answered++;
    this.slowestTicks = Math.max(this.slowestTicks, ticks);
  }
}

export class AvailabilityCheck implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered', 'crashed', 'stopped'] as const;
  private readonly inFlight = new Map<RequestKey, InFlightOperation>();
  private readonly ofClients = new Counts();
  /** The scripted operations that a node has begun. Only the run's plan shows when each was due. */
  private readonly scripted = new Map<RequestKey, ScriptedOperation>();

  /** @param onEnd called for each counted operation, with its result or its coordinator's crash */
  constructor(
    private readonly options: CheckOptions['availability'],
    private readonly tickMicros?: number,
    private readonly onEnd?: (id: RequestKey, event: EventView, isAnswered: boolean) => void,
  ) {}

  on(event: ViewFor<AvailabilityCheck>): void {
    const { kind, node, data } = event;
    if (kind === 'crashed' || kind === 'stopped') {
      this.abandon(event);
      return;
    }
    const isClientEvent = kind === 'asked' || kind === 'answered';
    // Count a client's operation once, from the client's own events, and ignore the coordinator's
    // events for each attempt.
    if (isClientEvent !== data.client > 0 || isPreload(data)) return;
    const id = requestKey(data);
    if (kind === 'asked' || kind === 'invoked') {
      const coordinator = isClientEvent ? CLIENT : node;
      this.inFlight.set(id, { client: data.client, since: event.time, coordinator });
      if (!isClientEvent) this.scripted.set(id, { since: event.time });
    } else this.end(id, event, isAnswered(data));
  }

  overdue(isOverdue: OverdueTest): [RequestKey, PendingOperation][] {
    return [...this.inFlight].filter(([, each]) => this.isInWindow(each.since) && isOverdue(each));
  }

  /** Returns the steps that no node has begun, except those that may still begin in time. */
  unreceived(steps: readonly ResolvedOperation[], isOverdue: OverdueTest): ResolvedOperation[] {
    return steps.filter(
      ({ request, at, coordinator }) =>
        this.isInWindow(at) &&
        !this.scripted.has(requestKey({ client: 0, request })) &&
        (coordinator === undefined || isOverdue({ client: 0, since: at })),
    );
  }

  verdict(
    now = 0,
    isOverdue: OverdueTest = () => false,
    steps: readonly ResolvedOperation[] = [],
  ): RawVerdict {
    const { options } = this;
    const counts = Object.assign(new Counts(), this.ofClients);
    const overdue = this.overdue(isOverdue).flatMap(([, { client, since }]) =>
      client > 0 ? since : [],
    );
    for (const { since, end } of this.scriptedOperations(steps)) {
      if (end !== undefined) counts.add(end.time - since, end.isAnswered);
      else if (isOverdue({ client: 0, since })) overdue.push(since);
    }
    const { answered, slowestTicks } = counts;
    const stuck = overdue.filter((since) => since + slowestTicks < now).length;
    const tally = new Tally();
    tally.examined = counts.ended + stuck;
    tally.excuse('that a retry might still answer', overdue.length - stuck);
    const { firstTick, lastTick } = options;
    const hasWindow = firstTick !== undefined || lastTick !== undefined;
    const end =
      lastTick === undefined ? 'the end of the run' : formatTime(lastTick, this.tickMicros);
    const window = ` that began between ${formatTime(firstTick ?? 0, this.tickMicros)} and ${end}`;
    const which = `operations${hasWindow ? window : ''}`;
    const reason = `${answered} of ${tally.examined} ${which} were answered`;
    const isBelow = answered < (options.atLeast - ROUNDING_ERROR) * tally.examined;
    const found = isBelow
      ? reportProblem(CHECK, 'fail', 'belowLimit', reason)
      : pass(CHECK, reason);
    return tally.conclude(found, 'operations finished');
  }

  private scriptedOperations(steps: readonly ResolvedOperation[]): ScriptedOperation[] {
    const all = new Map(this.scripted);
    for (const { request, at, coordinator } of steps) {
      const id = requestKey({ client: 0, request });
      const end = coordinator === undefined ? { time: at, isAnswered: false } : all.get(id)?.end;
      all.set(id, { since: at, end });
    }
    return [...all.values()].filter(({ since }) => this.isInWindow(since));
  }

  private end(id: RequestKey, event: EventView, isAnswered: boolean): void {
    const operation = this.inFlight.get(id);
    if (operation === undefined) return;
    this.inFlight.delete(id);
    const { client, since } = operation;
    if (client <= 0) this.scripted.set(id, { since, end: { time: event.time, isAnswered } });
    if (!this.isInWindow(since)) return;
    if (client > 0) this.ofClients.add(event.time - since, isAnswered);
    this.onEnd?.(id, event, isAnswered);
  }

  private isInWindow(time: number): boolean {
    const { firstTick = 0, lastTick = Infinity } = this.options;
    return time >= firstTick && time <= lastTick;
  }

  /**
   * Handles a node going down: counts the operations that the scenario submitted directly to it,
   * and that are still in flight, as unanswered.
   */
  private abandon(event: EventView): void {
    for (const [id, { coordinator }] of this.inFlight)
      if (coordinator === event.node) this.end(id, event, false);
  }
}
