/** The store's client and peer messages, and their wire formats. */

import type { Address } from '../../host/base/address';
import {
  address,
  counter,
  flag,
  listOf,
  oneOf,
  optional,
  struct,
  unsigned,
} from '../../host/base/fields';
import { Catalog } from '../../host/base/message';
import type { TokenRange } from '../ring/placement/token-range';
import type { RangeDigest } from '../index/range-digests';
import { keyField, recordField, storageKeyField, valueField, versionField } from '../data/record';
import type { HybridTime, StoredRecord, Version } from '../../host/stored-record';

export const ATOMIC_OPERATIONS = ['setIfAbsent', 'compareAndSet', 'increment'] as const;
export const OPERATIONS = ['create', 'read', 'update', 'delete', 'put'] as const;
export const ALL_OPERATIONS = [...OPERATIONS, ...ATOMIC_OPERATIONS] as const;
/**
 * An operation type. `put` writes whether or not the key exists. `create` is rejected by each
 * replica that already has a value. It cannot serve as a lock: a replica that missed one `create`
 * accepts a second one. The second value is newer, so repair eventually spreads it to all replicas.
 * `setIfAbsent`, `compareAndSet` and `increment` are atomic, and need `replication.atomic`.
 */
export type OperationName = (typeof ALL_OPERATIONS)[number];

export function isAtomicOperation(operation: OperationName): boolean {
  return ATOMIC_OPERATIONS.some((name) => name === operation);
}

/** Identifies a client operation. Retries use the same id. */
export interface RequestId {
  readonly client: number;
  readonly request: number;
}

/** A client's request to a coordinator. */
export interface Operation extends RequestId {
  readonly kind: 'operation';
  readonly operation: OperationName;
  readonly key: string;
  /**
   * The value to write. For a read or delete, the value that the client expects, if any; the store
   * ignores it.
   */
  readonly value: string;
  readonly options?: OperationOptions | undefined;
}

/** Per-operation options that a client sends to the coordinator. */
export interface OperationOptions {
  /** Overrides R or W for this operation; 0 uses the store's setting. */
  readonly quorum: number;
  /** The value's time to live in ticks; 0 means that it never expires. */
  readonly ttlTicks: number;
  /** The newest timestamp that the client has seen, or 0. A hybrid clock assigns a later one. */
  readonly seen: number;
  /** The logical counter that belongs to the hybrid timestamp `seen`, if it has one. */
  readonly seenLogical?: number | undefined;
  /**
   * The write's version, if the client assigns it. If all of its fields are 0, the coordinator
   * assigns one.
   */
  readonly version: Version;
  /**
   * The absolute expiry time. It overrides `ttlTicks` when the write's timestamp is too far in the
   * future to compute the expiry from it. 0 means that it is not set. The wire format requires
   * `seenLogical` to be present whenever this field is.
   */
  readonly expiresAt?: number | undefined;
  /**
   * Makes the write a blind write, which does not depend on the stored record. A replica that has a
   * newer version keeps it and acknowledges the write, and a delete succeeds even if the key does
   * not exist. The wire format requires `expiresAt` to be present whenever this field is.
   */
  readonly isBlind?: boolean | undefined;
  /**
   * With vector clocks, whether an earlier attempt of the write may have been applied. The wire
   * format requires `isBlind` to be present whenever this field is.
   */
  readonly isRetry?: boolean | undefined;
  /**
   * The value that a `compareAndSet` requires. The wire format requires `isRetry` to be present
   * whenever this field is.
   */
  readonly expected?: string | undefined;
  /**
   * The context of the read that the write is based on. With vector clocks, the write replaces
   * exactly the values of that read; without a context, it replaces all older values that it finds.
   * The wire format requires `expected` to be present whenever this field is.
   */
  readonly context?: StoredRecord | undefined;
}

/** The newest timestamp that the client has seen. */
export function seenTime({ seen, seenLogical }: OperationOptions): HybridTime {
  return { timestamp: seen, logical: seenLogical };
}

/** A replica's address and incarnation, as known to the coordinator. */
export interface ReplicaIdentity {
  readonly address: Address;
  readonly incarnation: number;
}

/** A coordinator's request to a replica to execute an operation. */
export interface ReplicaRequest extends RequestId {
  readonly kind: 'replicaRequest';
  readonly operation: OperationName;
  readonly key: string;
  /**
   * The value to write; empty for a delete. For a read, it is `Command.storedBytesMax` in decimal, or
   * empty if there is no limit.
   */
  readonly value: string;
  /** The version assigned to a write. */
  readonly version: Version;
  /** All replicas that the coordinator selected for this operation. */
  readonly replicas: readonly ReplicaIdentity[];
  readonly options?: RequestOptions | undefined;
}

/** Request fields that are sent only with a TTL, a sloppy quorum or epoch checks. */
export interface RequestOptions {
  /** The expiry time on the wall clock; 0 means that the value never expires. */
  readonly expiresAt: number;
  /**
   * Under a sloppy quorum, the replica that the recipient substitutes for; 0 if the recipient is
   * itself a replica.
   */
  readonly home: Address;
  /** The coordinator's ring version (`RingVersion.requestTag`); 0 disables the epoch check. */
  readonly ring: number;
  /** Whether this is a blind write; see `OperationOptions.isBlind`. */
  readonly isBlind?: boolean | undefined;
  /**
   * With vector clocks, the key's whole record after the write, which takes the place of the
   * request's value. The wire format requires `isBlind` to be present whenever this field is.
   */
  readonly record?: StoredRecord | undefined;
}

/** A client's write under vector clocks. See `OperationOptions` and `RequestOptions`. */
export interface DottedWrite {
  readonly operation: OperationName;
  readonly value: string;
  /** The version that the write was assigned. It identifies the write across its attempts. */
  readonly stamp: Version;
  readonly expiresAt: number;
  readonly isRetry: boolean;
  readonly isBlind: boolean;
  readonly context?: StoredRecord | undefined;
}

/** The first step of a write under vector clocks: asks a replica for its record. */
export interface SiblingsRequest extends RequestId {
  readonly kind: 'siblingsRequest';
  readonly key: string;
  /** See `RequestOptions.ring`. */
  readonly ring: number;
}

/** The second step: asks one replica to give the write a dot and to store it. */
export interface DotRequest extends Omit<SiblingsRequest, 'kind'> {
  readonly kind: 'dotRequest';
  /** The merged result of the first step, as a list of zero or one records. */
  readonly found: readonly StoredRecord[];
  readonly write: DottedWrite;
}

/** The response to either step: the replica's record, or the reason for a rejection. */
interface PreparationResult extends RequestId {
  readonly reason: Reason;
  /** If the write is `stale`, a tombstone with the stamp that it must exceed. */
  readonly record?: StoredRecord | undefined;
}

export type PreparationReply = PreparationResult &
  ({ readonly kind: 'siblingsReply' } | { readonly kind: 'dotReply' });

/** The result of a read under vector clocks. */
export interface SiblingSet {
  /** The key's concurrent values, newest first. An expiry time of 0 means that there is no TTL. */
  readonly values: readonly { readonly value: string; readonly expiresAt: number }[];
  /** The tombstone that replaces exactly these values when it is merged into the key's record. */
  readonly context: StoredRecord;
}

/**
 * Why an operation did not succeed; empty if it did.
 *
 * - `no such key`, `exists`: the operation requires the key to exist, or not to exist.
 * - `full`: a replica's disk is full.
 * - `no quorum`: too few replicas responded successfully in time.
 * - `wrong epoch`: a replica uses a different ring version than the coordinator.
 * - `stale`: a replica has a newer version than the write's.
 * - `clock ahead`: the write's timestamp is too far ahead of a replica's clock.
 * - `clock skew`: the node that handles the request does not trust its own clock.
 * - `out of memory`: replicas are at their memory limit.
 * - `cache with vector clocks`: the client has a read cache, which cannot hold siblings.
 * - `too many siblings`: the write would exceed the limit on the number or size of a key's siblings.
 * - `no vector clocks`: the write has a context, but the cluster uses last-write-wins.
 * - `contended`: other writes to the key hide the result.
 * - `upgrade pending`: some node does not support atomic operations yet.
 * - `not atomic`: the cluster's settings rule out atomic operations.
 * - `mismatch`: the value is not the one that a `compareAndSet` expects.
 * - `not an integer`: an `increment` involves a value or sum that is not a 64-bit integer.
 * - `wrong cluster`: another cluster has replaced the one that a library client connected to.
 */
export type Reason =
  | ''
  | 'no such key'
  | 'exists'
  | 'full'
  | 'no quorum'
  | 'wrong epoch'
  | 'stale'
  | 'clock ahead'
  | 'clock skew'
  | 'out of memory'
  | 'too many siblings'
  | 'cache with vector clocks'
  | 'no vector clocks'
  | 'contended'
  | 'upgrade pending'
  | 'not atomic'
  | 'mismatch'
  | 'not an integer'
  | 'overloaded'
  | 'canceled'
  | 'wrong cluster';

/** Whether a retry of the same request may succeed. */
export function isTransient(reason: Reason): boolean {
  return reason === 'wrong epoch' || reason === 'stale' || reason === 'clock ahead';
}

/**
 * The result of an operation. `ok` and `fail` are definite; `unknown` means that the operation may
 * have taken effect, or may still.
 */
export type Outcome = 'ok' | 'fail' | 'unknown';

/** A coordinator's response to a client. */
export interface OperationResponse extends RequestId {
  readonly kind: 'answer';
  readonly outcome: Outcome;
  readonly reason: Reason;
  /** The value written or read. */
  readonly value: string;
  /**
   * The version of the value read or written. For a write rejected as `stale` while clock checks
   * (`clockGuard`) are enabled, it is the conflicting version, which a retry must exceed.
   */
  readonly version: Version;
  /** For a read, the value's expiry time on the wall clock; undefined if it has no TTL. */
  readonly expiresAt?: number | undefined;
  /**
   * For a read under vector clocks, all of the key's values; `value` is the newest. The wire format
   * requires `expiresAt` to be present whenever this field is, so it is then 0 if there is no TTL.
   */
  readonly siblings?: SiblingSet | undefined;
}

/** Whether a response is definitive, so that the client does not need to retry. */
export function isFinal({
  outcome,
  reason,
}: Pick<OperationResponse, 'outcome' | 'reason'>): boolean {
  return outcome !== 'unknown' && reason !== 'wrong epoch';
}

/** A replica's response to a coordinator. A write succeeds only after storage acknowledges it. */
export interface ReplicaReply extends RequestId {
  readonly kind: 'replicaReply';
  /** Whether the write was stored, or the read found a value. */
  readonly ok: boolean;
  /** Why the request did not succeed; empty if `ok` is true. */
  readonly reason: Reason;
  /**
   * The result, as a list of zero or one records. A read returns the stored record, which may be a
   * tombstone. A successful write returns the written record with its value omitted.
   */
  readonly found: readonly StoredRecord[];
  /**
   * The key's previous record, as a list of zero or one records. A successful put returns the
   * record that it overwrote. A read that found nothing returns the key's purged tombstone, if the
   * replica remembers it.
   */
  readonly replaced?: readonly StoredRecord[] | undefined;
  /** Set instead of `found` if the value exceeds the read's limit. The wire format requires `replaced`. */
  readonly storedBytes?: number | undefined;
}

export interface KeyVersion {
  readonly key: string;
  readonly version: Version;
}

export type StabilizationMessage =
  /**
   * Lists keys and versions that the sender has. The recipient requests the ones it lacks with
   * `want`, and acknowledges the rest with `held`.
   */
  | { readonly kind: 'offer'; readonly entries: readonly KeyVersion[] }
  /** Requests the records of keys that are missing or stale on the sender. */
  | {
      readonly kind: 'want';
      readonly keys: readonly string[];
      /** The sender's `PurgedVersions.generation`, if it guards against copies of purged keys. */
      readonly generation?: number | undefined;
    }
  | {
      readonly kind: 'copy';
      readonly key: string;
      readonly record: StoredRecord;
      /** Echoes the `want` that this copy answers. */
      readonly generation?: number | undefined;
    }
  /** Acknowledges that the sender has stored these versions, or newer ones. */
  | {
      readonly kind: 'held';
      readonly entries: readonly KeyVersion[];
      /** Set if the sender takes part in consensus, so that a read cannot count on these versions. */
      readonly mayHavePromised?: boolean | undefined;
      /** Set if the recipient is no replica of these keys in the sender's ring, unless keys are streamed. */
      readonly mayDrop?: boolean | undefined;
    };

/** The ring epoch and the pass of phase 1 (0 or 1) for which an acknowledgment is valid. */
export interface PurgeScope {
  readonly epoch: number;
  readonly pass: number;
}

export type TombstoneMessage =
  /** Phase 1 of tombstone GC: the recipient must store these tombstones and acknowledge them. */
  | {
      readonly kind: 'tombstones';
      readonly entries: readonly KeyVersion[];
      /** Absent only in recordings. */
      readonly scope?: PurgeScope | undefined;
    }
  /** Acknowledges that the sender stores exactly these tombstones, and a purge mark above them. */
  | {
      readonly kind: 'tombstonesHeld';
      readonly entries: readonly KeyVersion[];
      readonly scope: PurgeScope;
    }
  /** Phase 2: all replicas have stored these tombstones, so the recipient must purge them. */
  | { readonly kind: 'forget'; readonly entries: readonly KeyVersion[] }
  /** Acknowledges that the sender has purged these tombstones. */
  | { readonly kind: 'forgotten'; readonly entries: readonly KeyVersion[] };

/** The sender is short of memory, so the recipient should purge the tombstones up to a timestamp. */
export interface PurgeRequest {
  readonly kind: 'purgeRequest';
  readonly until: number;
}

/** Messages with which two replicas compare the token ranges that they share. */
export type AntiEntropyMessage =
  /**
   * The sender's Merkle digests of token ranges. The recipient compares them with its own, and
   * examines the ranges that differ in more detail.
   */
  | { readonly kind: 'syncDigests'; readonly ranges: readonly SubrangeDigests[] }
  /** All of the sender's keys and versions in some ranges, for a key-by-key comparison. */
  | { readonly kind: 'syncKeys'; readonly lists: readonly KeyList[] };

/** The digests of a token range's subranges, in order. All but the last have the same width. */
export interface SubrangeDigests extends TokenRange {
  readonly parts: readonly RangeDigest[];
}

/** The keys and versions in a token range. */
export interface KeyList extends TokenRange {
  readonly entries: readonly KeyVersion[];
}

/** A pending or rebuilding replica's request for the key lists of token ranges. */
export interface StreamRequest {
  readonly kind: 'streamRequest';
  /** The ring epoch that the source must have reached before it responds. */
  readonly epoch: number;
  /** Identifies the streaming session on the requesting node. */
  readonly stream: number;
  /** Whether the requester accepts data from a source that is itself rebuilding. */
  readonly partial: boolean;
  readonly arcs: readonly TokenRange[];
}

/** A streaming source's response: its keys and versions in some of the requested token ranges. */
export interface StreamKeys {
  readonly kind: 'streamKeys';
  /** The sender's ring epoch. */
  readonly epoch: number;
  readonly stream: number;
  /**
   * Whether the sender has complete data for the requested ranges, meaning that it is not
   * rebuilding any of them.
   */
  readonly whole: boolean;
  /** Empty if the sender's data is in damaged files, so that it cannot say which keys exist. */
  readonly lists: readonly StreamList[];
  /** The timestamp of the sender's purge mark, if it has one. */
  readonly purgeMark?: number | undefined;
}

/** The keys in a token range. If they do not fit in one message, several lists share the range. */
export interface StreamList extends KeyList {
  /**
   * The checksum of all keys in the range. The recipient uses it to tell when it has received all
   * lists for the range.
   */
  readonly sum: number;
}

export type StoreMessage =
  | Operation
  | OperationResponse
  | ReplicaRequest
  | ReplicaReply
  | SiblingsRequest
  | DotRequest
  | PreparationReply
  | StabilizationMessage
  | TombstoneMessage
  | PurgeRequest
  | AntiEntropyMessage
  | StreamRequest
  | StreamKeys;

/** The maximum number of subranges per range in `syncDigests`. */
export const SUBRANGES_MAX = 16;
/** The maximum number of entries in a list. `maxMessageBytes` may allow fewer. */
export const LIST_MAX = 4096;

export const operationField = oneOf<OperationName>(...ALL_OPERATIONS);
export const REASONS: readonly Reason[] = [
  '',
  'no such key',
  'exists',
  'full',
  'no quorum',
  'wrong epoch',
  'stale',
  'clock ahead',
  'clock skew',
  'out of memory',
  'too many siblings',
  'cache with vector clocks',
  'no vector clocks',
  'contended',
  'upgrade pending',
  'not atomic',
  'mismatch',
  'not an integer',
  'overloaded',
  'canceled',
  'wrong cluster', // Only clients report this; no node sends it.
];
export const reasonField = oneOf(...REASONS);
export const outcomeField = oneOf<Outcome>('ok', 'fail', 'unknown');
export const clientField = unsigned(0xffff_ffff);

export const operationOptionsField = optional(
  struct<OperationOptions>({
    quorum: unsigned(0xffff),
    ttlTicks: counter,
    seen: counter,
    version: versionField,
    seenLogical: optional(unsigned(0xffff_ffff)),
    expiresAt: optional(counter),
    isBlind: optional(flag),
    isRetry: optional(flag),
    expected: optional(valueField),
    context: optional(recordField),
  }),
);
const requestOptionsField = optional(
  struct<RequestOptions>({
    expiresAt: counter,
    home: address,
    ring: unsigned(0xffff_ffff),
    isBlind: optional(flag),
    record: optional(recordField),
  }),
);

const requestId = { client: clientField, request: counter };
export const purgeScope = struct<PurgeScope>({ epoch: counter, pass: unsigned(1) });
const keyVersions = listOf(struct<KeyVersion>({ key: keyField, version: versionField }), LIST_MAX);

/** The header size of a message that carries a list of keys. */
export const LIST_HEADER_BYTES = 3;
/** The encoded size of a streaming message's header. */
export const STREAM_HEADER_BYTES = 16;
/** The encoded size of one token range in a stream request. */
export const STREAM_RANGE_BYTES = 8;
/** The encoded size of a key list's header in a stream response. */
export const STREAM_LIST_BYTES = 14;
/** The encoded size of a token range's header in an anti-entropy message. */
export const RANGE_HEADER_BYTES = 10;
/** The encoded size of one Merkle digest. */
export const DIGEST_BYTES = 12;

const word = unsigned(0xffff_ffff);
const rangeParts = struct<SubrangeDigests>({
  first: word,
  last: word,
  parts: listOf(struct<RangeDigest>({ count: word, low: word, high: word }), SUBRANGES_MAX),
});
const keyList = struct<KeyList>({ first: word, last: word, entries: keyVersions });
const streamList = struct<StreamList>({
  first: word,
  last: word,
  sum: word,
  // A stream also lists promises, and may mark tombstones, under names with a prefix.
  entries: listOf(struct<KeyVersion>({ key: storageKeyField, version: versionField }), LIST_MAX),
});

const dottedWrite = struct<DottedWrite>({
  operation: operationField,
  value: valueField,
  stamp: versionField,
  expiresAt: counter,
  isRetry: flag,
  isBlind: flag,
  context: optional(recordField),
});
const preparation = { ...requestId, key: keyField, ring: word };
const preparationResult = { ...requestId, reason: reasonField, record: optional(recordField) };

export const siblingSetField = struct<SiblingSet>({
  values: listOf(struct({ value: valueField, expiresAt: counter }), 0xffff),
  context: recordField,
});

export const storeMessages = Catalog.of<StoreMessage>({
  operation: {
    number: 16,
    isDivisible: true,
    fields: {
      ...requestId,
      operation: operationField,
      key: keyField,
      value: valueField,
      options: operationOptionsField,
    },
  },
  answer: {
    number: 28,
    isDivisible: true,
    fields: {
      ...requestId,
      outcome: outcomeField,
      reason: reasonField,
      value: valueField,
      version: versionField,
      expiresAt: optional(counter),
      siblings: optional(siblingSetField),
    },
  },
  replicaRequest: {
    number: 17,
    isDivisible: true,
    fields: {
      ...requestId,
      operation: operationField,
      key: keyField,
      value: valueField,
      version: versionField,
      replicas: listOf(struct<ReplicaIdentity>({ address, incarnation: counter }), 255),
      options: requestOptionsField,
    },
  },
  replicaReply: {
    number: 18,
    isDivisible: true,
    fields: {
      ...requestId,
      ok: flag,
      reason: reasonField,
      found: listOf(recordField, 1),
      replaced: optional(listOf(recordField, 1)),
      storedBytes: optional(counter),
    },
  },
  siblingsRequest: { number: 60, fields: preparation },
  siblingsReply: { number: 61, isDivisible: true, fields: preparationResult },
  dotRequest: {
    number: 62,
    isDivisible: true,
    fields: { ...preparation, found: listOf(recordField, 1), write: dottedWrite },
  },
  dotReply: { number: 63, isDivisible: true, fields: preparationResult },
  offer: { number: 19, fields: { entries: keyVersions } },
  want: { number: 20, fields: { keys: listOf(keyField, LIST_MAX), generation: optional(counter) } },
  copy: {
    number: 21,
    isDivisible: true,
    fields: { key: keyField, record: recordField, generation: optional(counter) },
  },
  held: {
    number: 22,
    fields: { entries: keyVersions, mayHavePromised: optional(flag), mayDrop: optional(flag) },
  },
  tombstones: { number: 29, fields: { entries: keyVersions, scope: optional(purgeScope) } },
  tombstonesHeld: { number: 204, fields: { entries: keyVersions, scope: purgeScope } },
  purgeRequest: { number: 206, fields: { until: counter } },
  forget: { number: 30, fields: { entries: keyVersions } },
  forgotten: { number: 31, fields: { entries: keyVersions } },
  syncDigests: { number: 24, fields: { ranges: listOf(rangeParts, LIST_MAX) } },
  syncKeys: { number: 25, fields: { lists: listOf(keyList, LIST_MAX) } },
  streamRequest: {
    number: 26,
    fields: {
      epoch: counter,
      stream: word,
      partial: flag,
      arcs: listOf(struct<TokenRange>({ first: word, last: word }), LIST_MAX),
    },
  },
  streamKeys: {
    number: 27,
    fields: {
      epoch: counter,
      stream: word,
      whole: flag,
      lists: listOf(streamList, LIST_MAX),
      purgeMark: optional(counter),
    },
  },
});
