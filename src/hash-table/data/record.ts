/** Stored records and their versions: ordering and encoding. */

import { byteText } from '../../host/base/value-encoding';
import {
  counter,
  type Field,
  flag,
  listOf,
  oneOf,
  requireUnsigned,
  struct,
  text,
  unsigned,
} from '../../host/base/fields';
import { coversVector, vectorField } from './version-vector';
import type { HybridTime, Receipt, Sibling, StoredRecord, Version } from '../../host/stored-record';

export const KEY_BYTES_MAX = 1024;
export const VALUE_BYTES_MAX = 1024 * 1024;
/**
 * The maximum encoded size of a record. Only siblings that different replicas accepted concurrently
 * can exceed the size of one value. A record and one more value must fit in a network frame.
 */
export const RECORD_BYTES_MAX = 2.5 * VALUE_BYTES_MAX;

/** The version of a missing or unknown record. It is older than every assigned version. */
export const NO_VERSION: Version = { timestamp: 0, logical: undefined, storageId: 0, counter: 0 };

export function versionAt(
  { timestamp, logical }: HybridTime,
  storageId: number,
  counter: number,
): Version {
  return { timestamp, logical, storageId, counter };
}

/**
 * Creates a record with siblings. Its value is the newest of them, it expires with the last of them,
 * and it is a tombstone if there are none.
 */
export function siblingRecord(
  version: Version,
  siblings: readonly Sibling[],
  receipts: readonly Receipt[],
): StoredRecord {
  const visible = visibleSiblings(siblings, receipts);
  const deleted = visible.length === 0;
  const last = visible.reduce((time, { expiresAt = Infinity }) => Math.max(time, expiresAt), 0);
  const expiresAt = deleted || last === Infinity ? undefined : last;
  return { version, deleted, value: visible[0]?.value ?? '', expiresAt, siblings, receipts };
}

/** Returns one sibling for each write that has not been replaced, however many dots it has. */
export function visibleSiblings(
  siblings: readonly Sibling[],
  receipts: readonly Receipt[],
): Sibling[] {
  return siblings.filter((sibling) => {
    const isSameWrite = ({ stamp }: Receipt) => compareVersions(stamp, sibling.stamp) === 0;
    // A retry's sibling represents the write, so that its receipt is kept longer.
    const chosen = siblings.find((each) => each.isRetry && isSameWrite(each));
    return sibling === (chosen ?? siblings.find(isSameWrite)) && !receipts.some(isSameWrite);
  });
}

/** The total length of a record's values. */
export function valuesLength({
  value,
  siblings,
}: Pick<StoredRecord, 'value' | 'siblings'>): number {
  return siblings?.reduce((sum, sibling) => sum + sibling.value.length, 0) ?? value.length;
}

/** Creates a tombstone, which marks a key as deleted or expired. */
export function tombstone(version: Version): StoredRecord {
  return { version, deleted: true, value: '', expiresAt: undefined };
}

/** Negative if `a` is earlier than `b`, positive if it is later, and 0 if they are equal. */
export function compareTimes(a: HybridTime, b: HybridTime): number {
  return a.timestamp - b.timestamp || (a.logical ?? 0) - (b.logical ?? 0);
}

/** Negative if `a` is older than `b`, positive if it is newer, and 0 for the same write. Ignores vectors. */
export function compareVersions(a: Version, b: Version): number {
  return compareTimes(a, b) || a.storageId - b.storageId || a.counter - b.counter;
}

export function laterVersion(a: Version, b = NO_VERSION): Version {
  return compareVersions(a, b) >= 0 ? a : b;
}

/** Whether a record with version `a` contains or supersedes every write in version `b`. */
export function covers(a: Version, b: Version): boolean {
  if (a === b) return true;
  if (compareVersions(a, b) < 0) return false;
  return b.vector === undefined || coversVector(a.vector ?? [], b.vector);
}

/** A value does not cover the tombstone of its own version, which its expiry leaves. */
export function coversTombstone(stored: StoredRecord, version: Version): boolean {
  return covers(stored.version, version) && (stored.deleted || !covers(version, stored.version));
}

export function isSameVersion(a: Version, b: Version): boolean {
  return covers(a, b) && covers(b, a);
}

/**
 * Like `compareVersions`, but a tombstone wins over a value with the same version. That case arises
 * when a value expires.
 */
export function compareRecords(a: StoredRecord, b: StoredRecord): number {
  return compareVersions(a.version, b.version) || Number(a.deleted) - Number(b.deleted);
}

/** The newer of two records, either of which may be missing. */
export function newest(
  a: StoredRecord | undefined,
  b: StoredRecord | undefined,
): StoredRecord | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return compareRecords(a, b) >= 0 ? a : b;
}

/**
 * Whether a record exists, is not a tombstone, and has not expired.
 * @param now the caller's wall-clock time
 */
export function isAlive(record: StoredRecord | undefined, now: number): record is StoredRecord {
  return record !== undefined && !record.deleted && !isExpired(record, now);
}

/**
 * The expiry time or TTL of a value that never expires, in requests, results and messages. A stored
 * record omits the time instead, as its encoding does.
 */
export const NO_EXPIRY = 0;

/** Converts the expiry time of a request or result to that of a stored record. */
export function storedExpiry(time = NO_EXPIRY): number | undefined {
  return time === NO_EXPIRY ? undefined : time;
}

/** Limits an expiry time to what records and messages can hold. A wall clock can be negative. */
export function storableTime(time: number): number {
  return Math.max(1, Math.min(time, Number.MAX_SAFE_INTEGER));
}

export function isExpired(
  { expiresAt }: Pick<StoredRecord, 'value' | 'expiresAt'>,
  now: number,
): boolean {
  return expiresAt !== undefined && expiresAt <= now;
}

const WORD = 0x1_0000_0000;
/**
 * A flag in the top bit of the encoded 8-byte timestamp. It is set if a logical counter follows the
 * timestamp. Timestamps are safe integers, so they never use this bit.
 */
const LOGICAL_FOLLOWS = 0x8000_0000;
/** A flag in the next bit. It is set if a version vector follows the version. */
const VECTOR_FOLLOWS = 0x4000_0000;
const logicalField = unsigned(WORD - 1);

/**
 * The wire encoding of a version. The logical counter and the vector are encoded and hashed only if
 * they are present.
 */
export const versionField: Field<Version> = {
  size: ({ logical, vector }) =>
    (logical === undefined ? 24 : 28) + (vector === undefined ? 0 : vectorField.size(vector)),
  digest: ({ timestamp, logical, storageId, counter: count, vector }, digest) => {
    digest.addLong(timestamp);
    digest.addLong(storageId);
    digest.addLong(count);
    if (logical !== undefined) digest.add(logical);
    if (vector !== undefined) vectorField.digest(vector, digest);
  },
  write: ({ timestamp, logical, storageId, counter: count, vector }, writer) => {
    requireUnsigned(timestamp, Number.MAX_SAFE_INTEGER);
    writer.u32(timestamp % WORD);
    const follows =
      (logical === undefined ? 0 : LOGICAL_FOLLOWS) + (vector === undefined ? 0 : VECTOR_FOLLOWS);
    writer.u32(Math.floor(timestamp / WORD) + follows);
    if (logical !== undefined) logicalField.write(logical, writer);
    counter.write(storageId, writer);
    counter.write(count, writer);
    if (vector !== undefined) vectorField.write(vector, writer);
  },
  read: (reader) => {
    const low = reader.u32();
    const high = reader.u32();
    const isLogical = high >= LOGICAL_FOLLOWS;
    const timestamp = low + (high % VECTOR_FOLLOWS) * WORD;
    if (timestamp > Number.MAX_SAFE_INTEGER) reader.refuse();
    const logical = isLogical ? logicalField.read(reader) : undefined;
    if (logical === 0) reader.refuse();
    const version = versionAt({ timestamp, logical }, counter.read(reader), counter.read(reader));
    return (high & VECTOR_FOLLOWS) === 0
      ? version
      : { ...version, vector: vectorField.read(reader) };
  },
};

export const valueField: Field<string> = byteText(VALUE_BYTES_MAX);

const expiryField: Field<number | undefined> = {
  size: () => counter.size(0),
  digest: (time, digest) => {
    counter.digest(time ?? NO_EXPIRY, digest);
  },
  write: (time, writer) => {
    counter.write(time ?? NO_EXPIRY, writer);
  },
  read: (reader) => storedExpiry(counter.read(reader)),
};
const receiptFields = { stamp: versionField, isRetry: flag };
const siblingFields = { actor: counter, counter, value: valueField, expiresAt: expiryField };
const siblingsField = struct<Pick<StoredRecord, 'siblings' | 'receipts'>>({
  siblings: listOf(struct<Sibling>({ ...siblingFields, ...receiptFields }), 0xffff),
  receipts: listOf(struct<Receipt>(receiptFields), 0xffff),
});

const flags = oneOf('value', 'tombstone', 'expiring', 'siblings');

function flagOf({ deleted, expiresAt, siblings }: StoredRecord) {
  if (siblings !== undefined) return 'siblings';
  if (deleted) return 'tombstone';
  return expiresAt === undefined ? 'value' : 'expiring';
}

/** The fields that follow a record's version and flag, unless it has siblings. */
const singleValueField: Omit<Field<StoredRecord>, 'read'> = {
  size: ({ value, expiresAt }) => valueField.size(value) + (expiresAt === undefined ? 0 : 8),
  digest: ({ value, expiresAt }, digest) => {
    valueField.digest(value, digest);
    if (expiresAt !== undefined) counter.digest(expiresAt, digest);
  },
  write: ({ value, expiresAt }, writer) => {
    valueField.write(value, writer);
    if (expiresAt !== undefined) counter.write(expiresAt, writer);
  },
};

function contentField({ siblings }: StoredRecord): typeof singleValueField {
  return siblings === undefined ? singleValueField : siblingsField;
}

export const recordField: Field<StoredRecord> = {
  size: (record) => versionField.size(record.version) + 1 + contentField(record).size(record),
  digest: (record, digest) => {
    versionField.digest(record.version, digest);
    flags.digest(flagOf(record), digest);
    contentField(record).digest(record, digest);
  },
  write: (record, writer) => {
    versionField.write(record.version, writer);
    flags.write(flagOf(record), writer);
    contentField(record).write(record, writer);
  },
  read: (reader) => {
    const version = versionField.read(reader);
    const kind = flags.read(reader);
    if (kind === 'siblings') {
      const { siblings, receipts } = siblingsField.read(reader);
      return siblingRecord(version, siblings!, receipts!);
    }
    const value = valueField.read(reader);
    const expiresAt = kind === 'expiring' ? counter.read(reader) : undefined;
    return { version, deleted: kind === 'tombstone', value, expiresAt };
  },
};

/** The prefix of the keys of system records, such as hints. No client key starts with it. */
export const INTERNAL_KEY_PREFIX = '\u0000';
/**
 * The maximum number of bytes that a system record, such as a hint, adds to a client key to form
 * its own storage key.
 */
export const SYSTEM_KEY_EXTRA_BYTES = 32;

export const keyField: Field<string> = text(KEY_BYTES_MAX);
/** A storage key: either a client key or the key of a system record. */
export const storageKeyField: Field<string> = text(KEY_BYTES_MAX + SYSTEM_KEY_EXTRA_BYTES);
