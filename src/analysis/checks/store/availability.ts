/**
 * Availability check: requires a minimum fraction of the finished operations to be answered. An
 * operation is answered if it succeeded or returned "key not found" or "key exists". Other failures
 * (disk full, no quorum) and unknown outcomes count as unanswered. So does an operation that is
 * overdue when the run ends, if it has also waited longer than any answered one. Until then a retry
 * may well succeed, so a correct cluster on a lossy network must not fail because of it.
 *
 * If the check has a time window, it counts the operations that started in that window.
 */

import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { isAnswered } from '../../../history/operation-span';
import { requestKey, type RequestKey } from '../../../history/request-key';
import { type RawVerdict, pass, reportProblem } from '../../../history/verdict';
import type { CheckOptions } from '../../../scenario/generated/validators';
import { formatTime } from '../../../common/time-format';
import type { OverdueTest, PendingOperation } from '../../measures/overdue';
import type { ResolvedOperation } from '../../../scenario/sections/workload';
import { OperationTracker, type TrackedOperation } from '../../measures/operation-tracker';
import { Tally } from '../violations';

const CHECK = 'availability';
/** Percentages such as 99.9% have no exact binary form. */
const ROUNDING_ERROR = 2 * Number.EPSILON;

class Counts {
  ended = 0;
  answered = 0;
  /** The longest time that an answered operation took. */
  slowestTicks = 0;

  add({ since, result }: TrackedOperation, endedAt: number): void {
    this.ended++;
    if (result === undefined || !isAnswered(result)) return;
    this.answered++;
    this.slowestTicks = Math.max(this.slowestTicks, endedAt - since);
  }
}

export class AvailabilityCheck implements EventSink {
  private readonly ofClients = new Counts();
  private readonly operations = new OperationTracker((operation, id, event) => {
    const { client, since, result } = operation;
    if (!this.isInWindow(since)) return;
    if (client > 0) this.ofClients.add(operation, event.time);
    this.onEnd?.(id, event, result !== undefined && isAnswered(result));
  });
  readonly kinds: OperationTracker['kinds'] = this.operations.kinds;

  /** @param onEnd called for each counted operation, with its result or its coordinator's crash */
  constructor(
    private readonly options: CheckOptions['availability'],
    private readonly tickMicros?: number,
    private readonly onEnd?: (id: RequestKey, event: EventView, isAnswered: boolean) => void,
  ) {}

  on(event: ViewFor<AvailabilityCheck>): void {
    this.operations.on(event);
  }

  overdue(isOverdue: OverdueTest): [RequestKey, PendingOperation][] {
    return [...this.operations.inFlight].filter(
      ([, each]) => this.isInWindow(each.since) && isOverdue(each),
    );
  }

  /** Returns the steps that no node has begun, except those that may still begin in time. */
  unreceived(steps: readonly ResolvedOperation[], isOverdue: OverdueTest): ResolvedOperation[] {
    return steps.filter(
      ({ request, at, coordinator }) =>
        this.isInWindow(at) &&
        !this.operations.scripted.has(requestKey({ client: 0, request })) &&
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
    const overdue: number[] = [];
    for (const operation of this.operations.remaining(steps)) {
      if (!this.isInWindow(operation.since)) continue;
      if (operation.endedAt !== undefined) counts.add(operation, operation.endedAt);
      else if (isOverdue(operation)) overdue.push(operation.since);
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

  private isInWindow(time: number): boolean {
    const { firstTick = 0, lastTick = Infinity } = this.options;
    return time >= firstTick && time <= lastTick;
  }
}
