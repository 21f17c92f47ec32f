/**
 * The flags of V8 that simulations set. The server sets its own in `src/server/process`.
 *
 * A command that has changed a flag does not save its bytecode, so short runs set none.
 */

import { runInNewContext } from 'node:vm';

/** V8 would allocate short-lived messages in the old generation, once it has seen many in flight. */
export function keepMessagesYoung(): void {
  setFlag('--no-allocation-site-pretenuring');
}

/**
 * Short runs of the built-in store have thousands of warm functions and no hot loop. By default,
 * optimizing them takes as long as running them. The flag saves a quarter of a search's CPU time
 * under Node.js 20 and 22, and 3% under Node.js 24. A long run gains nothing from it.
 */
export function optimizeSparingly(): void {
  setFlag('--max-inlined-bytecode-size-cumulative=100');
}

/**
 * V8 would let the heap grow to four times the live data, instead of twice, before it collects
 * garbage. With 50,000 keys or more, the flag costs about 6% of the CPU time. It saves about a fifth
 * of the memory under Node.js 20 and 22, and 3 to 13% under Node.js 24.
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
