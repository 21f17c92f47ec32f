/** What the nodes of a scenario keep their records in. */

import {
  LOG_DEFAULTS,
  type LogOptions,
  type MemoryOptions,
  type StorageOptions,
} from '../node/storage/storage-options';
import { fieldAt } from './field-location';
import { InputError } from './input-error';
import { oneOf, requireFields } from './require';
import type { Scenario } from './scenario';
import { log } from './shapes';

/** Memory, or a log with some of its settings. */
export type GivenStorage = MemoryOptions | (Pick<LogOptions, 'kind'> & Partial<LogOptions>);

/** @throws InputError for settings of a batch where none is gathered */
export function storageOptions(given: GivenStorage | undefined): StorageOptions | undefined {
  if (given?.kind !== 'log') return given;
  for (const name of ['batchTicks', 'batchRecords'] as const) {
    if (given[name] === undefined || given.fsync === 'batch') continue;
    throw new InputError(
      fieldAt('storage', name),
      "belongs to fsync: 'batch', which gathers changes",
    );
  }
  return { ...LOG_DEFAULTS, ...given };
}

/** @throws InputError for settings that cannot be: which, and the rule that they break */
export function requireStorage({ storage, store }: Scenario['cluster']): void {
  if (storage === undefined) return;
  oneOf(fieldAt('storage', 'kind'), storage.kind, ['memory', 'log']);
  if (store === undefined) throw new InputError('storage', 'needs a store, whose records it keeps');
  if (storage.kind !== 'log') return;
  requireFields('storage', storage, log);
  const { fsync, batchTicks } = storage;
  if (fsync !== 'batch' || batchTicks < store.operationTimeoutTicks) return;
  const limit = `an operation ends after ${store.operationTimeoutTicks} ticks`;
  throw new InputError(
    fieldAt('storage', 'batchTicks'),
    `cannot be ${batchTicks}: ${limit}, before the sync`,
  );
}
