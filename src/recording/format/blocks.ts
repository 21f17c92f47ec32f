/**
 * The layout of a recording file: `MAGIC`, a format version byte, and blocks. A block consists of a
 * 32-bit length, a CRC-32 of its content, and the content, whose first byte is the block's type.
 */

import type { ClusterNodeOptions } from '../../node/cluster/cluster-host';
import type { BootIdentity } from '../../node/cluster/queries';
import { crc32 } from '../../host/base/crc32';
import { utf8Bytes } from '../../host/base/utf8';
import { ValueEncoder } from './value-encoder';

export const RECORDING_EXTENSION = '.rec';
export const MAGIC = 'ringsim recording\n';
/** The format version. Increase it with every change that affects readers. */
export const RECORDING_VERSION = 3;
export const BLOCK_PREFIX_BYTES = 8;

/**
 * A `steps` block holds whole steps, and continues the value stream of the previous one. A step is
 * this sequence of values:
 *
 * 1. The increase of the monotonic clock in microseconds, and the change of the wall clock in
 *    milliseconds.
 * 2. The input; undefined in the first step, which constructs the node.
 * 3. For each host call: its index in `RecordingHeader.calls` plus 1, the number of arguments, the
 *    arguments, whether it threw, and its result or `CallError`.
 * 4. A 0, and the message of the error that the step threw or undefined.
 *
 * A message or input may be null; see `repeated-messages.ts`. Every other block holds one value, encoded independently.
 */
export const BLOCK_TYPES = { header: 1, steps: 2, identity: 3, end: 4 } as const;

/** The first block. */
export interface RecordingHeader {
  /** The version of ringsim that wrote the recording. */
  readonly ringsim: string;
  readonly options: ClusterNodeOptions;
  /** The host's properties that are not functions, by path. */
  readonly constants: Readonly<Record<string, unknown>>;
  /** The paths of the host's functions, such as `disk.submit`. */
  readonly calls: readonly string[];
  /** The machine's monotonic clock when the node's was 0. It relates the boots of one node. */
  readonly clockOriginMicros: number;
}

/** The last block. A recording lacks it if the node is still running or was killed. */
export interface RecordingEnd {
  /** Why recording stopped while the node kept running; undefined if the node stopped. */
  readonly problem: string | undefined;
}

export interface CallError {
  readonly message: string;
  readonly code: string | undefined;
}

interface BlockValues {
  readonly header: RecordingHeader;
  /** Written once, when the node has passed its startup checks. */
  readonly identity: BootIdentity;
  readonly end: RecordingEnd;
}

export function filePrefix(): Uint8Array {
  return Uint8Array.of(...utf8Bytes(MAGIC), RECORDING_VERSION);
}

export function valueBlock<T extends keyof BlockValues>(
  type: T,
  value: BlockValues[T],
): Uint8Array {
  const encoder = new ValueEncoder();
  encoder.write(value);
  return block(BLOCK_TYPES[type], encoder.take());
}

export function block(type: number, values: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(BLOCK_PREFIX_BYTES + 1 + values.length);
  bytes[BLOCK_PREFIX_BYTES] = type;
  bytes.set(values, BLOCK_PREFIX_BYTES + 1);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, 1 + values.length, true);
  view.setUint32(4, crc32(bytes, BLOCK_PREFIX_BYTES), true);
  return bytes;
}
