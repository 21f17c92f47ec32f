/** The flags of `serve` and `cluster` that turn on recording. */

import type { Argv } from 'yargs';
import { InputError, quoteInput } from '../../common/input-error';
import { parseSize } from '../../common/quantities';
import { textFlag } from './flag-types';

const DEFAULT_LIMIT = '1024MiB';
const LIMIT_BYTES_MIN = 1024 * 1024;

export interface RecordFlags {
  readonly directory: string;
  /** The value of `--record-limit`, if it was given. */
  readonly limit: string | undefined;
  readonly maxBytes: number;
}

export function withRecordFlags<Flags>(flags: Argv<Flags>) {
  return flags.options({
    record: textFlag(
      'Directory in which to record all inputs for replay, including keys and values; disabled by default',
    ),
    'record-limit': textFlag(
      `Size limit for the recordings of one node (default: ${DEFAULT_LIMIT})`,
    ),
  });
}

/** Returns undefined if recording is off. */
export function parseRecordFlags({
  record: directory,
  recordLimit: limit,
}: {
  readonly record: string | undefined;
  readonly recordLimit: string | undefined;
}): RecordFlags | undefined {
  if (directory === '') throw new InputError('--record', 'must be the path of a directory');
  if (directory === undefined) {
    if (limit === undefined) return undefined;
    throw new InputError('--record-limit', 'this flag requires --record');
  }
  const maxBytes = parseSize(limit ?? DEFAULT_LIMIT) ?? 0;
  if (maxBytes >= LIMIT_BYTES_MIN) return { directory, limit, maxBytes };
  throw new InputError(
    '--record-limit',
    `must be a size of at least 1MiB, such as 4096MiB, got ${quoteInput(limit!)}`,
  );
}
