/** Checks that a scripted operation had the expected outcome. */

import type { RunRecord } from '../../../history/run';
import type { Outcome } from '../../../hash-table/messages/store-events';
import type { Expectation } from '../../../scenario/model/expectation';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { type RawVerdict, nothingToCheck, pass, reportProblem } from '../../../history/verdict';
import { quoteValue } from '../../../common/quote-value';

interface ScriptedResult {
  readonly event: number;
  readonly outcome: Outcome;
  readonly value: string;
  readonly reason: string;
}

const CHECK = 'outcome';
const NEVER_BEGAN = { outcome: 'fail', reason: 'its coordinator was not up' } as const;
const NO_RESULT = { outcome: 'unknown', reason: undefined } as const;

export class ScriptedOutcomes implements EventSink {
  readonly kinds = ['completed'] as const;
  /** The results of scripted operations, keyed by request number. */
  private readonly ends = new Map<number, ScriptedResult>();

  on({ id, data }: ViewFor<ScriptedOutcomes>): void {
    const { client, request, outcome, value, reason } = data;
    if (client === 0) this.ends.set(request, { event: id, outcome, value, reason });
  }

  verdict({ plan }: RunRecord, expected: Extract<Expectation, { check: 'outcome' }>): RawVerdict {
    const { operation, is, value } = expected;
    const step = plan.operations.find(({ id }) => id === operation);
    if (step === undefined) {
      return nothingToCheck(CHECK, `operation ${JSON.stringify(operation)} was started`);
    }
    const end = this.ends.get(step.request);
    const { outcome, reason } = end ?? (step.coordinator === undefined ? NEVER_BEGAN : NO_RESULT);
    const what = end?.outcome === 'ok' ? quoteValue(end.value) : reason;
    const found = `operation ${JSON.stringify(operation)} had outcome ${outcome}${what === undefined ? '' : ` (${what})`}`;
    // A delete, and a read that found nothing, only echo the value that their step logs.
    const hasValue = step.operation === 'read' ? outcome === 'ok' : step.operation !== 'delete';
    const isRight = outcome === is && (value === undefined || (hasValue && end?.value === value));
    if (isRight) return { ...pass(CHECK, found), examined: 1 };
    const code = end === undefined ? 'noResult' : end.reason || outcome;
    return { ...reportProblem(CHECK, 'fail', code, found, end && [end.event]), examined: 1 };
  }
}
