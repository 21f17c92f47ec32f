/**
 * A snapshot as bytes: a header, its records as the entries of a log, and at the end how far it goes and how
 * much it holds. So it can be written a part at a time, while more is stored.
 */

import { ByteReader, ByteWriter, counter, unsigned } from '../fields';
import type { ChunkedFile } from './chunked-file';
import { crc32 } from './crc32';
import type { DiskTask } from './disk-task';
import { LogReader } from './log-reader';

/** What a snapshot says of itself. */
export interface SnapshotEnd {
  /** The number of the last change that is in it for sure. */
  readonly number: number;
  /** How many records it has. */
  readonly count: number;
}

const checksum = unsigned(0xffff_ffff);
/** Number, count and the checksum of the two. */
const END_BYTES = 20;
const COUNTED_BYTES = 16;

/** @param isChecked whether it has a checksum; without it has zeros */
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
