/** Runs shrink candidates, and keeps the smallest one that reproduces the failure. */

import { runLimits } from '../../application/run-limits';
import type { EventSink } from '../../host/base/events';
import type { Search } from '../../common/delta-debugging';
import { digestOf } from '../../history/canonical-json';
import { validateScenario } from '../../scenario/builder/cluster';
import { InputError } from '../../common/input-error';
import { drive, unlessStopped } from '../../run/drive';
import { type Failure, type FailureIdentity, identityKey } from '../../run/failure-identity';
import { follow } from '../../run/reduce';
import type { StopSignal, Task, TrialRequest } from '../../run/task';
import { offerTrial, runTrial, type Trial, withLimitsOf } from '../../run/trial';
import { requireStepReferences } from '../../scenario/validate/faults';
import type { FaultStep } from '../../scenario/model/fault-plan';
import type { Scenario } from '../../scenario/model/scenario';
import { UnsupportedError } from '../../simulation/execution-context';
import { timeLimit } from '../../simulation/time-limit';
import { Effort } from './effort';
import { prolongsFault } from './fault-lengths';
import { guaranteesLess, trivialCauses } from './trivial-causes';

/** Maximum number of trial runs. Shrinking most failures takes only a few hundred. */
const RUNS_MAX = 3000;
/**
 * A candidate has tighter limits than other runs, because to reject one changes no verdict. A
 * handler of an app may have to load its packages.
 */
export const HANDLER_MS = { plugins: 2000, apps: 10_000 };
const eventsMax = (ofOriginal: number) => 100_000 + 10 * ofOriginal;
/** Shrinking ends once this many candidates have exceeded a limit. */
const HANGS_MAX = 10;

/** A run has passed if it does not reproduce the failure. A timeout shows nothing. */
type Outcome = 'failed' | 'passed' | 'timed out';

type Upcoming = () => Iterable<() => Scenario>;

/** Unwinds the passes after a signal. */
export class StoppedError extends Error {}

export interface TrialOptions {
  /** The scenario before a search changed it. Default: the scenario to shrink. */
  readonly written?: Scenario | undefined;
  /** The `Effort` after which no more candidates run. */
  readonly effortMax?: number;
  /** Whether to reject a candidate in which another problem precedes the failure. Default: true. */
  readonly isStrict?: boolean;
  readonly evaluate?: (candidate: Scenario) => Trial;
  /** Stops the current run with a `StoppedError`. */
  readonly signal?: StopSignal | undefined;
  /** The result of the scenario to shrink, if it has already run. */
  readonly original?: Trial | undefined;
  /** Runs after each candidate, and may stop the shrinking by throwing. */
  readonly checkpoint?: (trials: Trials) => Task<void>;
}

export class Trials {
  smallest: Scenario;
  /** The result of running `smallest`. */
  result: Trial;
  private runs = 0;
  private hangs = 0;
  private readonly timeoutsBefore = timeLimit.timeouts;
  private readonly eventsMax: number;
  readonly effort: Effort;
  readonly written: Scenario;
  /** The indexes of the steps of `smallest` without which a run did not fail. */
  private readonly needed = new Set<number>();
  /** The outcome of each scenario that has run, by its digest. */
  private readonly outcomes = new Map<string, Outcome>();
  /** Whether a limit has left the cause of a candidate untested. */
  private hasSkippedControl = false;

  constructor(
    scenario: Scenario,
    readonly seed: string,
    readonly failure: FailureIdentity,
    private readonly options: TrialOptions = {},
  ) {
    this.effort = new Effort(scenario, options.effortMax ?? Infinity);
    this.written = options.written ?? scenario;
    this.smallest = scenario;
    this.result = options.original ?? drive(this.evaluate(scenario));
    this.eventsMax = eventsMax(this.result.events);
  }

  /** Whether the failure is the first problem of `smallest`. */
  get isFirst(): boolean {
    return this.indexIn(this.result) === 0;
  }

  /** Whether a limit has been reached, so that no more candidates run. */
  get isExhausted(): boolean {
    return this.runs === RUNS_MAX || this.hangs === HANGS_MAX || this.effort.share >= 1;
  }

  /** How often the time limit has stopped a run since these trials began. */
  get timeouts(): number {
    return timeLimit.timeouts - this.timeoutsBefore;
  }

  /** The fault steps of `smallest` that have been shown to be needed. */
  get neededSteps(): FaultStep[] {
    return this.smallest.faults.filter((_, index) => this.needed.has(index));
  }

  /**
   * Runs the candidate scenario that `make` builds. If it is valid and reproduces the failure for the
   * same cause, it becomes the new smallest scenario and the result is true.
   * @param keepsCause a further test for a candidate that reproduces the failure
   * @param upcoming builds the candidates that follow if this one is rejected
   */
  *attempt(
    make: () => Scenario,
    keepsCause?: (candidate: Scenario) => Task<boolean>,
    upcoming?: Upcoming,
  ): Task<boolean> {
    const scenario = this.candidate(make);
    if (scenario === undefined) return false;
    const digest = digestOf(scenario);
    if (digest === digestOf(this.smallest)) return true;
    const known = this.outcomes.get(digest);
    if (known === 'passed') this.noteRejected(scenario);
    if (known === 'passed' || known === 'timed out') return false;
    const { trial, outcome } = yield* this.run(scenario, digest, upcoming);
    if (outcome === 'passed') this.noteRejected(scenario);
    const isKept =
      outcome === 'failed' &&
      !(trial.run && this.result.run && prolongsFault(trial.run, this.result.run)) &&
      (yield* this.needsFaultsAsBefore(scenario)) &&
      (keepsCause === undefined || (yield* keepsCause(scenario))) &&
      !this.hasSkippedControl;
    if (isKept) {
      if (scenario.faults.length !== this.smallest.faults.length) this.needed.clear();
      this.smallest = scenario;
      this.result = trial;
    }
    yield* this.checkpoint();
    return isKept;
  }

  /**
   * Runs a control: returns whether a scenario reproduces the failure, and never keeps it. The result
   * is undefined if the scenario is invalid, or a limit prevents an answer.
   */
  *fails(make: () => Scenario): Task<boolean | undefined> {
    this.hasSkippedControl ||= this.isExhausted;
    const scenario = this.candidate(make);
    if (scenario === undefined) return undefined;
    const digest = digestOf(scenario);
    let outcome = this.outcomes.get(digest);
    if (outcome === undefined) {
      ({ outcome } = yield* this.run(scenario, digest));
      yield* this.checkpoint();
    }
    return outcome === 'timed out' ? undefined : outcome === 'failed';
  }

  /** Runs the smallest scenario again, for sinks that collect what a pass needs. */
  *observe(sink: EventSink): Task<void> {
    const run = runTrial({ scenario: this.smallest, seed: this.seed }, [sink]);
    yield* untilStopped(run, this.options.signal);
  }

  /** Lets the caller report progress or stop. */
  *checkpoint(): Task<void> {
    if (this.options.checkpoint) yield* this.options.checkpoint(this);
  }

  /**
   * Runs a search such as `minimize` or `bisect`: builds a scenario from each value that it yields,
   * and passes back whether that scenario reproduces the failure.
   */
  *search<T>(
    begin: () => Search<T>,
    make: (found: T) => Scenario,
    keepsCause?: (found: T, candidate: Scenario) => Task<boolean>,
  ): Task<void> {
    const ask = (value: T, later: () => Iterable<T>) => {
      const upcoming = () => Iterator.from(later()).map((each) => () => make(each));
      return this.attempt(() => make(value), keepsCause?.bind(undefined, value), upcoming);
    };
    yield* follow(begin, ask, () => this.isExhausted);
  }

  private candidate(make: () => Scenario): Scenario | undefined {
    const scenario = this.isExhausted ? undefined : validated(make);
    return scenario === undefined || guaranteesLess(scenario, this.smallest) ? undefined : scenario;
  }

  private *run(
    scenario: Scenario,
    digest: string,
    upcoming: Upcoming = () => [],
  ): Task<{ trial: Trial; outcome: Outcome }> {
    this.runs++;
    const request = this.requestFor(scenario);
    const { exceeded } = runLimits;
    const { timeouts } = timeLimit;
    // A test's assertion cannot be sent to another thread.
    const offered = this.options.evaluate
      ? undefined
      : yield* offerTrial(request, () => this.newRequests(upcoming()));
    const trial = offered ?? (yield* this.runCandidate(request));
    if (runLimits.exceeded > exceeded) this.hangs++;
    this.effort.addRun(scenario, trial.events);
    const index = this.indexIn(trial);
    const reproduces =
      (this.options.isStrict === false ? index >= 0 : index === 0) &&
      this.trivialCauses(trial) <= this.trivialCauses(this.result);
    const otherwise = timeLimit.timeouts === timeouts ? 'passed' : 'timed out';
    const outcome = reproduces ? 'failed' : otherwise;
    this.outcomes.set(digest, outcome);
    return { trial, outcome };
  }

  /** A candidate in which a program cannot be simulated does not reproduce the failure. */
  private *runCandidate(request: TrialRequest): Task<Trial> {
    try {
      const run = this.evaluate(request.scenario);
      return yield* untilStopped(run, this.options.signal, (turn) => withLimitsOf(request, turn));
    } catch (error) {
      if (error instanceof UnsupportedError) return { events: 0, failures: [] };
      throw error;
    }
  }

  private *evaluate(scenario: Scenario): Task<Trial> {
    return this.options.evaluate?.(scenario) ?? (yield* runTrial({ scenario, seed: this.seed }));
  }

  private requestFor(scenario: Scenario): TrialRequest {
    const handlerMs = HANDLER_MS[scenario.apps === undefined ? 'plugins' : 'apps'];
    return { scenario, seed: this.seed, limits: { handlerMs, events: this.eventsMax } };
  }

  private *newRequests(makers: Iterable<() => Scenario>): Iterable<TrialRequest> {
    for (const make of makers) {
      const scenario = this.candidate(make);
      if (scenario && !this.outcomes.has(digestOf(scenario))) yield this.requestFor(scenario);
    }
  }

  /** Another workload or length may fail by itself, for example before the nodes have joined. */
  private *needsFaultsAsBefore(candidate: Scenario): Task<boolean> {
    const { smallest } = this;
    if (differsOnlyInFaults(candidate, smallest) || smallest.faults.length === 0) return true;
    if ((yield* this.fails(() => ({ ...candidate, faults: [] }))) !== true) return true;
    return (yield* this.fails(() => ({ ...smallest, faults: [] }))) !== false;
  }

  /** A step is needed if a candidate that lacks only this step does not fail. */
  private noteRejected(candidate: Scenario): void {
    const { smallest } = this;
    const { faults } = candidate;
    const [index, second] = smallest.faults.flatMap((step, i) => (faults.includes(step) ? [] : i));
    if (index === undefined || second !== undefined || faults.length === smallest.faults.length)
      return;
    if (differsOnlyInFaults(candidate, smallest)) this.needed.add(index);
  }

  private indexIn({ failures }: Trial): number {
    return failures.map(identityKey).indexOf(identityKey(this.failure));
  }

  private trivialCauses({ run }: Trial): number {
    return run === undefined ? 0 : trivialCauses(this.failure.check, run.plan);
  }
}

function differsOnlyInFaults({ faults: _faults, ...others }: Scenario, from: Scenario): boolean {
  return Object.entries(others).every(([key, value]) => value === Reflect.get(from, key));
}

/**
 * Runs the scenario and returns the failure of the first check that fails, even if it is listed
 * under `expectFailure`. Ignores the course rubric.
 */
export function* findFailureIn(scenario: Scenario, seed: string): Task<Failure | undefined> {
  const checks = [...scenario.expect, ...scenario.expectFailure];
  const whole = { ...scenario, rubric: undefined, expect: checks, expectFailure: [] };
  return (yield* unlessStopped(runTrial({ scenario: whole, seed })))?.failures[0];
}

export function failureIn(scenario: Scenario, seed: string): Failure | undefined {
  return drive(findFailureIn(scenario, seed));
}

/** @throws StoppedError if the signal stops the run */
export function* untilStopped(...run: Parameters<typeof unlessStopped<Trial>>): Task<Trial> {
  const trial = yield* unlessStopped(...run);
  if (trial === undefined) throw new StoppedError();
  return trial;
}

export function validated(make: () => Scenario): Scenario | undefined {
  try {
    const scenario = make();
    validateScenario(scenario);
    requireStepReferences(scenario.faults);
    return scenario;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
