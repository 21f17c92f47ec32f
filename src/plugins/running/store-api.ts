/** The interface between a user-defined key-value store and the node that runs it. */

import type { Address, NodeName } from '../../host/base/address';
import type { AnyKinded, Kinded, Message } from '../../host/base/message';
import type { OperationName } from '../../hash-table/messages/store-messages';
import type { PluginHost, PluginNode } from './plugin-api';

/** A client's operation, as a custom store receives it. */
export interface StoreOperation {
  /** With `request`, identifies the operation. A client's retries repeat both numbers. */
  readonly client: number;
  readonly request: number;
  /**
   * `create` requires a missing key, `update` and `delete` an existing one, and `put` neither. Only
   * an `atomic` store receives `setIfAbsent`, `compareAndSet` and `increment`.
   */
  readonly type: OperationName;
  readonly key: string;
  /** The value to write, or the integer that an `increment` adds; empty for a read or delete. */
  readonly value: string;
  /** The value that a `compareAndSet` requires the key to have. */
  readonly expected?: string;
  /** The read or write quorum that the scenario configures for this operation. */
  readonly quorum: number;
  /** The written value's time to live in ticks; 0 means that it never expires. */
  readonly ttlTicks: number;
}

/**
 * The result of an operation. `notFound` and `exists` mean that the operation had no effect because
 * of the key's state. `unknown` means that it may have taken effect, as after a timeout.
 */
export type StoreResult = 'ok' | 'notFound' | 'exists' | 'unknown';

/**
 * The result of an operation on an `atomic` store. A `compareAndSet` that finds another value is a
 * `mismatch`. An `increment` whose value or sum is not a 64-bit integer is `notInteger`.
 */
export type AtomicResult = StoreResult | 'mismatch' | 'notInteger';

/** Any result. `refused` means that the node did not serve the operation, which had no effect. */
export type OperationResult = AtomicResult | 'refused';

/**
 * Ends an operation. Call it at most once, now or from a later handler.
 * @param value the value that a successful read returns, or the sum of a successful `increment`
 */
export type Respond<Result extends OperationResult = StoreResult> = (
  result: Result,
  value?: string,
) => void;

/** The scenario's nodes and `replication` settings. Times are in ticks. */
export interface CustomStoreOptions {
  /** Every node of the scenario in ascending order, whether it is up or not. */
  readonly nodes: readonly Address[];
  /** Number of replicas per key. */
  readonly replicas: number;
  /** How long a coordinator should wait for a quorum. */
  readonly timeoutTicks: number;
  /** How long a node should wait before it resends an unacknowledged copy of a key. */
  readonly retryTicks: number;
}

/**
 * The environment of a custom store on one node.
 * @typeParam M the messages of the store
 * @typeParam E its events
 * @typeParam R its disk records
 */
export interface StoreHost<
  M extends Message = AnyKinded,
  E extends Kinded = AnyKinded,
  R extends Kinded = AnyKinded,
> extends PluginHost<M, E, R> {
  /**
   * Returns the members that should store a key, primary first. The course's tests, and faults that
   * target a key's replicas, assume this placement, unless a transparent store has its own.
   */
  replicasOf(key: string): Address[];
  /**
   * Records that this node executed a client's operation as a replica. The course's grader counts
   * these `server:` lines, so do not call this for copies made during re-replication.
   * @param value the value that a successful read found
   */
  recordServed(operation: StoreOperation, result: AtomicResult, value?: string): void;
}

/** The changes to a node's membership view in one tick. */
export interface MembershipChange {
  /** Members that entered the view, or that restarted. */
  readonly joined: readonly Address[];
  /** Members that failed or left. */
  readonly removed: readonly Address[];
}

/**
 * A custom store running on one node. Each boot creates a new instance.
 * @typeParam M the messages of the store
 * @typeParam State the result of `inspect`
 * @typeParam Result the results that it responds with
 */
export interface StoreNode<
  M extends Message = Message,
  State = unknown,
  Result extends OperationResult = AtomicResult,
> extends PluginNode<M, State> {
  /** Coordinates a client's operation. */
  onOperation(operation: StoreOperation, respond: Respond<Result>): void;
  /** Called after the view has changed. `members` and `replicasOf` already reflect the change. */
  onMembershipChange?(change: MembershipChange): void;
}

/**
 * The members through which a store with `transparent: true` shows its data. ringsim then checks its
 * stabilization, and tests can look into it as they do into the built-in store.
 */
export interface TransparentNode {
  /**
   * Returns the node's keys, each with the value that a client wrote, or with undefined for a
   * tombstone. It must be synchronous, and change nothing.
   */
  stored(): Iterable<readonly [key: string, value: string | undefined]>;
  /**
   * Stores a version of a key that is newer than all others, on this node only. The step `plant`
   * needs it.
   * @param value undefined for a tombstone
   */
  plant?(key: string, value: string | undefined): void;
  /**
   * Returns a key's replicas in this node's view, primary first, if the store does not place its keys
   * with `host.replicasOf`. It must be synchronous, and change nothing.
   */
  replicasOf?(key: string): readonly Address[];
}

/** A `Property` that needs only the states of the nodes. */
export type Invariant<State = unknown> = {
  /** Evaluates the condition. */
  holds(nodes: ReadonlyMap<NodeName, State>): boolean | string;
}['holds'];
