/** Explains a failed check with the help of reruns, which find its cause. */

import type { Address } from '../host/base/address';
import type { Task } from '../run/task';
import type { Scenario } from '../scenario/model/scenario';
import { CauseFinder } from './cause/cause-finder';
import { failureOfCheck } from './cause/check-failure';
import { causeSection, stepSections } from './cause/describe-cause';
import { type ExplainedVerdict, explainVerdict } from './explain-check';
import { judgeCheck, type JudgedCheck } from './trace/judge-check';
import type { Explanation } from './model/types';

export interface ExplainOptions {
  /** For a membership check, the node to explain. By default, that is the first affected node. */
  readonly about?: Address | undefined;
  /** Whether to find the cause by reruns. Default: true. */
  readonly reruns?: boolean;
}

/** Explains each verdict that `judgeCheck` returns. The event IDs are those of the given run. */
export function* explainCheck(
  scenario: Scenario,
  name: string,
  options: ExplainOptions = {},
): Task<ExplainedVerdict[]> {
  const explained: ExplainedVerdict[] = [];
  for (const judged of yield* judgeCheck(scenario, name))
    explained.push(yield* explainJudged(judged, options));
  return explained;
}

export function* explainJudged(
  judged: JudgedCheck,
  { about, reruns = true }: ExplainOptions = {},
): Task<ExplainedVerdict> {
  const failure = reruns ? failureOfCheck(judged) : undefined;
  if (failure === undefined) return yield* explainVerdict(judged, { about });
  const finder = new CauseFinder(failure);
  yield* finder.rerun();
  return yield* explainVerdict(judged, { finder, about });
}

/** Returns only the sections that reruns confirm. */
export function* explainCause(finder: CauseFinder): Task<Explanation> {
  yield* finder.rerun();
  return [causeSection(finder), ...stepSections(finder)];
}
