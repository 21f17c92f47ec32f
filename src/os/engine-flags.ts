/**
 * The flags of V8 that simulations set. The server sets its own in `src/server/process`.
 *
 * A command that has changed a flag does not save its bytecode, so short runs set none.
 */

import { runInNewContext } from 'node:vm';

/**
 * V8 would allocate short-lived messages in the old generation, once it has seen many in flight. With
 * 50,000 nodes, the flag saves about 12% of the memory.
 */
export function keepMessagesYoung(): void {
  setFlag('--no-allocation-site-pretenuring');
}

/**
 * V8 would let the heap grow to four times the live data, instead of twice, before it collects
 * garbage. With 100,000 keys, the flag saves about 6% of the memory at the same CPU time.
 */
export function growHeapSlowly(): void {
  setFlag('--heap-growing-percent=100');
}

/** Also keeps V8 from ending the process while the error about a full heap is on its way out. */
export function collectGarbageNearLimit(): void {
  setFlag('--no-detect-ineffective-gcs-near-heap-limit');
  setFlag('--expose-gc');
  runInNewContext('gc()');
}

function setFlag(flag: string): void {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- it would slow the start of every program
  (require('node:v8') as typeof import('node:v8')).setFlagsFromString(flag);
}
