/** Collects the unanswered operations behind a failed `availability` check. */

import { type AnsweredEvent, toSimulationEvent, type OutcomeEvent } from '../../../history/event';
import type { EventView } from '../../../host/base/events';
import type { CheckOptions } from '../../../scenario/generated/validators';
import { AvailabilityCheck } from '../../checks/store/availability';
import { joinWithAnd } from '../format/join-with-and';
import { type TickLength, timeOf } from '../times';
import { describeOperation } from '../format/describe-event';
import type { Line } from '../types';

/** Maximum number of entries in the report's lists of operations and of nodes. */
const NAMED_MAX = 4;

export class UnansweredOperations {
  /** The event listener to attach to the replay. */
  readonly sink: AvailabilityCheck;
  /** The earliest unanswered operations. */
  readonly first: (AnsweredEvent | OutcomeEvent)[] = [];
  private count = 0;
  private readonly byNode = new Map<string, number>();

  constructor(options: CheckOptions['availability']) {
    this.sink = new AvailabilityCheck(options, undefined, (view) => {
      this.add(view);
    });
  }

  /**
   * Returns report lines that give the number of unanswered operations per node and list the
   * earliest ones. The very first is omitted, because the caller explains it in full.
   */
  lines(tickLength: TickLength): Line[] {
    if (this.count === 0) return [];
    const where = [...this.byNode].sort(([, a], [, b]) => b - a);
    const nodes = where.slice(0, NAMED_MAX).map(([node, count]) => `${count} at ${node}`);
    const more = where.length > NAMED_MAX ? ['the rest at other nodes'] : [];
    const next = this.first.slice(1).map((event) => {
      const owner = event.client === 0 ? 'the' : `client ${event.client}'s`;
      const before = `  ${owner} ${describeOperation(event)} at ${timeOf(event.time, tickLength)}: `;
      return { before, event: event.id, after: '' };
    });
    return [
      `${this.count} operation${this.count === 1 ? ' was' : 's were'} not answered: ${joinWithAnd([...nodes, ...more])}.`,
      ...(next.length === 0 ? [] : ['Next unanswered operations:', ...next]),
    ];
  }

  private add(view: EventView<'answered' | 'completed'>): void {
    const event = toSimulationEvent(view);
    this.count++;
    this.byNode.set(event.node, (this.byNode.get(event.node) ?? 0) + 1);
    if (this.first.length < NAMED_MAX) this.first.push(event);
  }
}
