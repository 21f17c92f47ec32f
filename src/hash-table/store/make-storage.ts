/** Creates the storage engine that the options select. */

import type { Host } from '../../host/host';
import { HeapState } from '../storage/heap-state';
import type { KeySpace } from '../index/token-index';
import { LsmStorage } from '../storage/lsm/lsm-storage';
import { WalStorage } from '../storage/wal-storage';
import { MemoryStorage } from '../storage/memory-storage';
import type { Storage, StorageListener } from '../storage/storage';
import type { StorageOptions, StorageRuntimeOptions } from '../storage/storage-options';

/** Enough for a few records. */
const SIMULATED_CACHE_BYTES = 4_096;

/** @param space the ring positions of keys, by which a table orders them */
export function makeStorage(
  host: Host,
  options: StorageOptions,
  listener: StorageListener,
  space: KeySpace,
  {
    cacheBytes = SIMULATED_CACHE_BYTES,
    reportsRecovered = true,
    guardsFiles = false,
  }: StorageRuntimeOptions = {},
): Storage {
  if (options.kind === 'memory') return new MemoryStorage(host, listener);
  if (options.kind === 'lsm')
    return new LsmStorage(
      host,
      { ...options, space, cacheBytes, reportsRecovered, guardsFiles },
      listener,
    );
  return new WalStorage(
    host,
    { ...options, guardsFiles },
    listener,
    (_, onProgress) => new HeapState(options, onProgress, host),
  );
}
