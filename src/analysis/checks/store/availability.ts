/**
 * Availability check: the fraction of finished operations that were answered. An operation is
 * answered if it succeeded or was rejected because the key was missing or already existed. Other
 * failures (disk full, no quorum) and unknown outcomes count as unanswered.
 *
 * A scripted operation counts as its coordinator saw it, and a client operation as the client saw
 * it. A time window selects operations by start time, so an outage is charged to the operations
 * that ran into it.
 */

import type { Address } from '../../../node/address';
import type { StoreCompletedEvent } from '../../../node/store/events';
import type { Reason } from '../../../node/store/messages';
import type { EventSink, EventView } from '../../../node/events';
import { requestKey, type RequestKey } from '../../../history/request-key';
import { reportProblems, type RawVerdict, nothingToCheck, pass } from '../../../history/verdict';
import type { CheckOptions } from '../../../scenario/generated/validators';

const CHECK = 'availability';
const KEY_STATE_REASONS: readonly Reason[] = ['no such key', 'exists'];
/**
 * Stands in for the coordinator's address in client operations, which no node crash can abandon.
 */
const CLIENT = 0;

export class AvailabilityCheck implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered', 'crashed', 'stopped'];
  /** In-flight operations, each mapped to the node whose crash would abandon it. */
  private readonly inFlight = new Map<RequestKey, Address>();
  private ended = 0;
  private answered = 0;

  /**
   * @param onUnanswered called with the final event of each unanswered operation, unless a
   * coordinator crash abandoned it
   */
  constructor(
    private readonly options: CheckOptions['availability'],
    private readonly onUnanswered?: (event: EventView) => void,
  ) {}

  on(event: EventView): void {
    const { kind, node, data } = event;
    if (kind === 'crashed' || kind === 'stopped') {
      this.abandon(node);
      return;
    }
    const payload = data as StoreCompletedEvent;
    const isClientEvent = kind === 'asked' || kind === 'answered';
    // Count a client's operation once, from the client's own events, and ignore the coordinator's
    // events for each attempt.
    if (isClientEvent !== payload.client > 0) return;
    const id = requestKey(payload);
    if (kind === 'asked' || kind === 'invoked') {
      if (this.isInWindow(event.time)) this.inFlight.set(id, isClientEvent ? CLIENT : node);
    } else if (this.inFlight.delete(id)) {
      this.ended++;
      if (isAnswered(payload)) this.answered++;
      else this.onUnanswered?.(event);
    }
  }

  /** The fraction of finished operations that were answered, or undefined if none finished. */
  share(): number | undefined {
    return this.ended === 0 ? undefined : this.answered / this.ended;
  }

  verdict(): RawVerdict {
    const { ended, answered, options } = this;
    const { firstTick, lastTick } = options;
    const hasWindow = firstTick !== undefined || lastTick !== undefined;
    const end = lastTick === undefined ? 'the end of the run' : `tick ${lastTick}`;
    const window = ` that began between tick ${firstTick ?? 0} and ${end}`;
    const which = `operations${hasWindow ? window : ''}`;
    const reason = `${answered} of ${ended} ${which} were answered`;
    if (ended === 0) return nothingToCheck(CHECK, 'operations finished');
    if (answered >= options.atLeast * ended) return pass(CHECK, reason);
    return reportProblems(CHECK, 'fail', [reason], []);
  }

  private isInWindow(time: number): boolean {
    const { firstTick = 0, lastTick = Infinity } = this.options;
    return time >= firstTick && time <= lastTick;
  }

  /** Counts the scripted operations of a coordinator that went down as unanswered. */
  private abandon(node: Address): void {
    for (const [id, coordinator] of this.inFlight) {
      if (coordinator !== node) continue;
      this.inFlight.delete(id);
      this.ended++;
    }
  }
}

function isAnswered({ outcome, reason }: StoreCompletedEvent): boolean {
  return outcome === 'ok' || (outcome === 'fail' && KEY_STATE_REASONS.includes(reason));
}
