/** Detects a heap that is about to run out, which would end the process without naming the cause. */

import { collectGarbageNearLimit } from '../os/engine-flags';
import { oldSpaceBytes } from '../os/old-space';
import { withoutLeakGuard } from '../simulation/leak-guard';

/** Above this share, V8 ends a process that spends most of its time collecting garbage. */
const FULL_SHARE = 0.8;

let v8: typeof import('node:v8') | undefined;
let limit: number | undefined;

export function isHeapFull(): boolean {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- it would slow the start of every program
  v8 ??= require('node:v8') as NonNullable<typeof v8>;
  limit ??= withoutLeakGuard(oldSpaceBytes);
  if (v8.getHeapStatistics().used_heap_size <= FULL_SHARE * limit) return false;
  // Garbage, such as an earlier run, must not count.
  collectGarbageNearLimit();
  return v8.getHeapStatistics().used_heap_size > FULL_SHARE * limit;
}
