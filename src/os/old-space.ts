/** The limit of V8's old generation, which is the part of the heap that holds long-lived data. */

const MIB = 2 ** 20;
/** By default, a semi-space has this share of a small heap, up to this size. */
const SEMI_SPACE_SHARE = 1 / 67;
const SEMI_SPACE_BYTES_MAX = 32 * MIB;
/** The young generation has two semi-spaces, and as much again as one of them for large objects. */
const SEMI_SPACES = 3;

/**
 * V8 reports only the sum of both generations, and the young one can be the larger.
 * @param flags those of Node.js; later flags override earlier ones
 * @param memoryBytes what a percentage refers to
 */
export function oldSpaceBytes(
  heapBytes = process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit,
  flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' '),
  memoryBytes = usableMemory(),
): number {
  const valueOf = (name: string) =>
    Number(new RegExp(`.*--${name}[= ]([\\d.]+)`).exec(flags.replaceAll('_', '-'))?.[1] ?? 0);
  // Node.js prefers the percentage, wherever it stands.
  const megabytes =
    Math.floor((valueOf('max-old-space-size-percentage') / 100) * (memoryBytes / MIB)) ||
    valueOf('max-old-space-size');
  if (megabytes > 0) return megabytes * MIB;
  const semiSpace =
    valueOf('max-semi-space-size') * MIB ||
    Math.min(SEMI_SPACE_BYTES_MAX, Math.floor(heapBytes * SEMI_SPACE_SHARE));
  // V8 rounds it up to a power of two.
  return heapBytes - SEMI_SPACES * 2 ** Math.ceil(Math.log2(semiSpace));
}

function usableMemory(): number {
  const total = process.getBuiltinModule('node:os').totalmem();
  return Math.min(total, process.constrainedMemory() || total);
}
