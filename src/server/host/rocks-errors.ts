/** Classifies the errors of the RocksDB binding, which reports most of them only as text. */

import type { TableFailure } from '../../host/table';

const DISK_FULL: readonly (readonly [RegExp, code: string])[] = [
  // After the disk has been full once, RocksDB declines compactions that might not fit.
  [/No space left|Compaction too large/i, 'ENOSPC'],
  [/quota exceeded/i, 'EDQUOT'],
  [/File too large/i, 'EFBIG'],
];

/**
 * Problems of the machine, which a new table would have too. RocksDB wraps some of them in a
 * `Corruption` status.
 */
const ENVIRONMENT =
  /Permission denied|Operation not permitted|Read-only file system|Too many open files|Cannot allocate memory|Input\/output error|While lock file|lock hold by/i;

/** A status with which RocksDB rejects a file, as opposed to an error of the binding itself. */
const REJECTED_FILE = /Corruption|IO error|Invalid argument|Not implemented|NotFound/;

/** Damage that is found before RocksDB reports any. */
export class DamagedTable extends Error {}

/** Returns the system's error code if the error is due to a lack of space. */
export function diskFullCode(error: unknown): string | undefined {
  return DISK_FULL.find(([pattern]) => pattern.test(String(error)))?.[1];
}

export function failureOf(error: unknown): TableFailure {
  if (error instanceof DamagedTable) return 'damaged';
  return REJECTED_FILE.test(String(error)) && !isEnvironmental(error) ? 'damaged' : 'failed';
}

export function isEnvironmental(error: unknown): boolean {
  return ENVIRONMENT.test(String(error)) || diskFullCode(error) !== undefined;
}
