/**
 * Shrinks a run that fails the user's assertion. The assertion may refer to any node, setting or
 * time, so those stay.
 */

import { minimize } from '../../common/delta-debugging';
import { runAsWritten } from '../../experiment/run-scenario';
import type { SimulationOptions } from '../../experiment/simulation';
import type { Scenario } from '../../scenario/model/scenario';
import { type Assertion, evaluateAssertion } from '../assertion';
import { crashOf, type FailureIdentity } from '../failure-identity';
import { fewerOperations, fewerSteps, rounderTimes, SEARCH_EFFORT } from './shrink';
import { type Trial, Trials } from './trials';

export interface AssertedRun {
  readonly written: Scenario;
  /** The written scenario with its generated faults, if any. */
  readonly scenario: Scenario;
  readonly options: SimulationOptions & { readonly seed: string };
  readonly assertion: Assertion;
}

/** Yields and returns the same as `shrink`. */
export function* shrinkAssertion(
  { written, scenario: whole, options, assertion }: AssertedRun,
  failure: FailureIdentity,
): Generator<Scenario, boolean> {
  const evaluate = (candidate: Scenario): Trial => {
    try {
      const run = runAsWritten(candidate, options);
      const found = evaluateAssertion(assertion, run);
      return { run: run.record(), events: run.counts.events, failures: found ? [found] : [] };
    } catch (error) {
      return { events: 0, failures: [crashOf(error)] };
    }
  };
  const isOwn = ({ id }: { readonly id: string }) => written.faults.some((step) => step.id === id);
  const partsOf = ({ faults, workload }: Scenario) =>
    faults.filter(isOwn).length + ('operations' in workload ? workload.operations.length : 0);
  // A candidate that lacks some of the user's steps or operations may lack the assertion's subject.
  // It counts only if it passes without its generated faults or, if it has none, without any faults.
  const evaluateWithControl = (candidate: Scenario): Trial => {
    const trial = evaluate(candidate);
    if (trial.failures.length === 0 || partsOf(candidate) === partsOf(written)) return trial;
    const faults = candidate.faults.every(isOwn) ? [] : candidate.faults.filter(isOwn);
    const control = evaluate({ ...candidate, faults });
    const failures = control.failures.length === 0 ? trial.failures : [];
    return { ...trial, events: trial.events + control.events, failures };
  };
  const trials = new Trials(whole, options.seed, failure, SEARCH_EFFORT, true, evaluateWithControl);
  if (!trials.isFirst) return true;
  yield whole;
  yield* trials.search(minimize(whole.faults.filter((step) => !isOwn(step))), (kept) => {
    return { ...whole, faults: [...written.faults, ...kept] };
  });
  for (let before: Scenario | undefined; before !== trials.smallest;) {
    before = trials.smallest;
    yield* fewerSteps(trials);
    yield* fewerOperations(trials);
    yield* rounderTimes(
      trials,
      ({ list, index }) => list === 'faults' && !isOwn(trials.smallest.faults[index]!),
    );
  }
  return !trials.isExhausted;
}
