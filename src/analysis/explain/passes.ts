/**
 * How an explanation asks for replays of the run.
 *
 * A pass that needs a changed scenario, the states of nodes or their system calls works only if the
 * source is a simulation.
 */

import type { RunRecord } from '../../history/run';
import type { EventSink } from '../../host/base/events';
import type { SeededScenario } from '../../scenario/model/seeding';
import type { IdStyle, Innocence } from './times';

/**
 * A request to replay the scenario with the given event listeners attached. The replay stops when
 * `isEnough` returns true.
 */
export interface Pass {
  readonly sinks: readonly EventSink[];
  readonly isEnough: () => boolean;
  /** A similar run to replay instead, for comparison. An error in it only ends it early. */
  readonly variant?: SeededScenario;
}

/**
 * A computation that needs several replays. It yields a request for each replay, is resumed with
 * that replay's `RunRecord`, and finally returns a `T`.
 */
export type Passes<T> = Generator<Pass, T, PassResult>;

/** The record of a replay, with what its caller knows and wants of the explanation. */
export interface PassResult extends RunRecord, IdStyle, Innocence {
  /** Whether an error has ended a variant early. */
  readonly hasThrown?: boolean;
}

/** Adds fields to the result of each pass. */
export function* withResults<T>(passes: Passes<T>, fields: Partial<PassResult>): Passes<T> {
  let pass = passes.next();
  while (pass.done !== true) pass = passes.next({ ...(yield pass.value), ...fields });
  return pass.value;
}
