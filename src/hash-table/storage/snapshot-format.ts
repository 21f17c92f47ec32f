/**
 * The snapshot format: a file header, the records encoded as WAL entries, and a trailer with the
 * last sequence number and the record count. The count is stored at the end because writes continue
 * while the snapshot is written, so it is not known in advance.
 */

import { ByteReader, ByteWriter, counter, unsigned } from '../../host/base/fields';
import type { ChunkedFile } from './chunked-file';
import { crc32 } from '../../host/base/crc32';
import type { DiskTask } from './disk-task';
import { WalReader } from './wal-reader';

export interface SnapshotTrailer {
  /** The snapshot includes every change up to this sequence number, and possibly later ones. */
  readonly number: number;
  /** The number of records in the snapshot. */
  readonly count: number;
}

const checksum = unsigned(0xffff_ffff);
/** The size of the snapshot trailer: the last sequence number, the record count and a checksum. */
const TRAILER_BYTES = 20;
const CHECKSUMMED_BYTES = 16;

/**
 * Encodes the trailer that ends a snapshot.
 * @param isChecked whether to compute the checksum; if false, it is written as zeros
 */
export function encodeTrailer({ number, count }: SnapshotTrailer, isChecked: boolean): Uint8Array {
  const counts = new ByteWriter(CHECKSUMMED_BYTES);
  counter.write(number, counts);
  counter.write(count, counts);
  const bytes = new Uint8Array(TRAILER_BYTES);
  bytes.set(counts.bytes());
  const sum = isChecked ? crc32(bytes, 0, CHECKSUMMED_BYTES) : 0;
  new DataView(bytes.buffer).setUint32(CHECKSUMMED_BYTES, sum, true);
  return bytes;
}

/**
 * Opens a snapshot. Returns a reader for its records, and its trailer, which is undefined if it is
 * missing or corrupt.
 */
export function* openSnapshot(
  file: ChunkedFile,
  isChecked: boolean,
): DiskTask<{ reader: WalReader; trailer: SnapshotTrailer | undefined }> {
  const start = Math.max(0, file.size - TRAILER_BYTES);
  const trailer = decodeTrailer(yield* file.read(start, TRAILER_BYTES), isChecked);
  // If there is no valid trailer, read records up to the end of the file, because the file may have
  // been truncated.
  return { reader: new WalReader(file, isChecked, 1, trailer ? start : file.size), trailer };
}

function decodeTrailer(bytes: Uint8Array, isChecked: boolean): SnapshotTrailer | undefined {
  const reader = new ByteReader(bytes);
  const number = counter.read(reader);
  const count = counter.read(reader);
  const sum = checksum.read(reader);
  if (!reader.intact() || (isChecked && sum !== crc32(bytes, 0, CHECKSUMMED_BYTES)))
    return undefined;
  return { number, count };
}
