/**
 * The header of WAL and snapshot files: magic bytes and a format version. A node never modifies a
 * file whose format version is newer than it supports.
 */

import { crc32 } from '../../host/base/crc32';

/** The format version that this release writes, and the newest that it can read. */
export const FORMAT_VERSION = 1;
/**
 * The format version of the `snapshot` file of `lsm` storage. It is far above `FORMAT_VERSION`, so
 * that `log` storage never reads that file as an empty snapshot.
 */
export const TABLE_FORMAT_VERSION = 1_001;
/**
 * The size of the file header: magic bytes, format version and a checksum of both, each 4 bytes and
 * little-endian.
 */
export const HEADER_BYTES = 12;

/** The ASCII bytes "ring", read as a little-endian integer. */
const MAGIC = 0x676e_6972;

export function encodeHeader(version = FORMAT_VERSION): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, MAGIC, true);
  view.setUint32(4, version, true);
  view.setUint32(8, crc32(bytes, 0, 8), true);
  return bytes;
}

/** A file's format version; undefined if the file does not start with a valid header. */
export function versionOf(file: Uint8Array): number | undefined {
  if (file.length < HEADER_BYTES) return undefined;
  const view = new DataView(file.buffer, file.byteOffset, HEADER_BYTES);
  const isHeader =
    view.getUint32(0, true) === MAGIC && view.getUint32(8, true) === crc32(file, 0, 8);
  return isHeader ? view.getUint32(4, true) : undefined;
}
