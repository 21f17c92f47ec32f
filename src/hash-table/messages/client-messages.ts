/**
 * The messages between a `ClusterClient` and the nodes. A node sends one reply to each request, in
 * any order. Clients ignore unknown kinds of messages, so nodes can add new ones.
 */

import { CLIENTS_MAX } from '../../host/base/address';
import {
  counter,
  flag,
  listOf,
  maybe,
  oneOf,
  optional,
  struct,
  text,
  unsigned,
} from '../../host/base/fields';
import { Catalog } from '../../host/base/message';
import { type RingSettings, TOKENS_MAX } from '../ring/placement/ring-settings';
import { type Change, changeField, type ChangeResult, changeResultField } from '../data/change';
import {
  type Reason,
  reasonField,
  type RequestId,
  type SiblingSet,
  siblingSetField,
} from './store-messages';
import {
  keyField,
  NO_EXPIRY,
  NO_VERSION,
  recordField,
  valueField,
  versionField,
} from '../data/record';
import type { StoredRecord, Version } from '../../host/stored-record';
import {
  type CacheQuery,
  cacheQueryField,
  type ClientCacheable,
  clientCacheable,
  type ClientInvalidate,
  clientInvalidate,
  type ClientWatch,
  clientWatch,
} from './cache-messages';

interface RequestHeader extends RequestId {
  /**
   * The `cluster` of the client's ring, or 0 if it has no ring yet. A node of another cluster
   * replies with its own ring instead of executing the request.
   */
  readonly cluster: number;
}

export interface ClientRead extends RequestHeader {
  readonly kind: 'clientRead';
  readonly key: string;
  readonly cache?: CacheQuery | undefined;
}

/** The first step of a write: asks for a version. It has no effect on the key. */
export interface ClientPrepare extends RequestHeader {
  readonly kind: 'clientPrepare';
  readonly operation: 'put' | 'delete' | 'change';
  readonly key: string;
  /** The value's time to live; 0 if it never expires. */
  readonly ttlTicks: number;
  /**
   * The end of the TTL on the client's clock, or 0. The node uses it instead of `ttlTicks` only if
   * the two agree within the maximum clock offset.
   */
  readonly expiresAt: number;
  /** With vector clocks, the context of the read that the write is based on. */
  readonly context?: StoredRecord | undefined;
}

/** The second step of a write: stores it with the version and expiry time from the first step. */
export interface ClientCommit extends RequestHeader {
  readonly kind: 'clientCommit';
  readonly operation: ClientPrepare['operation'];
  readonly key: string;
  readonly value: string;
  readonly version: Version;
  readonly expiresAt: number;
  /** Present exactly if the operation is `change`. */
  readonly change?: Change | undefined;
  /** Whether this step has been sent before. */
  readonly isRetry: boolean;
  readonly context?: StoredRecord | undefined;
}

export interface ClientScan extends RequestHeader {
  readonly kind: 'clientScan';
  readonly from: number;
  /** The approximate page size. A count of 0 asks for the number of keys instead of a page. */
  readonly count: number;
}

export type ClientStep = ClientRead | ClientPrepare | ClientCommit | ClientScan;
/** A step as admission control passes it to the node; see `Command.storedBytesMax`. */
export type Admitted<Step> = Step & { readonly storedBytesMax?: number };
export type ClientRequestMessage =
  ClientStep | ClientWatch | { readonly kind: 'clientRingRequest' };

export interface StepResult {
  /** `failed` means that the request had no effect, and `unknown` that it may have. */
  readonly outcome: 'ok' | 'missing' | 'failed' | 'unknown';
  readonly reason: Reason;
  /** The value that a read found. After the prepare of a change, its size in decimal if it is large. */
  readonly value: string;
  /** The version that a prepare assigned, that a commit carried, or that a read found. */
  readonly version: Version;
  /** When the value that was read or prepared expires, on the nodes' clocks; 0 if it never does. */
  readonly expiresAt: number;
  /** The keys that a scan found. */
  readonly keys: readonly string[];
  /**
   * The cursor of a scan's next page, or the number of keys if the scan asked for that. After a
   * commit or a deferral, it is the size of the key's value if that was large, and otherwise 0.
   */
  readonly number: number;
  /** The result of a change whose outcome is `ok`. */
  readonly changed?: ChangeResult | undefined;
  /**
   * What a read or prepare found, if the cluster uses vector clocks. A prepare omits the values.
   */
  readonly siblings?: SiblingSet | undefined;
}

export interface ClientReply extends StepResult {
  readonly kind: 'clientReply';
  readonly request: number;
  readonly step: ClientStep['kind'];
  /** The node's ring epoch, from which the client can tell that its ring is outdated. */
  readonly epoch: number;
}

/**
 * `RingOwner.address` is a node's address plus this number times the number of its zone, which is 0
 * for no zone. Released clients refuse additional fields, but use `address` only to tell owners
 * apart. They compute the right primary, and any node can execute their other requests.
 */
export const ZONE_FACTOR = 0x100_0000;
/** Clients treat the owners of further zones as if they had no zone. */
export const ZONE_NUMBER_MAX = 0xff;

export interface RingOwner {
  /** See `ZONE_FACTOR`. */
  readonly address: number;
  /** The address from which the owner's tokens are computed. */
  readonly place: number;
  readonly host: string;
  /** The TCP port, or 0 if the node does not know how to reach this owner. */
  readonly port: number;
}

export interface ClientRingMessage extends Pick<RingSettings, 'hash' | 'tokens' | 'ties'> {
  readonly kind: 'clientRing';
  /** A hash of the cluster id; never 0. */
  readonly cluster: number;
  readonly epoch: number;
  /** A checksum of the ring's tokens and their owners. */
  readonly checksum: number;
  readonly replicas: number;
  readonly owners: readonly RingOwner[];
}

export type NodeReplyMessage = ClientReply | ClientRingMessage | ClientCacheable | ClientInvalidate;

const word = unsigned(0xffff_ffff);
const short = unsigned(0xffff);
/** Client ids are limited, because nodes keep a little state for each id that they have seen. */
const header = { cluster: word, client: unsigned(CLIENTS_MAX), request: counter };
const context = optional(recordField);
const write = { ...header, operation: oneOf('put', 'delete', 'change'), key: keyField };

export const clientRequestMessages = Catalog.of<ClientRequestMessage>({
  clientRingRequest: { number: 246, fields: {} },
  clientRead: { number: 247, fields: { ...header, key: keyField, cache: cacheQueryField } },
  clientPrepare: {
    number: 248,
    fields: { ...write, ttlTicks: counter, expiresAt: counter, context },
  },
  clientCommit: {
    number: 249,
    isDivisible: true,
    fields: {
      ...write,
      value: valueField,
      version: versionField,
      expiresAt: counter,
      change: maybe(changeField),
      isRetry: flag,
      context,
    },
  },
  clientScan: { number: 250, fields: { ...header, from: word, count: short } },
  clientWatch,
});

export const nodeReplyMessages = Catalog.of<NodeReplyMessage>({
  clientReply: {
    number: 251,
    isDivisible: true,
    fields: {
      request: counter,
      step: oneOf('clientRead', 'clientPrepare', 'clientCommit', 'clientScan'),
      epoch: counter,
      outcome: oneOf('ok', 'missing', 'failed', 'unknown'),
      reason: reasonField,
      value: valueField,
      version: versionField,
      expiresAt: counter,
      keys: listOf(keyField, 0xffff),
      number: counter,
      changed: maybe(changeResultField),
      siblings: optional(siblingSetField),
    },
  },
  clientCacheable,
  clientInvalidate,
  clientRing: {
    number: 252,
    isDivisible: true,
    fields: {
      cluster: word,
      epoch: counter,
      checksum: word,
      hash: oneOf('course', 'murmur3'),
      tokens: unsigned(TOKENS_MAX),
      ties: oneOf('address', 'arrival'),
      replicas: short,
      owners: listOf(
        struct<RingOwner>({ address: word, place: word, host: text(0xffff), port: short }),
        0xffff,
      ),
    },
  },
});

export function stepResult(
  outcome: StepResult['outcome'],
  reason: Reason = '',
  {
    value = '',
    version = NO_VERSION,
    expiresAt = NO_EXPIRY,
    keys = [],
    number = 0,
    changed,
    siblings,
  }: { readonly [K in keyof StepResult]?: StepResult[K] | undefined } = {},
): StepResult {
  return { outcome, reason, value, version, expiresAt, keys, number, changed, siblings };
}

/**
 * The request that withdraws a commit. It is a prepare whose TTL has ended before it began.
 */
export function cancellationOf({ cluster, client, request, key }: ClientCommit): ClientPrepare {
  return {
    kind: 'clientPrepare',
    cluster,
    client,
    request,
    operation: 'change',
    key,
    ttlTicks: 0,
    expiresAt: 1,
    context: undefined,
  };
}

/**
 * The `ttlTicks` of the prepare for a procedure. The node repeats it in the `number` of its reply,
 * without which a client does not commit.
 */
export const PROCEDURE_MARK = 1;

/** The `value` of a failed step that a congested node has rejected. */
export const CONGESTION_MARK = 'congested';

export function isCancellation({ ttlTicks, expiresAt }: ClientPrepare): boolean {
  return ttlTicks === 0 && expiresAt === 1;
}
