/**
 * Availability check: requires a minimum fraction of the finished operations to be answered. An
 * operation is answered if it succeeded or returned "key not found" or "key exists". Other failures
 * (disk full, no quorum) and unknown outcomes count as unanswered.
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

const CHECK = 'availability';
/**
 * Placeholder coordinator address for operations issued by clients. It matches no node, so a node
 * crash never marks these operations as abandoned.
 */
const CLIENT = 0;

export class AvailabilityCheck implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered', 'crashed', 'stopped'] as const;
  /** Maps each in-flight operation to its coordinator, or to `CLIENT` if a client issued it. */
  private readonly inFlight = new Map<RequestKey, Address>();
  private ended = 0;
  private answered = 0;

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
      if (this.isInWindow(event.time)) this.inFlight.set(id, isClientEvent ? CLIENT : node);
    } else if (this.inFlight.delete(id)) {
      this.ended++;
      if (isAnswered(data)) this.answered++;
      this.onEnd?.(id, event, isAnswered(data));
    }
  }

  verdict(): RawVerdict {
    const { ended, answered, options } = this;
    const { firstTick, lastTick } = options;
    const hasWindow = firstTick !== undefined || lastTick !== undefined;
    const end =
      lastTick === undefined ? 'the end of the run' : formatTime(lastTick, this.tickMicros);
    const window = ` that began between ${formatTime(firstTick ?? 0, this.tickMicros)} and ${end}`;
    const which = `operations${hasWindow ? window : ''}`;
    const reason = `${answered} of ${ended} ${which} were answered`;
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
    for (const [id, coordinator] of this.inFlight) {
      if (coordinator !== event.node) continue;
      this.inFlight.delete(id);
      this.ended++;
      this.onEnd?.(id, event, false);
    }
  }
}
