/**
 * Explains a read that returned an older version than an earlier read: which replicas showed the
 * newer version to the earlier read, and why the replicas that answered the later read lacked it.
 */

import type { EventView } from '../../host/base/events';
import { describeOperation, describeResult } from '../format/describe-event';
import { eventTimeOf } from '../format/times';
import type { HintTracker } from '../hints/hint-tracker';
import { marksOfOperation } from '../operations/describe-attempt';
import { OperationTrace } from '../operations/operation-trace';
import type { EventAnalysis, ExplainContext, Explainer } from '../model/types';
import { readPathSection, repliesUsedBy, usedAttempt } from './read-path';
import type { OperationEndEvent } from './stale-read';

export class ReadRegressionExplainer implements Explainer {
  private readonly earlierRead: OperationTrace;

  /**
   * @param earlier the end of the earlier read
   * @param laterRead the explainer that says why the later read missed the newer version
   */
  constructor(
    private readonly earlier: OperationEndEvent,
    private readonly laterRead: Explainer,
    hintTracker: HintTracker | undefined,
  ) {
    this.earlierRead = new OperationTrace(earlier, hintTracker);
  }

  on(event: EventView): void {
    this.earlierRead.on(event);
    this.laterRead.on(event);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { earlier, earlierRead } = this;
    const later = this.laterRead.analyze(context);
    const used = usedAttempt(earlierRead, earlier);
    const replicas = repliesUsedBy(used);
    const result = `${earlier.node}'s earlier ${describeOperation(earlier, context)} ${describeResult(earlier)}`;
    const regression = `The read went back in time: ${result} at ${eventTimeOf(earlier, context)}.`;
    return {
      why: `${regression} ${later.why}`,
      parts: [readPathSection('Earlier read', earlierRead, used, context), ...later.parts],
      marks: [...marksOfOperation(earlierRead, context), ...later.marks],
      nodes: [...later.nodes, earlier.node, ...replicas],
    };
  }
}
