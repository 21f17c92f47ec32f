/** Explains a lost update: last-write-wins kept one of two writes that had not seen each other. */

import type { EventView } from '../../host/base/events';
import { describeOperation } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import { eventTimeOf } from '../format/times';
import { marksOfOperation } from '../operations/describe-attempt';
import { OperationTrace } from '../operations/operation-trace';
import type { EventAnalysis, ExplainContext, Explainer } from '../model/types';
import type { OperationEndEvent } from './stale-read';
import { resultMark } from '../diagram/marks';

export class LostUpdateExplainer implements Explainer {
  private readonly traces: readonly OperationTrace[];

  /**
   * @param lost the acknowledgment of the write that the read did not return
   * @param winner the acknowledgment of the write that the read returned instead
   */
  constructor(
    private readonly read: OperationEndEvent,
    private readonly lost: OperationEndEvent,
    private readonly winner: OperationEndEvent,
  ) {
    this.traces = [lost, winner, read].map((end) => new OperationTrace(end, undefined));
  }

  on(event: EventView): void {
    for (const trace of this.traces) trace.on(event);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { read, lost, winner } = this;
    const describe = (write: OperationEndEvent) =>
      `${write.node}'s ${describeOperation(write, context)} with value ${quoteValue(write.value)} was acknowledged at ${eventTimeOf(write, context)}.`;
    const ends = [lost, winner, read];
    return {
      why: `An update was lost: ${quoteValue(winner.value)} overwrote ${quoteValue(lost.value)}, but was based on a read that had not returned it.`,
      parts: [
        { isPicture: true, title: 'Conflicting writes', lines: [lost, winner].map(describe) },
      ],
      marks: [
        ...ends.map((end) => resultMark({ ...end, outcome: 'ok' })),
        ...this.traces.flatMap((trace) => marksOfOperation(trace, context)),
      ],
      nodes: ends.map(({ node }) => node),
    };
  }
}
