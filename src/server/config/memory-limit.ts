/** The default `maxMemory` of a real node, derived from the V8 heap limit. */

import { getHeapStatistics } from 'node:v8';

const MIB = 1024 * 1024;
/**
 * Size of V8's young generation, which counts toward the heap limit but holds no long-lived data.
 */
const YOUNG_GENERATION_BYTES = 48 * MIB;
/** Heap used by the code and the state of an idle node. */
const BASELINE_BYTES = 16 * MIB;
/**
 * Fraction of the usable heap that stored records may occupy. The rest is left for hints, caches,
 * requests in flight, fragmentation and uncollected garbage.
 */
const RECORDS_SHARE = 0.4;

/**
 * Returns the default limit, in bytes, on the memory that stored records may use.
 * @param flags the Node.js command-line flags; later flags override earlier ones
 */
export function defaultMaxMemory(
  heapLimit = getHeapStatistics().heap_size_limit,
  flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' '),
): number {
  // Also honor --max-old-space-size, because the young generation may be larger than assumed, which
  // matters for small heaps.
  const flag = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=([1-9]\d*)/g)].at(-1)?.[1];
  const oldSpace = Math.min(heapLimit - YOUNG_GENERATION_BYTES, Number(flag ?? Infinity) * MIB);
  return Math.max(MIB, Math.floor((oldSpace - BASELINE_BYTES) * RECORDS_SHARE));
}
