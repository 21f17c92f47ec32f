/** Loads `ringsim.proto`, and converts between its fields and the store's keys, values and times. */

import { isUtf8 } from 'node:buffer';
import { loadSync, type PackageDefinition } from '@grpc/proto-loader';
import { VALUE_BYTES_MAX } from '../../hash-table/data/record';
import type { HybridTime, StoredRecord } from '../../host/stored-record';
import { CommandError, parseKey } from '../../node/redis/commands/command';
import { invalidArgument } from './status';
import { toByteString } from '../../node/redis/protocol/byte-string';

const NANOSECONDS_PER_MILLISECOND = 1_000_000n;
const UINT64_MAX = 2n ** 64n - 1n;
/** 100 years, which keeps expiry times within 63 bits of nanoseconds. */
const TTL_MS_MAX = 100 * 365 * 86_400_000;

/** Loads service definitions. In decoded messages, 64-bit integers are decimal strings. */
export function loadDefinitions(files: readonly string[]): PackageDefinition {
  return loadSync([...files], { keepCase: true, longs: String, defaults: true });
}

export interface KeyRequest {
  readonly key: string;
  readonly client_id: string;
  readonly request_id: string;
}

export interface ValueFields {
  readonly value: string;
  readonly value_bytes: Buffer;
}

/** Validates a key by the same rules as for Redis clients. */
export function keyOf({ key }: { readonly key: string }): string {
  try {
    return parseKey(toByteString(key));
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    throw invalidArgument(error.message.replace(/^ERR /, ''));
  }
}

/** Returns the ID that the attempts of a write share, or undefined if the client gave none. */
export function requestIdOf(request: KeyRequest): string | undefined {
  const id = `${request.client_id}/${request.request_id}`;
  return id === '0/0' ? undefined : id;
}

export function ttlOf(request: { readonly ttl_ms: string }): number {
  const ttlMs = Number(request.ttl_ms);
  if (ttlMs > TTL_MS_MAX) throw invalidArgument(`ttl_ms must be at most ${TTL_MS_MAX}`);
  return ttlMs;
}

/**
 * Returns the value of a request as a Latin-1 string, with one character per byte.
 * @param name the name of the string field, for error messages
 */
export function valueOf({ value, value_bytes: binary }: ValueFields, name = 'value'): string {
  if (value !== '' && binary.length > 0)
    throw invalidArgument(`set either ${name} or ${name}_bytes, not both`);
  const bytes = value === '' ? binary : Buffer.from(value);
  if (bytes.length <= VALUE_BYTES_MAX) return bytes.toString('latin1');
  throw invalidArgument(
    `invalid ${name}: ${bytes.length} bytes exceeds the limit of ${VALUE_BYTES_MAX}`,
  );
}

/** Puts a stored value in the string field if it is valid UTF-8, and otherwise in the bytes field. */
export function valueFields(stored: string): Partial<ValueFields> {
  const bytes = Buffer.from(stored, 'latin1');
  return isUtf8(bytes) ? { value: bytes.toString() } : { value_bytes: bytes };
}

/** The fields that `GetResponse` and `KeyValue` have in common. */
export function recordFields({
  value,
  version,
  expiresAt = 0,
}: Pick<StoredRecord, 'value' | 'version' | 'expiresAt'>) {
  return {
    ...valueFields(value),
    timestamp: String(toNanoseconds(version)),
    expires_at: String(toNanoseconds({ timestamp: expiresAt })),
  };
}

/**
 * Converts a hybrid time to nanoseconds. The logical counter becomes the fraction of the
 * millisecond, which preserves the order of writes within one millisecond.
 */
export function toNanoseconds({ timestamp, logical = 0 }: HybridTime): bigint {
  const fraction = Math.min(logical, Number(NANOSECONDS_PER_MILLISECOND) - 1);
  const nanoseconds = BigInt(timestamp) * NANOSECONDS_PER_MILLISECOND + BigInt(fraction);
  // Redis clients can set expiry times beyond the range of the field.
  return nanoseconds < UINT64_MAX ? nanoseconds : UINT64_MAX;
}

export function fromNanoseconds(text: string): HybridTime {
  const logical = Number(BigInt(text) % NANOSECONDS_PER_MILLISECOND);
  const timestamp = Number(BigInt(text) / NANOSECONDS_PER_MILLISECOND);
  return { timestamp, logical: logical === 0 ? undefined : logical };
}
