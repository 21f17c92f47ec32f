/** The options in which a real node differs from a simulated one, and that no config file sets. */

import type { ReplicaRuntimeOptions } from '../../node/replica/replica';
import type { ClusterSettings } from './settings';

const CACHE_BYTES_MAX = 32 * 1024 * 1024;

export function runtimeOptions({ store }: ClusterSettings): ReplicaRuntimeOptions {
  return {
    // Only the simulator's checks need the replaced values and the list of recovered keys.
    reportsReplaced: false,
    reportsRecovered: false,
    guardsFiles: true,
    cacheBytes: Math.min(CACHE_BYTES_MAX, Math.ceil((store!.maxMemoryBytes ?? Infinity) / 2)),
  };
}
