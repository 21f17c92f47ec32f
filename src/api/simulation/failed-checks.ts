/** Presents violated invariants and the scenario's failed checks as failures of a test's run. */

import type { Invariants } from '../../analysis/checks/invariants';
import type { Untested } from '../../application/untested';
import type { ExpectationResult } from '../../history/verdict';
import { describeResult } from '../../run/run-evaluator';
import { traitsOfCheck } from '../../scenario/model/check-traits';
import { type Scenario, withoutSkipped } from '../../scenario/model/scenario';
import type { Failure, FailureSources } from './failures';
import { isInTest } from './test-end';

/** Besides the safety checks, those that no later event can make pass again. */
const IRREVERSIBLE = ['noFalseRemovals', 'falseSuspicions', 'outcome'];

/** A test does not ask for these, so it need not run long enough to decide them. */
const IMPLIED = ['invariants', 'eventually', 'appsPass'];

export function violatedInvariants(invariants: Invariants, scenario: Scenario): Failure[] {
  const isExpected = scenario.expectFailure.some(({ check }) => check === 'invariants');
  if (isExpected || withoutSkipped([{ check: 'invariants' }], scenario).length === 0) return [];
  return invariants.problems.map(({ site, description }) => ({
    subject: `invariant ${site!}`,
    shownBy: ['invariants', 'invariantViolated'],
    description: `An invariant failed: ${description}`,
    assertion: 'expect(run).not.invariants()',
  }));
}

/** Returns the failures of a finished run. Those of `invariants` are reported as they occur. */
export function failedChecks(results: readonly ExpectationResult[]): Failure[] {
  return results.filter(isUnreported).map(failureOf);
}

/** Like `failedChecks`, for an unfinished run, in which an expected failure may be yet to come. */
export function failingChecks(
  results: readonly ExpectationResult[],
): ReturnType<FailureSources['checks']> {
  return results.filter(isUnreported).flatMap((result) => {
    const { check, evidence } = result.verdict;
    const isOperationPending = check === 'outcome' && evidence.length === 0;
    const isUndecided = result.result === 'unknown';
    if (result.isToFail || isOperationPending || (isUndecided && IMPLIED.includes(check)))
      return [];
    const isFinal = traitsOfCheck(check)?.property === 'safety' || IRREVERSIBLE.includes(check);
    return { ...failureOf(result), isFinal: isFinal && !isUndecided };
  });
}

/**
 * Returns what a run has left untested, unless a failure outranks that. The assertions of a test count
 * as expectations.
 * @param now the tick at which an unfinished run stands; its later steps are not due
 */
export function uncovered(
  untested: readonly Untested[],
  results: readonly ExpectationResult[],
  { faults, durationTicks }: Scenario,
  now = durationTicks,
): ReturnType<FailureSources['checks']> {
  if (untested.length === 0 || results.some(({ result }) => result === 'fail')) return [];
  if (results.length === 0 && !isInTest()) return [];
  const isDue = ({ kind, subject }: Untested) => {
    if (kind !== 'idleStep' || now === durationTicks) return true;
    const step = faults.find(({ id }) => id === subject);
    return step !== undefined && ('at' in step ? step.at : (step.first ?? 0)) < now;
  };
  return untested.filter(isDue).map(({ kind, subject, reason }) => ({
    subject,
    shownBy: kind === 'idleStep' ? ['idleSteps'] : [],
    description: `The run is undecided, because ${reason}`,
    assertion: kind === 'idleStep' ? 'run.idleSteps' : undefined,
    isFinal: false,
  }));
}

function isUnreported({ result, isToFail, verdict }: ExpectationResult): boolean {
  return result === 'fail' ? isToFail || verdict.check !== 'invariants' : result === 'unknown';
}

function failureOf(result: ExpectationResult): Failure {
  const { expectation, isToFail } = result;
  return {
    subject: `${result.result} ${JSON.stringify(expectation)}`,
    shownBy: [expectation.check],
    description: `The scenario's \`${isToFail ? 'expectFailure' : 'expect'}\` is not met: ${describeResult(result)}`,
    // An undecided check fails its matcher even with `.not`.
    assertion: result.result === 'fail' ? `the matcher ${expectation.check}` : undefined,
  };
}
