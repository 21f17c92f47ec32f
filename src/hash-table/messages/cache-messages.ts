/** The parts of the client protocol that only clients with a read cache use. */

import { counter, listOf, oneOf, optional, struct, unsigned } from '../../host/base/fields';
import type { Declaration } from '../../host/base/message';
import { keyField, valueField, versionField } from '../data/record';
import type { Version } from '../../host/stored-record';

/** Marks a read whose result the client wants to cache. */
export interface CacheQuery {
  /** The version that the client has, or `NO_VERSION`. If it is current, the reply has no value. */
  readonly known: Version;
  /** Asks the node to track the key for this reader, unless it is 0. Unique for a client id. */
  readonly reader: number;
}

/** The conditions under which a client may cache the result of a read. */
export interface CacheTerms {
  /** The time left until the value expires. It is ignored if the value has no expiry time. */
  readonly lifetimeTicks: number;
  /** The session in which the node will invalidate the key; 0 if the node does not track it. */
  readonly session: number;
}

/** Takes the place of a `ClientReply` if a read with a `CacheQuery` has succeeded. */
export interface ClientCacheable {
  readonly kind: 'clientCacheable';
  readonly request: number;
  readonly epoch: number;
  readonly outcome: 'ok' | 'missing';
  /** Empty if `version` is the one that the client has. */
  readonly value: string;
  readonly version: Version;
  readonly expiresAt: number;
  readonly cache: CacheTerms;
}

/**
 * A long poll for a session's invalidations. The node holds it until it has any, or for up to a
 * second. Each message is thus acknowledged by the next poll, and a slow client is never flooded.
 */
export interface ClientWatch {
  readonly kind: 'clientWatch';
  readonly request: number;
  readonly session: number;
  /** The `sequence` of the last `ClientInvalidate` that the client has applied, or 0. */
  readonly acknowledged: number;
}

export interface ClientInvalidate {
  readonly kind: 'clientInvalidate';
  readonly request: number;
  /** The session of the poll, or 0 if it has ended, which invalidates all of its keys. */
  readonly session: number;
  /** The number of invalidations in the session so far. */
  readonly sequence: number;
  /** The keys of all invalidations that the client has not acknowledged. */
  readonly keys: readonly string[];
}

export const SESSION_MAX = 0xffff_ffff;
/** A node ends a session that has more unacknowledged invalidations than this. */
export const INVALIDATIONS_MAX = 1_024;

const session = unsigned(SESSION_MAX);

export const cacheQueryField = optional(
  struct<CacheQuery>({ known: versionField, reader: counter }),
);

export const clientCacheable: Declaration<ClientCacheable> = {
  number: 217,
  isDivisible: true,
  fields: {
    request: counter,
    epoch: counter,
    outcome: oneOf('ok', 'missing'),
    value: valueField,
    version: versionField,
    expiresAt: counter,
    cache: struct<CacheTerms>({ lifetimeTicks: counter, session }),
  },
};

export const clientWatch: Declaration<ClientWatch> = {
  number: 218,
  fields: { request: counter, session, acknowledged: counter },
};

export const clientInvalidate: Declaration<ClientInvalidate> = {
  number: 219,
  isDivisible: true,
  fields: {
    request: counter,
    session,
    sequence: counter,
    keys: listOf(keyField, INVALIDATIONS_MAX),
  },
};
