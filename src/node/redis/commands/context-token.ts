/**
 * The form in which applications see the context of a read: an opaque Base64url string. Its checksum
 * also covers the key, because the context of another key could replace values that no client has read.
 */

import { ByteReader, ByteWriter } from '../../../host/base/fields';
import { byteStringOf, bytesOf, toByteString } from '../protocol/byte-string';
import { crc32 } from '../../../host/base/crc32';
import { recordField } from '../../../hash-table/data/record';
import type { StoredRecord } from '../../../host/stored-record';

export const INVALID_CONTEXT = 'must be the unchanged context of a read of the same key';

const CHECKSUM_BYTES = 4;
/** Several times the length of the context of a key with the most siblings. */
const TOKEN_LENGTH_MAX = 65_536;

export function encodeContext(key: string, context: StoredRecord): string {
  const writer = new ByteWriter(recordField.size(context));
  recordField.write(context, writer);
  const body = byteStringOf(writer.bytes());
  const base64 = btoa(checksumOf(key, body) + body);
  return base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/** Returns undefined unless the token is a context of this key. */
export function decodeContext(key: string, token: string): StoredRecord | undefined {
  if (token.length > TOKEN_LENGTH_MAX) return undefined;
  const bytes = decodeBase64url(token);
  const body = bytes.slice(CHECKSUM_BYTES);
  if (!bytes.startsWith(checksumOf(key, body))) return undefined;
  const reader = new ByteReader(bytesOf(body));
  const context = recordField.read(reader);
  return reader.intact() && context.siblings?.length === 0 ? context : undefined;
}

/** Returns no bytes for malformed input. */
function decodeBase64url(token: string): string {
  try {
    return atob(token.replaceAll('-', '+').replaceAll('_', '/'));
  } catch {
    return '';
  }
}

function checksumOf(key: string, body: string): string {
  const writer = new ByteWriter(CHECKSUM_BYTES);
  writer.u32(crc32(bytesOf(toByteString(key) + body)) >>> 0);
  return byteStringOf(writer.bytes());
}
