/** The arguments of commands that accept recordings as well as other input. */

import { InputError } from '../../../common/input-error';
import { isRecordingPath } from '../../../inputs/recording-files';
import type { ClusterHistory } from '../../../recording/merge/cluster-history';
import { lacksRunFile } from '../../files/saved-run-file';

type Flags = Readonly<Record<string, unknown>>;

/**
 * Whether a command's arguments name recordings. Opening them rejects any other argument.
 * @param flags the flags that apply only to recordings, by name
 */
export function areRecordings(paths: readonly string[], flags: Flags = {}): boolean {
  const given = Object.keys(flags).find((name) => flags[name] !== undefined);
  if (given !== undefined && paths.length === 0)
    throw new InputError(`--${given}`, 'this flag needs a directory written by --record');
  return given !== undefined || paths.some(isRecordingPath);
}

/** Given paths that are not recordings, throws if one is a directory without a saved run. */
export function rejectOtherDirectories(paths: readonly string[]): void {
  const other = paths.find(lacksRunFile);
  if (other === undefined) return;
  throw new InputError(
    other,
    'contains no recordings and no saved run; pass a directory written by --record or "run --save"',
  );
}

/** Reports that a flag selects nothing, and names the missing or incomplete recordings. */
export function notRecordedError(
  flag: string,
  problem: string,
  { gaps }: ClusterHistory,
): InputError {
  return new InputError(flag, gaps.length === 0 ? problem : `${problem}. ${gaps.join(' ')}`);
}
