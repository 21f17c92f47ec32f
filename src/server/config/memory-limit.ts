/** The default `maxMemory` of a real node, derived from the V8 heap limit. */

import { getHeapStatistics } from 'node:v8';

const MIB = 1024 * 1024;
/** The heap limit includes the young generation, which holds no long-lived data. */
const YOUNG_GENERATION_BYTES = 48 * MIB;
/** Code, and the state of an idle node. */
const BASELINE_BYTES = 16 * MIB;
/** The rest is for the store's allowances, requests in flight, fragmentation and garbage. */
const RECORDS_SHARE = 0.4;

/** @param flags of Node.js, in increasing precedence */
export function defaultMaxMemory(
  heapLimit = getHeapStatistics().heap_size_limit,
  flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' '),
): number {
  // The young generation is larger in some Node.js versions, which matters for small heaps.
  const flag = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=([1-9]\d*)/g)].at(-1)?.[1];
  const oldSpace = Math.min(heapLimit - YOUNG_GENERATION_BYTES, Number(flag ?? Infinity) * MIB);
  return Math.max(MIB, Math.floor((oldSpace - BASELINE_BYTES) * RECORDS_SHARE));
}
