/** Events that the store records in a run's history. */

import { address, counter, listOf, optional, unsigned } from '../fields';
import { Catalogue } from '../message';
import { keyField, valueField, type Version, versionField } from './record';
import {
  clientField,
  operationField,
  operationOptions,
  type Outcome,
  outcomeField,
  type OperationName,
  type OperationOptions,
  type Reason,
  reasonField,
  type RequestId,
} from './store-messages';

export type { Outcome };

interface OfOperation extends RequestId {
  readonly operation: OperationName;
  readonly key: string;
  readonly value: string;
}

/** A client began an operation. */
export interface AskedEvent extends OfOperation {
  readonly kind: 'asked';
  readonly options?: OperationOptions | undefined;
}

/** An operation ended at the client. `value` is the value written or read. */
export interface AnsweredEvent extends OfOperation {
  readonly kind: 'answered';
  readonly options?: OperationOptions | undefined;
  readonly outcome: Outcome;
  /** Why the operation did not succeed, if a response said so. */
  readonly reason: Reason;
}

/** A coordinator accepted an operation. */
export interface InvokedEvent extends OfOperation {
  readonly kind: 'invoked';
  readonly options?: OperationOptions | undefined;
}

/** A replica executed or rejected a request. Not recorded for replies from the reply cache. */
export interface ServedEvent extends OfOperation {
  readonly kind: 'served';
  readonly outcome: Outcome;
  readonly reason: Reason;
  /** The replica's version of the key afterward, which may be newer than the write's. */
  readonly version: Version;
}

/** A coordinator completed an operation. `value` is the value written or read. */
export interface CompletedEvent extends OfOperation {
  readonly kind: 'completed';
  readonly outcome: Outcome;
  readonly reason: Reason;
  /**
   * The version read or written. Every replica that acknowledged has this version or a newer one.
   * If replicas had already applied an earlier attempt, it is that attempt's version.
   */
  readonly version: Version;
  /**
   * For a successful put, the previous value, or an empty list if there was none. Undefined if an
   * earlier attempt was applied and too few replicas still know what it replaced.
   */
  readonly replaced?: readonly string[] | undefined;
}

interface OfHint {
  readonly key: string;
  /** The replica that the hint is for. */
  readonly home: number;
}

export type StoreEvent =
  | AskedEvent
  | AnsweredEvent
  | InvokedEvent
  | ServedEvent
  | CompletedEvent
  /** The replica stored a copy of a record from another node. */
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
  /** The node stored a hint for a replica that missed a write. */
  | (OfHint & { readonly kind: 'hinted'; readonly version: Version })
  /** The replica acknowledged the hinted version or a newer one. */
  | (OfHint & { readonly kind: 'hintDelivered' })
  /**
   * A hint was dropped because it outlived the tombstone grace period or its replica left the ring.
   */
  | (OfHint & { readonly kind: 'hintExpired' })
  /** Read repair: a coordinator sent the newest record to a stale replica. */
  | {
      readonly kind: 'repairing';
      readonly key: string;
      readonly to: number;
      readonly version: Version;
    }
  /** A replica that lost its storage has restored its data and its ring votes from other nodes. */
  | { readonly kind: 'rebuilt' }
  /** The replica has started to reject writes or copies at its memory limit. */
  | { readonly kind: 'memoryFull' }
  /** A tombstone was removed from storage after its grace period. */
  | { readonly kind: 'purged'; readonly key: string; readonly version: Version }
  /** Anti-entropy compared key lists with another replica and found `differing` mismatched keys. */
  | { readonly kind: 'synced'; readonly with: number; readonly differing: number };

const ofOperation = {
  client: clientField,
  request: counter,
  operation: operationField,
  key: keyField,
  value: valueField,
};
const ofHint = { key: keyField, home: address };
const end = {
  outcome: outcomeField,
  reason: reasonField,
  version: versionField,
};

export const storeEvents = Catalogue.of<StoreEvent>({
  asked: { number: 80, fields: { ...ofOperation, options: operationOptions } },
  answered: {
    number: 81,
    fields: {
      ...ofOperation,
      options: operationOptions,
      outcome: outcomeField,
      reason: reasonField,
    },
  },
  invoked: { number: 64, fields: { ...ofOperation, options: operationOptions } },
  served: { number: 65, fields: { ...ofOperation, ...end } },
  completed: {
    number: 66,
    fields: { ...ofOperation, ...end, replaced: optional(listOf(valueField, 1)) },
  },
  copied: { number: 67, fields: { key: keyField, from: address, version: versionField } },
  handedOff: { number: 68, fields: { key: keyField } },
  replyForgotten: { number: 69, fields: { client: clientField, request: counter } },
  hinted: { number: 70, fields: { ...ofHint, version: versionField } },
  hintDelivered: { number: 71, fields: ofHint },
  hintExpired: { number: 72, fields: ofHint },
  repairing: { number: 73, fields: { key: keyField, to: address, version: versionField } },
  rebuilt: { number: 75, fields: {} },
  memoryFull: { number: 202, fields: {} },
  purged: { number: 74, fields: { key: keyField, version: versionField } },
  synced: { number: 79, fields: { with: address, differing: unsigned(0xffff_ffff) } },
});
