/**
 * The snapshot format: a file header, the records encoded as WAL entries, and a trailer with the
 * last sequence number and the record count. Putting these last lets the snapshot be written
 * incrementally while writes continue.
 */

import { ByteReader, ByteWriter, counter, unsigned } from '../fields';
import type { ChunkedFile } from './chunked-file';
import { crc32 } from './crc32';
import type { DiskTask } from './disk-task';
import { LogReader } from './log-reader';

export interface SnapshotEnd {
  /** The snapshot includes every change up to this sequence number, and possibly later ones. */
  readonly number: number;
  /** The number of records in the snapshot. */
  readonly count: number;
}

const checksum = unsigned(0xffff_ffff);
/** The sequence number, the count, and a checksum of both. */
const END_BYTES = 20;
const COUNTED_BYTES = 16;

/** @param isChecked whether to compute the checksum; if false, it is written as zeros */
export function endBytes({ number, count }: SnapshotEnd, isChecked: boolean): Uint8Array {
  const counts = new ByteWriter(COUNTED_BYTES);
  counter.write(number, counts);
  counter.write(count, counts);
  const bytes = new Uint8Array(END_BYTES);
  bytes.set(counts.bytes());
  const sum = isChecked ? crc32(bytes, 0, COUNTED_BYTES) : 0;
  new DataView(bytes.buffer).setUint32(COUNTED_BYTES, sum, true);
  return bytes;
}

/** Returns a reader for the records, and the trailer unless that is damaged. */
export function* openSnapshot(
  file: ChunkedFile,
  isChecked: boolean,
): DiskTask<{ reader: LogReader; trailer: SnapshotEnd | undefined }> {
  const start = Math.max(0, file.size - END_BYTES);
  const trailer = endOf(yield* file.read(start, END_BYTES), isChecked);
  // Without a trailer the file may be truncated, so records may extend to its end.
  return { reader: new LogReader(file, isChecked, 1, trailer ? start : file.size), trailer };
}

function endOf(bytes: Uint8Array, isChecked: boolean): SnapshotEnd | undefined {
  const reader = new ByteReader(bytes);
  const number = counter.read(reader);
  const count = counter.read(reader);
  const sum = checksum.read(reader);
  if (!reader.intact() || (isChecked && sum !== crc32(bytes, 0, COUNTED_BYTES))) return undefined;
  return { number, count };
}
