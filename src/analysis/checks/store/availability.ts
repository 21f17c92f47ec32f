/**
 * Availability check: requires a minimum fraction of the finished operations to be answered. An
 * operation is answered if it succeeded or returned "key not found" or "key exists". Other failures
 * (disk full, no quorum) and unknown outcomes count as unanswered. So does an operation that is
 * overdue when the run ends, if it has also waited longer than any answered one. Until then a retry
 * may well succeed, so a correct cluster on a lossy network must not fail because of it.
 *
 * The outcome of a client's operation is taken from the client. An operation that the scenario
 * submits directly to a node has no client, so its outcome is taken from the coordinator. If the
 * check has a time window, it counts the operations that started in that window.
 */

import type { Address } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { isAnswered } from '../../../history/operation-span';
import { requestKey, type RequestKey } from '../../../history/request-key';
import { type RawVerdict, nothingToCheck, pass, reportProblem } from '../../../history/verdict';
import type { CheckOptions } from '../../../scenario/generated/validators';
import { formatTime } from '../../../common/time-format';
import type { OverdueTest, PendingOperation } from '../../measures/overdue';

const CHECK = 'availability';
/**
 * Placeholder coordinator address for operations issued by clients. It matches no node, so a node
 * crash never marks these operations as abandoned.
 */
const CLIENT = 0;

interface InFlightOperation extends PendingOperation {
  /** `CLIENT` if a client issued the operation. */
  readonly coordinator: Address;
}

export class AvailabilityCheck implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered', 'crashed', 'stopped'] as const;
  private readonly inFlight = new Map<RequestKey, InFlightOperation>();
  private ended = 0;
  private answered = 0;
  /** The longest time that an answered operation took. */
  private slowestTicks = 0;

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
    if (isClientEvent !== data.client > 0) return;
    const id = requestKey(data);
    if (kind === 'asked' || kind === 'invoked') {
      const coordinator = isClientEvent ? CLIENT : node;
      if (this.isInWindow(event.time))
        this.inFlight.set(id, { client: data.client, since: event.time, coordinator });
      return;
    }
    const operation = this.inFlight.get(id);
    if (operation === undefined) return;
    this.inFlight.delete(id);
    this.ended++;
    if (isAnswered(data)) {
      this.answered++;
      this.slowestTicks = Math.max(this.slowestTicks, event.time - operation.since);
    }
    this.onEnd?.(id, event, isAnswered(data));
  }

  overdue(isOverdue: OverdueTest): [RequestKey, PendingOperation][] {
    return [...this.inFlight].filter(([, operation]) => isOverdue(operation));
  }

  verdict(now = 0, isOverdue: OverdueTest = () => false): RawVerdict {
    const { answered, options } = this;
    const overdue = this.overdue(isOverdue);
    const stuck = overdue.filter(([, { since }]) => since + this.slowestTicks < now).length;
    const ended = this.ended + stuck;
    const { firstTick, lastTick } = options;
    const hasWindow = firstTick !== undefined || lastTick !== undefined;
    const end =
      lastTick === undefined ? 'the end of the run' : formatTime(lastTick, this.tickMicros);
    const window = ` that began between ${formatTime(firstTick ?? 0, this.tickMicros)} and ${end}`;
    const which = `operations${hasWindow ? window : ''}`;
    const open = overdue.length - stuck;
    const waiting = open === 0 ? '' : `, not counting ${open} that a retry might still answer`;
    const reason = `${answered} of ${ended} ${which} were answered${waiting}`;
    if (ended === 0) return nothingToCheck(CHECK, 'operations finished');
    if (answered >= options.atLeast * ended) return pass(CHECK, reason);
    return reportProblem(CHECK, 'fail', 'belowLimit', reason);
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
    for (const [id, { coordinator }] of this.inFlight) {
      if (coordinator !== event.node) continue;
      this.inFlight.delete(id);
      this.ended++;
      this.onEnd?.(id, event, false);
    }
  }
}
