/** The matcher for linearizability, of a simulated run or of a list of operations. */

import {
  checkLinearizability,
  type LinearizabilityOptions,
} from '../analysis/linearizability/check';
import { formatConflict, formatTimeline } from '../analysis/linearizability/format-conflict';
import type { HistoryOperation, Model } from '../analysis/linearizability/model';
import { LinearizableCheck } from '../analysis/checks/store/linearizable';
import type { Verdict } from '../history/verdict';
import type { CheckOptions } from '../scenario/generated/validators';
import { evaluateCheck, expectationOf, findCheckToExplain } from './evaluate-check';
import type { MatcherContext, MatcherResult } from './matcher';
import { type ObservedRun, requireRun } from './observation';
import { requireOptions } from '../api/require-options';
import { buildResult, isEmpty } from './result';
import { reportListToSearch } from '../api/search/watch-assertion';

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
  const { verdict, reason } = evaluateCheck(expectation, run);
  return buildResult(context, run, NAME, isEmpty(options) ? [] : [options], {
    pass: verdict === 'pass',
    isUndecided: verdict === 'unknown',
    expected: 'a linearizable history',
    received:
      verdict === 'fail'
        ? timelineOf(run, options)
        : [verdict === 'unknown' ? `undecided: ${reason}` : reason],
    checks: context.isNot === true ? [] : [expectation],
    toExplain: () => findCheckToExplain(expectation, run),
  });
}

function timelineOf(run: ObservedRun, options: CheckOptions['linearizable']): readonly string[] {
  const check = new LinearizableCheck(run.scenario, options);
  run.events.replayInto(check.recorder);
  return formatTimeline(check.timeline()!);
}

function matchOperations(
  context: MatcherContext,
  operations: readonly HistoryOperation[],
  model: Model<unknown, unknown>,
  options: LinearizabilityOptions,
): MatcherResult {
  requireOptions(options, ['budget']);
  const result = checkLinearizability(model, operations, options);
  const isNot = context.isNot === true;
  const hint = context.utils.matcherHint(NAME, 'operations', 'model', { isNot });
  const conclude = (verdict: Verdict['verdict'], lines: readonly string[]) => ({
    pass: passes(context, verdict),
    message: () => [hint, '', ...lines].join('\n'),
  });
  const hasResults = operations.some(({ completedAt }) => completedAt !== undefined);
  const isInSearch = !isNot && reportListToSearch(hasResults);
  if (!hasResults && !isInSearch)
    return conclude('unknown', ['Undecided: the list has no completed operation to check.']);
  if (result.verdict === 'fail') return conclude('fail', formatConflict(model, result.conflict));
  if (result.verdict === 'pass' || !hasResults)
    return conclude('pass', ['The operations are linearizable.']);
  return conclude('unknown', [`Undecided: the budget ran out after ${result.steps} steps.`]);
}

/** An undecided check fails the assertion both with and without `.not`. */
function passes({ isNot }: MatcherContext, verdict: Verdict['verdict']): boolean {
  return verdict === 'unknown' ? isNot === true : verdict === 'pass';
}
