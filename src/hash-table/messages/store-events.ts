/** Events that the store records in a run's history. */

import {
  address,
  counter,
  listOf,
  maybe,
  optional,
  struct,
  text,
  unsigned,
} from '../../host/base/fields';
import { Catalog } from '../../host/base/message';
import { type Change, changeField, type ChangeResult, changeResultField } from '../data/change';
import { keyField, recordField, valueField, versionField } from '../data/record';
import type { StoredRecord, Version } from '../../host/stored-record';
import {
  clientField,
  operationField,
  operationOptionsField,
  type Outcome,
  outcomeField,
  type OperationName,
  type OperationOptions,
  type Reason,
  type SiblingSet,
  reasonField,
  type RequestId,
} from './store-messages';

export type { Outcome };

interface OperationFields extends RequestId {
  readonly operation: OperationName;
  readonly key: string;
  readonly value: string;
}

/** An atomic command that has no operation type of its own, such as APPEND. */
export interface AtomicCommand {
  /** The name by which the history describes the command. */
  readonly name: string;
  /** For a script or a transaction, the plain change that has the same effect. */
  readonly change: Change;
  /** For a transaction that depends on a WATCH, the `number` in the result of that WATCH. */
  readonly watch?: string | undefined;
}

/** A client began an operation. */
export interface StoreAskedEvent extends OperationFields {
  readonly kind: 'asked';
  readonly options?: OperationOptions | undefined;
  readonly command?: AtomicCommand | undefined;
}

/** An operation ended at the client. `value` is the value written or read. */
export interface StoreAnsweredEvent extends OperationFields, SiblingFields {
  readonly kind: 'answered';
  readonly options?: OperationOptions | undefined;
  readonly outcome: Outcome;
  /** Why the operation did not succeed. Empty if it succeeded or the client timed out. */
  readonly reason: Reason;
  readonly command?: AtomicCommand | undefined;
  /** The result of `command`, if it was decided. */
  readonly result?: ChangeResult | undefined;
}

/** A coordinator accepted an operation. */
export interface StoreInvokedEvent extends OperationFields {
  readonly kind: 'invoked';
  readonly options?: OperationOptions | undefined;
}

/**
 * A replica executed or rejected a request. Duplicate requests that are answered from the reply
 * cache do not produce this event.
 */
export interface StoreServedEvent extends OperationFields {
  readonly kind: 'served';
  readonly outcome: Outcome;
  readonly reason: Reason;
  /**
   * The replica's version of the key after the request. It may be newer than the version that the
   * request wrote.
   */
  readonly version: Version;
}

/** A coordinator completed an operation. `value` is the value written or read. */
export interface StoreCompletedEvent extends OperationFields, SiblingFields {
  readonly kind: 'completed';
  readonly outcome: Outcome;
  readonly reason: Reason;
  /**
   * The version read or written. For a write, every replica that acknowledged it has this version
   * or a newer one. For a retried write, this may be the version of an earlier attempt.
   */
  readonly version: Version;
  /**
   * The value that a successful put overwrote as a one-element list, or an empty list if the key
   * had no value. Undefined if too few replicas reported it, which can happen after a retry.
   */
  readonly replaced?: readonly string[] | undefined;
}

/** The result of a read under vector clocks. */
export interface SiblingFields {
  /** All values that the read returned, newest first. */
  readonly siblings?: readonly string[] | undefined;
  /** The context with which a write replaces exactly those values. */
  readonly context?: StoredRecord | undefined;
}

interface HintFields {
  readonly key: string;
  /** The replica that the hint is for. */
  readonly home: number;
}

export type StoreEvent =
  | StoreAskedEvent
  | StoreAnsweredEvent
  /** A client sent a write again with the same request ID. */
  | ({ readonly kind: 'retried' } & RequestId)
  | StoreInvokedEvent
  | StoreServedEvent
  | StoreCompletedEvent
  /** The replica stored a record that another node sent for repair or streaming. */
  | {
      readonly kind: 'copied';
      readonly key: string;
      readonly from: number;
      readonly version: Version;
    }
  /** The node removed a key that it no longer owns from its storage. */
  | { readonly kind: 'handedOff'; readonly key: string }
  /** A reply was evicted from the reply cache, so a duplicate request would be executed again. */
  | ({ readonly kind: 'replyForgotten' } & RequestId)
  /** For lack of memory, a replica forgot a write of a key, which it had remembered for `ticks`. */
  | { readonly kind: 'receiptEvicted'; readonly key: string; readonly ticks: number }
  /** For lack of memory, a replica forgot its oldest request IDs. */
  | { readonly kind: 'requestIdsEvicted' }
  | ({ readonly kind: 'prepared'; readonly key: string } & RequestId)
  /** The node stored a hint for a replica that missed a write. */
  | (HintFields & { readonly kind: 'hinted'; readonly version: Version })
  /** The replica acknowledged the hinted version or a newer one. */
  | (HintFields & { readonly kind: 'hintDelivered' })
  /**
   * A hint was dropped because it outlived the tombstone grace period or its replica left the ring.
   */
  | (HintFields & { readonly kind: 'hintExpired' })
  /** Read repair: a coordinator sent the newest record to a stale replica. */
  | {
      readonly kind: 'repairing';
      readonly key: string;
      readonly to: number;
      readonly version: Version;
    }
  /**
   * A replica that lost its storage has restored its data from other nodes, and may vote on ring
   * changes again.
   */
  | { readonly kind: 'rebuilt' }
  /** The replica reached its memory limit, and has started to reject client writes or repairs. */
  | { readonly kind: 'memoryFull' }
  /** A replica that purges tombstones has stored one, after a delete, an expiry or a repair. */
  | { readonly kind: 'tombstoned'; readonly key: string; readonly version: Version }
  /** A tombstone was removed from storage after its grace period. */
  | { readonly kind: 'purged'; readonly key: string; readonly version: Version }
  /** Tombstones are kept for only `ticks`, because `member` is short of memory. */
  | { readonly kind: 'retentionShortened'; readonly member: number; readonly ticks: number }
  /** Tombstones cannot be purged, because `member` does not acknowledge them. */
  | { readonly kind: 'purgeBlocked'; readonly member: number }
  /** Anti-entropy compared key lists with another replica and found `differing` mismatched keys. */
  | { readonly kind: 'synced'; readonly with: number; readonly differing: number };

const operationFields = {
  client: clientField,
  request: counter,
  operation: operationField,
  key: keyField,
  value: valueField,
};
const siblingFields = {
  siblings: optional(listOf(valueField, 0xffff)),
  context: optional(recordField),
};
const commandField = optional(
  struct<AtomicCommand>({ name: text(32), change: changeField, watch: maybe(text(128)) }),
);
const hintFields = { key: keyField, home: address };
const outcomeFields = {
  outcome: outcomeField,
  reason: reasonField,
  version: versionField,
};

export function siblingFieldsOf(found: SiblingSet | undefined): SiblingFields | undefined {
  return found && { siblings: found.values.map(({ value }) => value), context: found.context };
}

export const storeEvents = Catalog.of<StoreEvent>({
  asked: {
    number: 80,
    fields: { ...operationFields, options: operationOptionsField, command: commandField },
  },
  answered: {
    number: 81,
    fields: {
      ...operationFields,
      options: operationOptionsField,
      outcome: outcomeField,
      reason: reasonField,
      ...siblingFields,
      command: commandField,
      result: optional(changeResultField),
    },
  },
  retried: { number: 82, fields: { client: clientField, request: counter } },
  invoked: { number: 64, fields: { ...operationFields, options: operationOptionsField } },
  served: { number: 65, fields: { ...operationFields, ...outcomeFields } },
  completed: {
    number: 66,
    fields: {
      ...operationFields,
      ...outcomeFields,
      replaced: optional(listOf(valueField, 1)),
      ...siblingFields,
    },
  },
  copied: { number: 67, fields: { key: keyField, from: address, version: versionField } },
  handedOff: { number: 68, fields: { key: keyField } },
  replyForgotten: { number: 69, fields: { client: clientField, request: counter } },
  receiptEvicted: { number: 121, fields: { key: keyField, ticks: counter } },
  requestIdsEvicted: { number: 122, fields: {} },
  prepared: { number: 120, fields: { client: clientField, request: counter, key: keyField } },
  hinted: { number: 70, fields: { ...hintFields, version: versionField } },
  hintDelivered: { number: 71, fields: hintFields },
  hintExpired: { number: 72, fields: hintFields },
  repairing: { number: 73, fields: { key: keyField, to: address, version: versionField } },
  rebuilt: { number: 75, fields: {} },
  memoryFull: { number: 202, fields: {} },
  tombstoned: { number: 205, fields: { key: keyField, version: versionField } },
  purged: { number: 74, fields: { key: keyField, version: versionField } },
  retentionShortened: { number: 207, fields: { member: address, ticks: counter } },
  purgeBlocked: { number: 208, fields: { member: address } },
  synced: { number: 79, fields: { with: address, differing: unsigned(0xffff_ffff) } },
});
