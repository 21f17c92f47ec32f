/** Creates the storage engine that the options select. */

import type { Host } from '../host';
import { HeapState } from './heap-state';
import type { KeySpace } from '../store/index/token-index';
import { LsmStorage } from './lsm/lsm-storage';
import { WalStorage } from './wal-storage';
import { MemoryStorage } from './memory-storage';
import type { Storage, StorageListener } from './storage';
import type { StorageOptions, StorageRuntimeOptions } from './storage-options';

/** Enough for a few records. */
const SIMULATED_CACHE_BYTES = 4_096;

/** @param space the ring positions of keys, by which a table orders them */
export function makeStorage(
  host: Host,
  options: StorageOptions,
  listener: StorageListener,
  space: KeySpace,
  { cacheBytes = SIMULATED_CACHE_BYTES, reportsRecovered = true }: StorageRuntimeOptions = {},
): Storage {
  if (options.kind === 'memory') return new MemoryStorage(host, listener);
  if (options.kind === 'lsm')
    return new LsmStorage(host, { ...options, space, cacheBytes, reportsRecovered }, listener);
  return new WalStorage(
    host,
    options,
    listener,
    (_, onProgress) => new HeapState(options, onProgress),
  );
}
