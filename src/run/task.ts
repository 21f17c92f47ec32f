/**
 * The protocol of everything that runs simulations. A task is a generator that yields steps, and a
 * driver performs them. The same code therefore serves a test, which must be synchronous, and a
 * command, which must handle signals and show progress.
 */

import type { Application, ApplicationOptions } from '../application/application';
import type { RunRecord } from '../history/run';
import type { EventSink } from '../host/base/events';
import type { Expectation } from '../scenario/model/expectation';
import type { SeededScenario } from '../scenario/model/seeding';
import { consoleOutput } from '../simulation/leak-guard';

/** The driver resumes a task with the result of each step, or throws the step's error into it. */
export type Task<T> = Generator<Step, T, unknown>;

export type Step =
  | Readonly<{
      kind: 'start';
      seeded: SeededScenario;
      sinks: readonly EventSink[];
      options: ApplicationOptions;
    }>
  | Readonly<{ kind: 'advance'; application: Application; maxEvents: number; endTick: number }>
  | Readonly<{ kind: 'replay'; pass: Pass }>
  | Readonly<{ kind: 'offer'; request: TrialRequest; upcoming: () => Iterable<TrialRequest> }>
  | Readonly<{ kind: 'repeat'; slice: () => boolean }>
  | Readonly<{ kind: 'showProgress'; total: number; unit: string }>
  | Readonly<{ kind: 'pause'; bar: ProgressBar; done: number }>
  | Readonly<{ kind: 'wait'; work: () => PromiseLike<unknown> }>;

/** A request to replay a run with event listeners. The replay stops when `isEnough` returns true. */
export interface Pass {
  readonly sinks: readonly EventSink[];
  readonly isEnough: () => boolean;
  /** A similar run to replay instead, for comparison. An error in it only ends it early. */
  readonly variant?: SeededScenario;
}

/** A run that the user does not see, and of which only the failure matters. */
export interface TrialRequest extends SeededScenario {
  /** The checks to evaluate, in place of the scenario's own. */
  readonly checks?: readonly Expectation[];
  /** The first tick that is not run. Default: the scenario's duration. */
  readonly until?: number | undefined;
  /** Limits for user code that are tighter than those of other runs. */
  readonly limits?: { readonly handlerMs: number; readonly events: number };
}

/** The record of a replay, with what its caller knows and wants of the explanation. */
export interface PassResult extends RunRecord {
  /** Whether an error has ended a variant early. */
  readonly hasThrown?: boolean;
  /** Omits the IDs of events, requests and steps, which matter only on the command line. */
  readonly omitsIds?: boolean | undefined;
  /**
   * The IDs of the executed fault steps that reruns have shown the failure not to need. Evidence may
   * say what they did, but an explanation must not give them as the reason.
   */
  readonly innocent?: ReadonlySet<string> | undefined;
}

/** The part of an `AbortSignal` that tasks use. The public types must compile without that global. */
export interface StopSignal {
  readonly aborted: boolean;
}

export interface ProgressBar {
  /** The asynchronous driver waits for the result. */
  update(done: number): unknown;
  stop(): void;
}

/** Creates a simulation at its first tick. */
export function* start(
  seeded: SeededScenario,
  sinks: readonly EventSink[],
  options: ApplicationOptions = {},
): Task<Application> {
  return (yield { kind: 'start', seeded, sinks, options }) as Application;
}

/** Processes about `maxEvents` events. Returns true when all events before `endTick` are done. */
export function* advance(
  application: Application,
  maxEvents: number,
  endTick = application.scenario.durationTicks,
): Task<boolean> {
  return (yield { kind: 'advance', application, maxEvents, endTick }) as boolean;
}

/** Processes all events before `tick`. */
export function* advanceTo(application: Application, tick: number): Task<void> {
  yield* advance(application, Infinity, tick);
}

/**
 * Calls `slice` until it returns true, with the guards of a run. It is for users' code that runs
 * outside a simulation.
 * @throws HangError if a handler exceeds the time limit
 */
export function* repeat(slice: () => boolean): Task<void> {
  yield { kind: 'repeat', slice };
}

/** The caller must stop the bar, even after an error. */
export function* showProgress(total: number, unit: string): Task<ProgressBar> {
  return (yield { kind: 'showProgress', total, unit }) as ProgressBar;
}

/** Updates a progress bar, and lets a command handle signals and flush its output. */
export function* pause(bar: ProgressBar, done: number): Task<void> {
  yield { kind: 'pause', bar, done };
}

/** Waits for a thread or a file. Only the asynchronous driver can do that. */
export function* wait<T>(work: () => PromiseLike<T>): Task<T> {
  return (yield { kind: 'wait', work }) as T;
}

/** Discards the console output of plug-ins during runs that the user does not see. */
export function* muted<T>(task: Task<T>): Task<T> {
  consoleOutput.mutes++;
  try {
    return yield* task;
  } finally {
    consoleOutput.mutes--;
  }
}
