/** The input of the linearizability checker: a list of operations and a model of the object. */

/** One operation as its client saw it. Leave out operations that certainly had no effect. */
export interface HistoryOperation<Input = unknown, Output = unknown> {
  /** The object that the operation accesses. Each key is checked separately. */
  readonly key?: string | undefined;
  /** The name of the client, used only to describe a conflict. */
  readonly client?: string | number | undefined;
  readonly input: Input;
  /** The response. It is ignored if the outcome is unknown. */
  readonly output?: Output | undefined;
  /** The time of the call, in any unit. */
  readonly invokedAt: number;
  /**
   * The time of the response. An operation precedes another only if it completes strictly before
   * the other is invoked. Undefined means that the outcome is unknown: the operation may take
   * effect at any time after its call, or never.
   */
  readonly completedAt?: number | undefined;
}

/**
 * The sequential specification of one object. Only `initial` and `step` are required.
 *
 * States are compared by value, so they must consist of primitives, arrays, plain objects, maps and
 * sets.
 */
export interface Model<State, Input, Output = unknown> {
  /** The state of every key before its first operation. It cannot be undefined. */
  readonly initial: State;
  /**
   * Returns the state after an operation, or undefined if the operation cannot return `output` in
   * this state. It must not modify `state`.
   * @param output undefined if the outcome is unknown
   */
  step(state: State, input: Input, output: Output | undefined): State | undefined;
  /** Describes an operation in a conflict. By default, the input and output are shown as JSON. */
  describe?(input: Input, output: Output | undefined): string;
  /**
   * Speeds up the search. Return true only if the operation changes no state at all. A write that
   * happens to store the current value is not read-only.
   */
  isReadOnly?(input: Input, output: Output | undefined): boolean;
  /**
   * Speeds up the search for register-like objects. It is used for a key only if every operation
   * on that key has a footprint.
   */
  footprint?(input: Input, output: Output | undefined): Footprint<State> | undefined;
  /**
   * Speeds up the search by merging useless states. The returned set may omit a state only if every
   * sequence of these operations that is legal in that state is legal in all states.
   */
  usefulStates?(operations: readonly HistoryOperation<Input, Output>[]): {
    /** Whether the state is useful. */
    has(state: State): boolean;
  };
}

/**
 * Describes an operation that tests the state and then overwrites it with a fixed value. Without
 * `requires`, the operation may test only whether the state is the initial one.
 */
export interface Footprint<State> {
  /** Operations with the same `kind`, `requires` and `writes` must behave identically. */
  readonly kind: string;
  /** The only state in which the operation is legal, if there is only one. */
  readonly requires?: State | undefined;
  /** The state after the operation. Omit it if the operation is read-only. */
  readonly writes?: State | undefined;
}
