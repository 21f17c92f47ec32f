/** Defaults and validation for storage options. */

import {
  LOG_DEFAULTS,
  type LogOptions,
  type MemoryOptions,
  type StorageOptions,
} from '../../node/storage/storage-options';
import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { NEEDS_STORE, requireOneOf, requireFields } from '../validate/assertions';
import type { Scenario } from '../model/scenario';
import { log } from '../generated/validators';

/**
 * Storage options for `cluster`: memory, or a write-ahead log whose omitted settings take their
 * defaults.
 */
export type StorageInput = MemoryOptions | (Pick<LogOptions, 'kind'> & Partial<LogOptions>);

/**
 * Fills in the defaults of the storage options.
 * @throws InputError if batch settings are given without `fsync: 'batch'`
 */
export function storageOptions(given: StorageInput | undefined): StorageOptions | undefined {
  if (given?.kind !== 'log') return given;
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
  requireOneOf(fieldAt('storage', 'kind'), storage.kind, ['memory', 'log']);
  if (store === undefined) throw new InputError('storage', NEEDS_STORE);
  if (storage.kind !== 'log') return;
  requireFields('storage', storage, log);
  const { fsync, batchTicks } = storage;
  if (fsync !== 'batch' || batchTicks < store.operationTimeoutTicks) return;
  const limit = `must be less than the operation timeout of ${store.operationTimeoutTicks} ticks`;
  throw new InputError(fieldAt('storage', 'batchTicks'), `cannot be ${batchTicks}: ${limit}`);
}
