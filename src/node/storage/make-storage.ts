/** Creates the storage engine that the options select. */

import type { Host } from '../host';
import { HeapState } from './heap-state';
import { WalStorage } from './wal-storage';
import { MemoryStorage } from './memory-storage';
import type { Storage, StorageListener } from './storage';
import type { StorageOptions } from './storage-options';

export function makeStorage(
  host: Host,
  options: StorageOptions,
  listener: StorageListener,
): Storage {
  if (options.kind === 'memory') return new MemoryStorage(host, listener);
  return new WalStorage(
    host,
    options,
    listener,
    (_, onProgress) => new HeapState(options, onProgress),
  );
}
