/**
 * Derives incarnation numbers from the boot count. Each boot gets its own, higher block of numbers,
 * so its messages always supersede those of earlier boots.
 */

export const INCARNATION_MAX = 0x7fffffff;
/**
 * Each of a node's first 16,384 boots reserves a large block of incarnation numbers, enough to
 * refute many suspicions. Later boots reserve small blocks.
 */
const LARGE_BLOCKS = 0x4000;
const LARGE_BLOCK_SIZE = 0x1_0000;
/**
 * How many incarnation numbers a boot reserves once the large blocks are used up. The block is
 * small so that a node in a restart loop does not run out of incarnations.
 */
const SMALL_BLOCK_SIZE = 0x200;
const FIRST_SMALL_BLOCK = LARGE_BLOCKS * LARGE_BLOCK_SIZE;

/**
 * Returns the first incarnation of a boot.
 * @param boot the boot number, starting at 1
 * @throws RangeError if the incarnations are exhausted, after about two million boots
 */
export function firstIncarnationOfBoot(boot: number): number {
  const earlier = boot - 1;
  const first =
    earlier < LARGE_BLOCKS
      ? earlier * LARGE_BLOCK_SIZE
      : FIRST_SMALL_BLOCK + (earlier - LARGE_BLOCKS) * SMALL_BLOCK_SIZE;
  if (first + SMALL_BLOCK_SIZE - 1 <= INCARNATION_MAX) return first;
  throw new RangeError(
    `boot ${boot}: this node has used up its incarnation numbers; replace it with a new node`,
  );
}

/**
 * Returns the first incarnation of the boot that `incarnation` belongs to. Listeners receive this
 * value, so that they do not mistake a refutation for a restart.
 */
export function baseIncarnation(incarnation: number): number {
  return (
    incarnation -
    (incarnation % (incarnation < FIRST_SMALL_BLOCK ? LARGE_BLOCK_SIZE : SMALL_BLOCK_SIZE))
  );
}
