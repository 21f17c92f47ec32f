/** Defaults and validation for storage options. */

import {
  hasWal,
  LOG_DEFAULTS,
  type LogOptions,
  type LsmOptions,
  type MemoryOptions,
  type StorageOptions,
} from '../../hash-table/storage/storage-options';
import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { NEEDS_STORE, requireOneOf, requireFields } from '../validate/assertions';
import type { Scenario } from '../model/scenario';
import { log } from '../generated/validators';

/**
 * Storage options for `cluster`: memory, or `log` or `lsm` storage whose omitted settings take their
 * defaults.
 */
export type StorageInput =
  | MemoryOptions
  | (Pick<LogOptions, 'kind'> & Partial<LogOptions>)
  | (Pick<LsmOptions, 'kind'> & Partial<LsmOptions>);

/**
 * Fills in the defaults of the storage options.
 * @throws InputError if batch settings are given without `fsync: 'batch'`
 */
export function storageOptions(given: StorageInput | undefined): StorageOptions | undefined {
  if (given?.kind !== 'log' && given?.kind !== 'lsm') return given;
  for (const name of ['batchTicks', 'batchRecords'] as const) {
    if (given[name] === undefined || given.fsync === 'batch') continue;
    throw new InputError(fieldAt('storage', name), "applies only with fsync: 'batch'");
  }
  return { ...LOG_DEFAULTS, ...given };
}

/**
 * @throws InputError if the storage options are invalid or conflict with the replication settings
 */
export function requireStorage({
  storage,
  store,
}: Pick<Scenario['cluster'], 'storage' | 'store'>): void {
  if (storage === undefined) return;
  requireOneOf(fieldAt('storage', 'kind'), storage.kind, ['memory', 'log', 'lsm']);
  if (store === undefined) throw new InputError('storage', NEEDS_STORE);
  if (!hasWal(storage)) return;
  if (storage.kind === 'lsm' && store.antiEntropy?.kind === 'full') {
    const why =
      'cannot be lsm with `full` anti-entropy, which lists all keys in memory; use `merkle`';
    throw new InputError(fieldAt('storage', 'kind'), why);
  }
  requireFields('storage', storage, log);
  const { fsync, batchTicks } = storage;
  if (fsync !== 'batch' || batchTicks < store.operationTimeoutTicks) return;
  const limit = `must be less than the operation timeout of ${store.operationTimeoutTicks} ticks`;
  throw new InputError(fieldAt('storage', 'batchTicks'), `cannot be ${batchTicks}: ${limit}`);
}
