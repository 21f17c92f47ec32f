/** Runs shrink candidates, and keeps the smallest one that reproduces the failure. */

import { Judge, type Judgement } from '../experiment/judge';
import { runScenario } from '../experiment/application';
import { digestOf } from '../history/canonical';
import type { EventSink } from '../node/events';
import type { RunRecord } from '../history/run';
import { requireSense } from '../scenario/cluster';
import { InputError } from '../scenario/input-error';
import { requireHealed } from '../scenario/require-faults';
import type { Scenario } from '../scenario/scenario';
import { crashOf, type Failure, failureOf } from './failure';
import { promisesLess, trivialCauses } from './trivial-causes';

/** Budget of trial runs. Most failures need only hundreds. */
const RUNS_MAX = 3000;

/** Yields the smallest scenario after each run, so that the caller can report progress or stop. */
export type Trying<T> = Generator<Scenario, T, void>;

export class Trials {
  smallest: Scenario;
  /** The run of `smallest`; undefined if it threw. */
  run: RunRecord | undefined;
  private runs = 0;
  /** Digests of candidates that did not reproduce the failure. */
  private readonly others = new Set<string>();
  private readonly causesMax: number;

  /** @param scenario must reproduce the failure */
  constructor(
    scenario: Scenario,
    readonly seed: string,
    private readonly failure: Failure,
  ) {
    this.smallest = scenario;
    this.run = runOf(scenario, seed).run;
    this.causesMax = this.trivialCauses(this.run);
  }

  /** Accepts a candidate if it is valid and reproduces the failure. */
  *take(make: () => Scenario): Trying<boolean> {
    if (this.runs === RUNS_MAX) return false;
    const scenario = sensible(make);
    if (scenario === undefined || promisesLess(scenario, this.smallest)) return false;
    const digest = digestOf(scenario);
    if (this.others.has(digest)) return false;
    if (digest === digestOf(this.smallest)) return true;
    this.runs++;
    const { run, failure } = runOf(scenario, this.seed);
    const isAlike = isSame(failure, this.failure) && this.trivialCauses(run) <= this.causesMax;
    if (isAlike) [this.smallest, this.run] = [scenario, run];
    else this.others.add(digest);
    yield this.smallest;
    return isAlike;
  }

  /** Drives a minimizing generator, testing each candidate that it yields. */
  *search<T>(search: Generator<T, T, boolean>, make: (found: T) => Scenario): Trying<void> {
    let asked = search.next();
    while (asked.done !== true) {
      const { value } = asked;
      asked = search.next(yield* this.take(() => make(value)));
    }
  }

  private trivialCauses(run: RunRecord | undefined): number {
    return run === undefined ? 0 : trivialCauses(this.failure.check, run.plan);
  }
}

/** Runs and checks a scenario. An exception counts as a failure. */
export function runOf(
  scenario: Scenario,
  seed: string,
  sinks: readonly EventSink[] = [],
): {
  readonly run?: RunRecord;
  readonly judgement?: Judgement;
  readonly failure: Failure | undefined;
} {
  const judge = new Judge(scenario);
  try {
    const run = runScenario(scenario, seed, [...judge.sinks, ...sinks]);
    const judgement = judge.finish(run);
    return { run, judgement, failure: failureOf(judgement) };
  } catch (error) {
    return { failure: crashOf(error) };
  }
}

/** The first failed check, including those under `expectFailure`. Course points are ignored. */
export function failureIn(scenario: Scenario, seed: string): Failure | undefined {
  const { expect, expectFailure } = scenario;
  const all = [...expect, ...expectFailure];
  return runOf({ ...scenario, rubric: undefined, expect: all, expectFailure: [] }, seed).failure;
}

function sensible(make: () => Scenario): Scenario | undefined {
  try {
    const scenario = make();
    requireSense(scenario);
    requireHealed(scenario.faults);
    return scenario;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

function isSame(one: Failure | undefined, other: Failure): boolean {
  return one?.check === other.check && one.reason === other.reason;
}
