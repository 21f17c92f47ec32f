/** fast-check arbitraries for protocol messages and records. */

import * as fc from 'fast-check';

import { ADDRESS_MAX } from '../../src/host/base/address';
import type { HeartbeatMessage } from '../../src/membership/heartbeat/heartbeat-messages';
import type { WideRows } from '../../src/membership/heartbeat/rows';
import { siblingRecord } from '../../src/hash-table/data/record';
import type { StoredRecord, Version } from '../../src/host/stored-record';
import {
  type KeyVersion,
  type OperationOptions,
  OPERATIONS,
  type Outcome,
  type Reason,
  type RequestOptions,
  type StoreMessage,
} from '../../src/hash-table/messages/store-messages';
import { anyCharacter } from './any-character';

const INT31_MAX = 0x7fffffff;
const counter = fc.maxSafeNat();
const requestId = { client: fc.integer({ min: 0, max: 0xffff_ffff }), request: counter };
const operation = fc.constantFrom(...OPERATIONS);

/** Well-formed Unicode text of up to 100 characters. */
export const anyText = fc.string({ unit: anyCharacter, maxLength: 100 });

/** Every version field is required except `logical`, which only hybrid clocks set. */
const always: { requiredKeys: ['timestamp', 'storageId', 'counter'] } = {
  requiredKeys: ['timestamp', 'storageId', 'counter'],
};

export const anyVersion: fc.Arbitrary<Version> = fc.record(
  {
    timestamp: counter,
    logical: fc.integer({ min: 1, max: 0xffff_ffff }),
    storageId: counter,
    counter,
  },
  always,
);

/** Versions from a small range, so that they often tie in one or two fields. */
export const closeVersion: fc.Arbitrary<Version> = fc.record(
  {
    timestamp: fc.nat(2),
    logical: fc.integer({ min: 1, max: 2 }),
    storageId: fc.nat(2),
    counter: fc.nat(2),
  },
  always,
);

/** Permanent values, expiring values and tombstones. */
export function recordOf(version: fc.Arbitrary<Version>): fc.Arbitrary<StoredRecord> {
  return fc
    .record(
      { version, deleted: fc.boolean(), value: anyText, expiresAt: counter },
      { requiredKeys: ['version', 'deleted', 'value'] },
    )
    .map((record) => {
      const { version, deleted } = record;
      return deleted ? { version, deleted, value: '' } : record;
    });
}

const record = recordOf(anyVersion);
const scope = fc.record({ epoch: fc.nat(), pass: fc.nat(1) });
const keyVersions: fc.Arbitrary<KeyVersion[]> = fc.array(
  fc.record({ key: anyText, version: anyVersion }),
);

const word = fc.integer({ min: 0, max: 0xffff_ffff });
const found = fc.array(record, { maxLength: 1 });
const operationOptions: fc.Arbitrary<OperationOptions> = fc.record(
  {
    quorum: fc.integer({ min: 0, max: 0xffff }),
    ttlTicks: counter,
    seen: counter,
    version: anyVersion,
    seenLogical: word,
  },
  { requiredKeys: ['quorum', 'ttlTicks', 'seen', 'version'] },
);
const requestOptions: fc.Arbitrary<RequestOptions> = fc.record({
  expiresAt: counter,
  home: fc.integer({ min: 0, max: ADDRESS_MAX }),
  ring: word,
});
const outcome = fc.constantFrom<Outcome>('ok', 'fail', 'unknown');
const reason = fc.constantFrom<Reason>(
  '',
  'no such key',
  'exists',
  'full',
  'no quorum',
  'wrong epoch',
  'stale',
);

/** Generates messages that have all of `fields` and either all or none of `last`. */
function withOptional<T extends object, O extends object>(
  fields: { [K in keyof T]: fc.Arbitrary<T[K]> },
  last: { [K in keyof O]: fc.Arbitrary<O[K]> },
): fc.Arbitrary<T & Partial<O>> {
  return fc.tuple(fc.record(fields), fc.option(fc.record(last))).map(([all, more]) => {
    return { ...all, ...more } as T & Partial<O>;
  });
}
const preparation = { ...requestId, key: anyText, ring: word };
const dot = { actor: counter, counter };
const receipt = { stamp: anyVersion, isRetry: fc.boolean() };
const withSiblings = fc
  .tuple(
    anyVersion,
    fc.array(fc.record({ ...dot, usedAt: counter, hasSibling: fc.boolean() }), { maxLength: 3 }),
    fc.array(fc.record({ ...dot, ...receipt, value: anyText }), { maxLength: 3 }),
    fc.array(fc.record(receipt), { maxLength: 3 }),
  )
  .map(([stamp, vector, siblings, receipts]) =>
    siblingRecord({ ...stamp, vector }, siblings, receipts),
  );
const arc = { first: word, last: word };
const rangeDigest = fc.record({ count: word, low: word, high: word });

/** One arbitrary per message kind. The type makes a missing kind a compile error. */
export const storeMessage: {
  readonly [K in StoreMessage['kind']]: fc.Arbitrary<Extract<StoreMessage, { kind: K }>>;
} = {
  operation: withOptional(
    { kind: fc.constant('operation'), ...requestId, operation, key: anyText, value: anyText },
    { options: operationOptions },
  ),
  replicaRequest: withOptional(
    {
      kind: fc.constant('replicaRequest'),
      ...requestId,
      operation,
      key: anyText,
      value: anyText,
      version: anyVersion,
      replicas: fc.array(fc.record({ address: fc.nat(100), incarnation: fc.nat(9) })),
    },
    { options: requestOptions },
  ),
  answer: fc.record({
    kind: fc.constant('answer'),
    ...requestId,
    outcome,
    reason,
    value: anyText,
    version: anyVersion,
  }),
  replicaReply: withOptional(
    { kind: fc.constant('replicaReply'), ...requestId, ok: fc.boolean(), reason, found },
    { replaced: found },
  ),
  siblingsRequest: fc.record({ kind: fc.constant('siblingsRequest'), ...preparation }),
  siblingsReply: withOptional(
    { kind: fc.constant('siblingsReply'), ...requestId, reason },
    { record: withSiblings },
  ),
  dotRequest: fc.record({
    kind: fc.constant('dotRequest'),
    ...preparation,
    found: fc.array(withSiblings, { maxLength: 1 }),
    write: withOptional(
      { operation, value: anyText, ...receipt, expiresAt: counter, isBlind: fc.boolean() },
      { context: withSiblings },
    ),
  }),
  dotReply: withOptional(
    { kind: fc.constant('dotReply'), ...requestId, reason },
    { record: withSiblings },
  ),
  offer: fc.record({ kind: fc.constant('offer'), entries: keyVersions }),
  want: fc.record({ kind: fc.constant('want'), keys: fc.array(anyText) }),
  copy: fc.record({ kind: fc.constant('copy'), key: anyText, record }),
  tombstones: fc.record(
    { kind: fc.constant('tombstones'), entries: keyVersions, scope },
    { requiredKeys: ['kind', 'entries'] },
  ),
  tombstonesHeld: fc.record({ kind: fc.constant('tombstonesHeld'), entries: keyVersions, scope }),
  purgeRequest: fc.record({ kind: fc.constant('purgeRequest'), until: fc.nat() }),
  forget: fc.record({ kind: fc.constant('forget'), entries: keyVersions }),
  forgotten: fc.record({ kind: fc.constant('forgotten'), entries: keyVersions }),
  held: fc.record({ kind: fc.constant('held'), entries: keyVersions }),
  syncDigests: fc.record({
    kind: fc.constant('syncDigests'),
    ranges: fc.array(fc.record({ ...arc, parts: fc.array(rangeDigest, { maxLength: 16 }) })),
  }),
  syncKeys: fc.record({
    kind: fc.constant('syncKeys'),
    lists: fc.array(fc.record({ ...arc, entries: keyVersions })),
  }),
  streamRequest: fc.record({
    kind: fc.constant('streamRequest'),
    epoch: counter,
    stream: word,
    partial: fc.boolean(),
    arcs: fc.array(fc.record(arc)),
  }),
  streamKeys: fc.record({
    kind: fc.constant('streamKeys'),
    epoch: counter,
    stream: word,
    whole: fc.boolean(),
    lists: fc.array(fc.record({ ...arc, sum: word, entries: keyVersions })),
  }),
};

const int31 = fc.integer({ min: 0, max: INT31_MAX });
const rows: fc.Arbitrary<WideRows> = fc
  .array(fc.tuple(fc.integer({ min: 1, max: ADDRESS_MAX }), int31, int31), { maxLength: 300 })
  .map((members) => rowsOf(...members));

/** Packs member rows into their own array, as in a decoded message. */
export function rowsOf(...members: readonly (readonly [number, number, number])[]): WideRows {
  const words = Int32Array.from(members.flat());
  return { words, start: 0, end: words.length };
}

export const heartbeatMessage: {
  readonly [K in HeartbeatMessage['kind']]: fc.Arbitrary<Extract<HeartbeatMessage, { kind: K }>>;
} = {
  joinRequest: fc.record({
    kind: fc.constant('joinRequest'),
    incarnation: int31,
    heartbeat: int31,
  }),
  joinReply: fc.record({ kind: fc.constant('joinReply'), rows }),
  gossip: fc.record({ kind: fc.constant('gossip'), rows }),
  removalNotice: fc.record({ kind: fc.constant('removalNotice'), incarnation: int31 }),
  leaving: fc.record({ kind: fc.constant('leaving'), incarnation: int31 }),
};
