/**
 * Type declarations for the matchers. The jest and vitest entry points add them to the type of
 * `expect`.
 */

import type { LinearizabilityOptions } from '../analysis/linearizability/check';
import type { Model } from '../analysis/linearizability/model';
import type { ExpectedEvent } from './event-matchers';
import type { Observers } from './membership-matchers';
import type { ExpectedOutcome, Replication } from './store-matchers';
import type { OperationHandle } from '../api/simulation/operations';
import type { CheckSpec } from '../scenario/generated/input-types';
import type { CheckOptions } from '../scenario/generated/validators';
import type { TicksOrDuration } from '../scenario/values/ticks';

/** The name that scenario files use for a time parameter. */
export type TimeKey<K> = K extends `${infer Name}Ticks`
  ? Name
  : K extends 'firstTick'
    ? 'from'
    : K extends 'lastTick'
      ? 'to'
      : K;

/** A check's parameters, with times either in ticks (`withinTicks: 50`) or as in a file (`within: '1s'`). */
export type CheckParameters<T> =
  T | { [K in keyof T as TimeKey<K>]: K extends TimeKey<K> ? T[K] : TicksOrDuration };

/** One matcher per scenario check, with the same name and parameters. */
export type CheckMatchers<R> = {
  [K in keyof CheckOptions as Exclude<K, 'assertion'>]: object extends CheckOptions[K]
    ? (parameters?: CheckParameters<CheckOptions[K]> | CheckSpec[K]) => R
    : (parameters: CheckParameters<CheckOptions[K]> | NonNullable<CheckSpec[K]>) => R;
};

/**
 * The matchers available on `expect(run)`, where `run` is a `Run` or a `Simulation` in progress.
 */
export interface RingsimMatchers<R> extends CheckMatchers<R> {
  /**
   * Asserts that a finished run passes the checks in its scenario's `expect` list, and fails those
   * in `expectFailure`. An undecided result fails with or without `.not`.
   */
  toMeetExpectations(): R;
  /**
   * Asserts that the other nodes added `node` to their membership views. Without `node`, checks
   * every node that started. A later failure or removal does not affect the result.
   * @param node `n3`, `3:0` or `3.0.0.0:0`
   */
  toHaveJoined(node?: string, observers?: Observers): R;
  /** Asserts that the other nodes added every node that started to their membership views. */
  toHaveJoined(observers: Observers): R;
  /**
   * Asserts that a failed node was removed by the live nodes that had it in their views. With
   * `.not` and no `by` option, asserts that no node removed it.
   */
  toHaveRemoved(node: string, observers?: Observers): R;
  /**
   * Asserts that a live node was removed from a membership view. Use `.not` to assert that none
   * was.
   */
  toHaveFalseRemovals(): R;
  /**
   * Asserts that a key's last acknowledged value is on its first N replicas. A replica that is
   * down does not count as a copy.
   */
  toReplicate(key: string, replication?: Replication): R;
  /**
   * Asserts that an operation had the given outcome, or has all the given properties.
   * @param operation the handle returned by `create`, `read`, `update`, `put` or `delete`, or a
   * step name such as `T1`
   */
  toHaveOutcome(operation: OperationHandle | string, outcome: ExpectedOutcome): R;
  /**
   * Asserts that the events occurred in this order, possibly with others in between. Only the given
   * fields are compared, and asymmetric matchers are supported.
   */
  toHaveEventsInOrder(events: readonly ExpectedEvent[]): R;
  /**
   * Asserts that the run's operations on each key are linearizable. A failure shows a minimal set
   * of conflicting operations. An undecided result fails with or without `.not`.
   */
  toBeLinearizable(options?: CheckOptions['linearizable']): R;
  /** Asserts that a list of operations, passed to `expect`, is linearizable under a model. */
  toBeLinearizable(model: Model<unknown, unknown>, options?: LinearizabilityOptions): R;
}
