/**
 * Shrinks a run that fails the user's assertion. The assertion may refer to any node, setting or
 * time, so those stay.
 */

import { minimize } from '../../common/delta-debugging';
import type { Run } from '../../application/run';
import type { Task } from '../../run/task';
import type { Trial } from '../../run/trial';
import type { FaultStep } from '../../scenario/model/fault-plan';
import type { Scenario } from '../../scenario/model/scenario';
import {
  type Assertion,
  type AssertionFailure,
  type AssertionResult,
  evaluateAssertion,
} from '../runs/assertion';
import { crashOf, identityKey } from '../../run/failure-identity';
import { SEARCH_EFFORT } from './effort';
import { watchSelection } from './selection';
import { fewerOperations, fewerSteps, rounderTimes } from './passes';
import { Trials } from './trials';

export interface AssertedRun {
  readonly written: Scenario;
  /** The written scenario with its generated faults, if any. */
  readonly scenario: Scenario;
  readonly seed: string;
  readonly run: (scenario: Scenario) => Run;
  readonly assertion: Assertion;
  /** False if the user's function has no parameter. */
  readonly takesRun: boolean;
  /** Evaluates the assertion again on the last run that it passed, if there is one. */
  readonly repeatPass: (() => AssertionResult) | undefined;
}

export interface ShrunkAssertion {
  readonly run: Run;
  readonly failure: AssertionFailure;
  readonly isMinimal: boolean;
  readonly timeouts: number;
  readonly neededSteps: readonly FaultStep[];
}

/** Returns the smallest run, or the reason to believe that the assertion keeps state. */
export function* shrinkAssertion(
  asserted: AssertedRun,
  original: AssertionFailure,
): Task<ShrunkAssertion | string> {
  const { scenario, assertion, repeatPass } = asserted;
  const assert = (candidate: Scenario) => {
    const run = asserted.run(candidate);
    return { ...evaluateAssertion(assertion, run), run };
  };
  const differs = 'the assertion gave different results for the same run';
  const isSame = (found?: AssertionFailure): found is AssertionFailure =>
    found?.frames === original.frames && identityKey(found) === identityKey(original);
  const second = assert(scenario).failure;
  const third = assert(scenario).failure;
  if (!isSame(second) || second.message !== third?.message || repeatPass?.().failure)
    return differs;
  let dependsOnRun = repeatPass !== undefined || original.events !== undefined;
  const trials = yield* reduce(asserted, original, (candidate) => {
    try {
      const { run, failure } = assert(candidate);
      dependsOnRun ||= !isSame(failure);
      // Another call in the assertion may fail the same check.
      const other = failure ? [{ ...failure, code: 'other' }] : [];
      const failures = isSame(failure) ? [failure] : other;
      return { run: run.record(), events: run.counts.events, failures };
    } catch (error) {
      return { events: 0, failures: [crashOf(error)] };
    }
  });
  const { run, failure } = assert(trials.smallest);
  if (!isSame(failure)) return differs;
  const events = failure.events ?? selectedEvents(asserted, run.scenario, failure);
  // A flag that stays set fails every later run, like a bug that needs no fault. But its assertion
  // ignores the run, or finds none of the events that it selected at first.
  const isUnexplained =
    !dependsOnRun && events.length === 0 && run.scenario.faults.length < scenario.faults.length;
  if (
    isUnexplained &&
    (!asserted.takesRun || selectedEvents(asserted, scenario, second).length > 0)
  )
    return 'the assertion has failed in every run since, even without the generated faults';
  const { isExhausted, neededSteps, timeouts } = trials;
  const isMinimal = !isExhausted && timeouts === 0;
  return { run, failure: { ...failure, events }, isMinimal, neededSteps, timeouts };
}

/** Uses an evaluation of its own, because watching could change what the assertion does. */
function selectedEvents(asserted: AssertedRun, scenario: Scenario, { message }: AssertionFailure) {
  const run = asserted.run(scenario);
  const selected = watchSelection(run);
  return evaluateAssertion(asserted.assertion, run).failure?.message === message ? selected() : [];
}

function* reduce(
  { written, scenario: whole, seed }: AssertedRun,
  failure: AssertionFailure,
  evaluate: (candidate: Scenario) => Trial,
): Task<Trials> {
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
  const trials = new Trials(whole, seed, failure, {
    effortMax: SEARCH_EFFORT,
    evaluate: evaluateWithControl,
  });
  yield* trials.search(
    () => minimize(whole.faults.filter((step) => !isOwn(step))),
    (kept) => {
      return { ...whole, faults: [...written.faults, ...kept] };
    },
  );
  for (let before: Scenario | undefined; before !== trials.smallest;) {
    before = trials.smallest;
    yield* fewerSteps(trials);
    yield* fewerOperations(trials);
    yield* rounderTimes(
      trials,
      ({ list, index }) => list === 'faults' && !isOwn(trials.smallest.faults[index]!),
    );
  }
  return trials;
}
