/** The interface between a user-defined key-value store and the node that runs it. */

import type { Address } from '../base/address';
import { counter, type Field, struct, unsigned } from '../base/fields';
import type { Host, TimerId } from '../host/host';
import type { AnyKinded, Message } from '../base/message';
import { clientField, operationField, type OperationName } from '../messages/store-messages';
import { keyField, valueField } from '../data/record';

/** A client's operation, as a custom store receives it. */
export interface StoreOperation {
  /** With `request`, identifies the operation. A client's retries repeat both numbers. */
  readonly client: number;
  readonly request: number;
  /** `create` requires a missing key, `update` and `delete` an existing one, and `put` neither. */
  readonly type: OperationName;
  readonly key: string;
  /** The value to write; empty for a read or delete. */
  readonly value: string;
  /** The read or write quorum that the scenario configures for this operation. */
  readonly quorum: number;
  /** The written value's time to live in ticks; 0 means that it never expires. */
  readonly ttlTicks: number;
}

export const storeOperationField: Field<StoreOperation> = struct<StoreOperation>({
  client: clientField,
  request: counter,
  type: operationField,
  key: keyField,
  value: valueField,
  quorum: unsigned(0xffff),
  ttlTicks: counter,
});

/**
 * The result of an operation. `notFound` and `exists` mean that the operation had no effect because
 * of the key's state. `unknown` means that it may have taken effect, as after a timeout.
 */
export type StoreResult = 'ok' | 'notFound' | 'exists' | 'unknown';

/**
 * Ends an operation. Call it at most once, now or from a later handler.
 * @param value the value that a successful read returns
 */
export type Respond = (result: StoreResult, value?: string) => void;

/** The scenario's `replication` settings. Times are in ticks. */
export interface CustomStoreOptions {
  /** Number of replicas per key. */
  readonly replicas: number;
  /** How long a coordinator should wait for a quorum. */
  readonly timeoutTicks: number;
  /** How long a node should wait before it resends an unacknowledged copy of a key. */
  readonly retryTicks: number;
}

/**
 * The environment of a custom store on one node. There is no disk: a restarted node starts empty.
 * @typeParam M the messages of the store
 */
export interface StoreHost<M extends Message = AnyKinded> extends Pick<
  Host<M>,
  'self' | 'boot' | 'monotonicNow' | 'wallNow' | 'random' | 'send' | 'cancel'
> {
  /** Calls `callback` after `delay` ticks (0 or more), unless the timer is canceled. */
  setTimer(delay: number, callback: () => void): TimerId;
  /** Returns the members in this node's view, including itself. */
  members(): Address[];
  /**
   * Returns the members that should store a key, primary first. The course's tests, and faults that
   * target a key's replicas, assume this placement.
   */
  replicasOf(key: string): Address[];
  /**
   * Records that this node executed a client's operation as a replica. The course's grader counts
   * these `server:` lines, so do not call this for copies made during re-replication.
   * @param value the value that a successful read found
   */
  recordServed(operation: StoreOperation, result: StoreResult, value?: string): void;
}

/** The changes to a node's membership view in one tick. */
export interface MembershipChange {
  /** Members that entered the view, or that restarted and so lost their data. */
  readonly joined: readonly Address[];
  /** Members that failed or left. */
  readonly removed: readonly Address[];
}

/**
 * A custom store running on one node. Each boot creates a new instance.
 * @typeParam M the messages of the store
 */
export interface StoreNode<M extends Message = Message> {
  /** Coordinates a client's operation. */
  onOperation(operation: StoreOperation, respond: Respond): void;
  /** Handles one of the store's own messages. */
  onMessage(from: Address, message: M): void;
  /** Called after the view has changed. `members` and `replicasOf` already reflect the change. */
  onMembershipChange?(change: MembershipChange): void;
  /** Returns the store's state as plain data, for the viewer and for tests. */
  inspect?(): unknown;
}
