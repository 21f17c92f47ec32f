/** The default `maxMemory` of a real node, derived from the V8 heap limit. */

import { oldSpaceBytes } from '../../os/old-space';

const MIB = 1024 * 1024;
/** Heap used by the code and the state of an idle node. */
const BASELINE_BYTES = 16 * MIB;
/**
 * Fraction of the usable heap that stored records may occupy. The rest is left for hints, caches,
 * requests in flight, fragmentation and uncollected garbage.
 */
const RECORDS_SHARE = 0.4;

/** Returns the default limit, in bytes, on the memory that stored records may use. */
export function defaultMaxMemory(oldSpace = oldSpaceBytes()): number {
  return Math.max(MIB, Math.floor((oldSpace - BASELINE_BYTES) * RECORDS_SHARE));
}
