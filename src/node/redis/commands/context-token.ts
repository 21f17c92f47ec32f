/**
 * The form in which applications see the context of a read: an opaque Base64url string. Its checksum
 * also covers the key, because the context of another key could replace values that no client has read.
 */

import { ByteReader, ByteWriter } from '../../base/fields';
import { crc32 } from '../../storage/crc32';
import { recordField, type StoredRecord } from '../../data/record';

export const INVALID_CONTEXT = 'must be the unchanged context of a read of the same key';

const CHECKSUM_BYTES = 4;
/** Several times the length of the context of a key with the most siblings. */
const TOKEN_LENGTH_MAX = 65_536;

export function encodeContext(key: string, context: StoredRecord): string {
  const writer = new ByteWriter(recordField.size(context));
  recordField.write(context, writer);
  const body = writer.bytes();
  return Buffer.concat([checksumOf(key, body), body]).toString('base64url');
}

/** Returns undefined unless the token is a context of this key. */
export function decodeContext(key: string, token: string): StoredRecord | undefined {
  if (token.length > TOKEN_LENGTH_MAX) return undefined;
  const bytes = Buffer.from(token, 'base64url');
  const body = bytes.subarray(CHECKSUM_BYTES);
  if (!checksumOf(key, body).equals(bytes.subarray(0, CHECKSUM_BYTES))) return undefined;
  const reader = new ByteReader(body);
  const context = recordField.read(reader);
  return reader.intact() && context.siblings?.length === 0 ? context : undefined;
}

function checksumOf(key: string, body: Uint8Array): Buffer {
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32LE(crc32(Buffer.concat([Buffer.from(key), body])) >>> 0);
  return checksum;
}
