/** Stored records and their versions: ordering and encoding. */

import { byteText } from '../value-encoding';
import { counter, type Field, oneOf, requireUnsigned, text, unsigned } from '../fields';

export const KEY_BYTES_MAX = 1024;
export const VALUE_BYTES_MAX = 1024 * 1024;

/** A reading of a wall clock or a hybrid logical clock. */
export interface HybridTime {
  /** Wall-clock time in ticks. For a hybrid clock, the newest wall-clock time that it has seen. */
  readonly timestamp: number;
  /**
   * A hybrid clock's logical counter, which orders events with the same timestamp. A counter of 0
   * is represented as undefined.
   */
  readonly logical?: number | undefined;
}

/**
 * The version of a write. Versions are ordered by timestamp, then by the writer's id and a counter
 * that the writer never reuses, so two writes never tie.
 */
export interface Version extends HybridTime {
  readonly storageId: number;
  readonly counter: number;
}

/** The version of a missing or unknown record. It is older than every assigned version. */
export const NO_VERSION: Version = { timestamp: 0, logical: undefined, storageId: 0, counter: 0 };

export function versionAt(
  { timestamp, logical }: HybridTime,
  storageId: number,
  counter: number,
): Version {
  return { timestamp, logical, storageId, counter };
}

/** A value, or the tombstone that a delete leaves. */
export interface StoredRecord {
  readonly version: Version;
  readonly deleted: boolean;
  /** The stored value; empty for a tombstone. */
  readonly value: string;
  /**
   * The wall-clock time at which the value expires; undefined for tombstones and values without a
   * TTL. On expiry, the value becomes a tombstone with the same version. A tombstone dated at the
   * expiry time would wrongly supersede writes made in between.
   */
  readonly expiresAt?: number | undefined;
}

/** Creates a tombstone, which marks a key as deleted or expired. */
export function tombstone(version: Version): StoredRecord {
  return { version, deleted: true, value: '', expiresAt: undefined };
}

/** Negative if `a` is earlier than `b`, positive if it is later, and 0 if they are equal. */
export function compareTimes(a: HybridTime, b: HybridTime): number {
  return a.timestamp - b.timestamp || (a.logical ?? 0) - (b.logical ?? 0);
}

/** Negative if `a` is older than `b`, positive if it is newer, and 0 for the same write. */
export function compareVersions(a: Version, b: Version): number {
  return compareTimes(a, b) || a.storageId - b.storageId || a.counter - b.counter;
}

/** Whether a record with version `a` contains or supersedes every write in version `b`. */
export function covers(a: Version, b: Version): boolean {
  return compareVersions(a, b) >= 0;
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

export function isExpired({ expiresAt }: StoredRecord, now: number): boolean {
  return expiresAt !== undefined && expiresAt <= now;
}

const WORD = 0x1_0000_0000;
/**
 * A flag in the top bit of the encoded 8-byte timestamp. It is set if a logical counter follows the
 * timestamp. Timestamps are safe integers, so they never use this bit.
 */
const LOGICAL_FOLLOWS = 0x8000_0000;
const logicalField = unsigned(WORD - 1);

/**
 * The wire encoding of a version. The logical counter is encoded and hashed only if it is present.
 */
export const versionField: Field<Version> = {
  size: ({ logical }) => (logical === undefined ? 24 : 28),
  digest: ({ timestamp, logical, storageId, counter: count }, digest) => {
    digest.addLong(timestamp);
    digest.addLong(storageId);
    digest.addLong(count);
    if (logical !== undefined) digest.add(logical);
  },
  write: ({ timestamp, logical, storageId, counter: count }, writer) => {
    requireUnsigned(timestamp, Number.MAX_SAFE_INTEGER);
    writer.u32(timestamp % WORD);
    writer.u32(Math.floor(timestamp / WORD) + (logical === undefined ? 0 : LOGICAL_FOLLOWS));
    if (logical !== undefined) logicalField.write(logical, writer);
    counter.write(storageId, writer);
    counter.write(count, writer);
  },
  read: (reader) => {
    const low = reader.u32();
    const high = reader.u32();
    const isLogical = high >= LOGICAL_FOLLOWS;
    const timestamp = low + (high % LOGICAL_FOLLOWS) * WORD;
    if (timestamp > Number.MAX_SAFE_INTEGER) reader.refuse();
    const logical = isLogical ? logicalField.read(reader) : undefined;
    if (logical === 0) reader.refuse();
    return versionAt({ timestamp, logical }, counter.read(reader), counter.read(reader));
  },
};

const flags = oneOf('value', 'tombstone', 'expiring');

function flagOf({ deleted, expiresAt }: StoredRecord) {
  if (deleted) return 'tombstone';
  return expiresAt === undefined ? 'value' : 'expiring';
}

export const recordField: Field<StoredRecord> = {
  size: ({ version, value, expiresAt }) =>
    versionField.size(version) + 1 + valueField.size(value) + (expiresAt === undefined ? 0 : 8),
  digest: (record, digest) => {
    versionField.digest(record.version, digest);
    flags.digest(flagOf(record), digest);
    valueField.digest(record.value, digest);
    if (record.expiresAt !== undefined) counter.digest(record.expiresAt, digest);
  },
  write: (record, writer) => {
    versionField.write(record.version, writer);
    flags.write(flagOf(record), writer);
    valueField.write(record.value, writer);
    if (record.expiresAt !== undefined) counter.write(record.expiresAt, writer);
  },
  read: (reader) => {
    const version = versionField.read(reader);
    const flag = flags.read(reader);
    const value = valueField.read(reader);
    const expiresAt = flag === 'expiring' ? counter.read(reader) : undefined;
    return { version, deleted: flag === 'tombstone', value, expiresAt };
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
export const valueField: Field<string> = byteText(VALUE_BYTES_MAX);
