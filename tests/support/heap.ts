import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Forces garbage collection and returns the size of the live heap in bytes. */
export function liveBytes(): number {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  collect();
  // The first call may only finish a collection that was already in progress.
  collect();
  return process.memoryUsage().heapUsed;
}
