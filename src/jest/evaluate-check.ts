/** Evaluates a scenario check against a finished or unfinished run. */

import { Expectations } from '../analysis/checks/expectations';
import { isExplainable, type Verdict } from '../history/verdict';
import type { CheckToExplain } from '../experiment/explain-run';
import type { Address } from '../node/base/address';
import type { Expectation } from '../scenario/model/expectation';
import type { ObservedRun } from './observation';

export function evaluateCheck(expectation: Expectation, run: ObservedRun): Verdict {
  const scenario = { ...run.scenario, expect: [expectation], expectFailure: [] };
  const expectations = new Expectations(scenario);
  for (const sink of expectations.sinks) run.events.replayInto(sink);
  return expectations.finish(run.record(), run.now)[0]!.verdict;
}

/**
 * Evaluates a check and returns a request to explain its result, or undefined if the result cannot
 * be explained.
 * @param about for a membership check, the node that the explanation should focus on
 */
export function findCheckToExplain(
  expectation: Expectation,
  run: ObservedRun,
  about?: Address,
): CheckToExplain | undefined {
  if (!isExplainable(evaluateCheck(expectation, run))) return undefined;
  return { expectation, ...(about === undefined ? {} : { about }) };
}
