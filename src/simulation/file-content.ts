/**
 * The durable bytes of a simulated file, in blocks. A full block is run-length encoded if that
 * halves it, so a log of large values that are mostly padding takes little memory.
 */

export const BLOCK_BYTES = 32_768;
const NO_BYTES = new Uint8Array(0);

/**
 * Either plain bytes or encoded words. In the encoding, two equal words are followed by the number
 * of further repetitions.
 */
type Block = Uint8Array | Int32Array;

const scratch = new Int32Array(BLOCK_BYTES / 4);

export class FileContent {
  size = 0;
  /** Bytes that no block holds are zeros, and so are all bytes from `size` on. */
  private readonly blocks: (Block | undefined)[] = [];
  /** The buffer of the block that was encoded last, for the next block. */
  private spare: Uint8Array | undefined;

  /** The memory that the blocks take. */
  get heldBytes(): number {
    return this.blocks.reduce((sum, block) => sum + (block?.byteLength ?? 0), 0);
  }

  resize(size: number): void {
    if (size < this.size) {
      const index = Math.floor(size / BLOCK_BYTES);
      const start = size % BLOCK_BYTES;
      this.blocks.splice(start === 0 ? index : index + 1);
      if (start > 0) this.writable(index, 0).fill(0, start);
    }
    this.size = size;
  }

  /** The bytes must end within `size`. */
  write(at: number, bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length;) {
      const index = Math.floor((at + done) / BLOCK_BYTES);
      const start = (at + done) % BLOCK_BYTES;
      const length = Math.min(bytes.length - done, BLOCK_BYTES - start);
      const block = this.writable(index, start + length);
      block.set(length === bytes.length ? bytes : bytes.subarray(done, done + length), start);
      done += length;
      if (start + length === BLOCK_BYTES) this.compress(index, block);
    }
  }

  /** Copies the content from `offset` on into `target`, which must be zeroed. */
  read(offset: number, target: Uint8Array): void {
    for (let done = 0; done < target.length;) {
      const block = this.blocks[Math.floor((offset + done) / BLOCK_BYTES)] ?? NO_BYTES;
      const start = (offset + done) % BLOCK_BYTES;
      const length = Math.min(target.length - done, BLOCK_BYTES - start);
      const bytes = block instanceof Int32Array ? decode(block, scratch) : block;
      target.set(bytes.subarray(start, start + length), done);
      done += length;
    }
  }

  /** Returns a block as plain bytes, at least `length` of them. */
  private writable(index: number, length: number): Uint8Array {
    let block = this.blocks[index] ?? NO_BYTES;
    if (block instanceof Int32Array) block = decode(block, new Int32Array(scratch.length));
    else if (block.length < length) {
      // Only the first block grows in steps, because most files are small.
      const size = index === 0 ? Math.max(length, 2 * block.length) : BLOCK_BYTES;
      const larger = this.spare?.fill(0) ?? new Uint8Array(Math.min(size, BLOCK_BYTES));
      this.spare = undefined;
      larger.set(block);
      block = larger;
    }
    return (this.blocks[index] = block);
  }

  private compress(index: number, block: Uint8Array): void {
    const encoded = encode(new Int32Array(block.buffer));
    if (encoded === undefined) return;
    this.blocks[index] = encoded;
    this.spare = block;
  }
}

/** Returns undefined unless the encoding is at most about half as long. */
function encode(words: Int32Array): Int32Array | undefined {
  const { length: count } = words;
  let length = 0;
  for (let start = 0, end = 0; start < count; start = end) {
    if (2 * length > count) return undefined;
    const word = words[end++]!;
    while (end < count && words[end] === word) end++;
    scratch[length++] = word;
    if (end - start === 1) continue;
    scratch[length++] = word;
    scratch[length++] = end - start - 2;
  }
  return scratch.slice(0, length);
}

function decode(encoded: Int32Array, words: Int32Array): Uint8Array {
  for (let i = 0, at = 0; i < encoded.length;) {
    const word = encoded[i++]!;
    if (encoded[i] === word) {
      const end = at + 2 + encoded[i + 1]!;
      words.fill(word, at, end);
      at = end;
      i += 2;
    } else words[at++] = word;
  }
  return new Uint8Array(words.buffer);
}
