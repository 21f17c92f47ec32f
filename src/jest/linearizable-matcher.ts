/** The matcher for linearizability, of a simulated run or of a list of operations. */

import {
  checkLinearizability,
  type LinearizabilityOptions,
} from '../analysis/linearizability/check';
import { formatConflict, formatTimeline } from '../analysis/linearizability/format-conflict';
import type { HistoryOperation, Model } from '../analysis/linearizability/model';
import { LinearizableCheck } from '../analysis/checks/store/linearizable';
import { finalizeVerdict } from '../history/verdict';
import type { CheckOptions } from '../scenario/generated/validators';
import { expectationOf, findCheckToExplain } from './evaluate-check';
import type { MatcherContext, MatcherResult } from './matcher';
import { requireOptions, requireRun } from './observation';
import { buildResult, isEmpty } from './result';

const NAME = 'toBeLinearizable';

export function toBeLinearizable(
  this: MatcherContext,
  received: unknown,
  first: object = {},
  second?: LinearizabilityOptions,
): MatcherResult {
  if (!Array.isArray(received) && second !== undefined)
    throw new TypeError(`${NAME} takes one argument for a run, which has its own model`);
  return Array.isArray(received)
    ? matchOperations(
        this,
        received as HistoryOperation[],
        first as Model<unknown, unknown>,
        second ?? {},
      )
    : matchRun(this, received, first);
}

function matchRun(
  context: MatcherContext,
  received: unknown,
  options: CheckOptions['linearizable'],
): MatcherResult {
  const run = requireRun(received, NAME);
  const expectation = expectationOf('linearizable', options, run);
  const check = new LinearizableCheck(run.scenario, options);
  run.events.replayInto(check.recorder);
  const { verdict, reason } = finalizeVerdict(check.verdict(), run.scenario.tickMicros);
  return buildResult(context, run, NAME, isEmpty(options) ? [] : [options], {
    pass: passes(context, verdict),
    expected: 'a linearizable history',
    received:
      verdict === 'fail'
        ? formatTimeline(check.timeline()!)
        : [verdict === 'unknown' ? `undecided: ${reason}` : reason],
    checks: context.isNot === true ? [] : [expectation],
    toExplain: () => findCheckToExplain(expectation, run),
  });
}

function matchOperations(
  context: MatcherContext,
  operations: readonly HistoryOperation[],
  model: Model<unknown, unknown>,
  options: LinearizabilityOptions,
): MatcherResult {
  requireOptions(options, ['budget']);
  const result = checkLinearizability(model, operations, options);
  const lines =
    result.verdict === 'fail'
      ? formatConflict(model, result.conflict)
      : result.verdict === 'pass'
        ? ['The operations are linearizable.']
        : [`Undecided: the budget ran out after ${result.steps} steps.`];
  const hint = context.utils.matcherHint(NAME, 'operations', 'model', {
    isNot: context.isNot === true,
  });
  return { pass: passes(context, result.verdict), message: () => [hint, '', ...lines].join('\n') };
}

/** An undecided check fails the assertion both with and without `.not`. */
function passes({ isNot }: MatcherContext, verdict: 'pass' | 'fail' | 'unknown'): boolean {
  return verdict === 'unknown' ? isNot === true : verdict === 'pass';
}
