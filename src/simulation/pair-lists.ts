/**
 * Many FIFO queues of 32-bit pairs, stored in one array. Each queue is a chain of chunks of two
 * cache lines. Unlike a linked list of single entries, a traversal reads memory sequentially, so
 * the CPU can prefetch the data that later pairs refer to.
 */

/** Local references to Math functions, because looking up a global is slow in Jest's sandbox. */
const { clz32, min } = Math;

const NONE = -1;
/**
 * The size of a chunk in 32-bit words. The first word points to the next chunk, the second is
 * unused, and the rest hold pairs.
 */
const CHUNK_WORDS = 32;
const FIRST_PAIR = 2;
/**
 * The size of a list's header in words. It holds the first and last chunk, and the start and end
 * offsets.
 */
const LIST_WORDS = 4;
const HEAD = 0;
const BEGIN = 1;
const TAIL = 2;
const END = 3;

export class PairLists {
  /** The second number of the pair that `shift` last removed. */
  second = 0;
  private readonly lists: Int32Array;
  /** A bitmap that marks the nonempty lists. */
  private readonly filled: Int32Array;
  private chunks = new Int32Array(CHUNK_WORDS * 64);
  /** Offset of the first chunk that has never been allocated. */
  private allocated = 0;
  /** Head of the free list of chunks. */
  private free = NONE;

  constructor(count: number) {
    this.lists = new Int32Array(LIST_WORDS * count).fill(NONE);
    this.filled = new Int32Array(Math.ceil(count / 32));
  }

  /** The first nonempty list in [from, end), or `end` if there is none. */
  firstFilled(from: number, end: number): number {
    for (let list = from; list < end; list = (list | 31) + 1) {
      const bits = this.filled[list >>> 5]! >> (list & 31);
      if (bits !== 0) return min(end, list + 31 - clz32(bits & ~(bits - 1)));
    }
    return end;
  }

  /**
   * Returns the second number of a list's first pair without removing it. The list must not be
   * empty.
   */
  nextSecond(list: number): number {
    return this.chunks[this.lists[list * LIST_WORDS + BEGIN]! + 1]!;
  }

  append(list: number, first: number, second: number): void {
    const { lists } = this;
    const at = list * LIST_WORDS;
    let end = lists[at + END]!;
    if (lists[at + HEAD] === NONE) {
      const chunk = this.newChunk();
      this.filled[list >>> 5]! |= 1 << (list & 31);
      lists[at + HEAD] = chunk;
      lists[at + TAIL] = chunk;
      lists[at + BEGIN] = chunk + FIRST_PAIR;
      end = chunk + FIRST_PAIR;
    } else if (end === lists[at + TAIL]! + CHUNK_WORDS) {
      const chunk = this.newChunk();
      this.chunks[lists[at + TAIL]!] = chunk;
      lists[at + TAIL] = chunk;
      end = chunk + FIRST_PAIR;
    }
    this.chunks[end] = first;
    this.chunks[end + 1] = second;
    lists[at + END] = end + 2;
  }

  /** Removes the first pair and returns its first number, or -1 if the list is empty. */
  shift(list: number): number {
    const { lists, chunks } = this;
    const at = list * LIST_WORDS;
    const head = lists[at + HEAD]!;
    if (head === NONE) return NONE;
    const begin = lists[at + BEGIN]!;
    this.second = chunks[begin + 1]!;
    const next = begin + 2;
    if (next === lists[at + END]) {
      this.filled[list >>> 5]! &= ~(1 << (list & 31));
      lists[at + HEAD] = NONE;
      this.release(head);
    } else if (next === head + CHUNK_WORDS) {
      const following = chunks[head]!;
      lists[at + HEAD] = following;
      lists[at + BEGIN] = following + FIRST_PAIR;
      this.release(head);
    } else lists[at + BEGIN] = next;
    return chunks[begin]!;
  }

  /**
   * Fills `into` with the first number of each pair at the front of a list, without removing the
   * pairs. Returns how many numbers it copied.
   */
  peek(list: number, into: Int32Array): number {
    const { lists, chunks } = this;
    const at = list * LIST_WORDS;
    let chunk = lists[at + HEAD]!;
    if (chunk === NONE) return 0;
    let pair = lists[at + BEGIN]!;
    for (let i = 0; i < into.length; i++, pair += 2) {
      if (pair === lists[at + END]) return i;
      if (pair === chunk + CHUNK_WORDS) {
        chunk = chunks[chunk]!;
        pair = chunk + FIRST_PAIR;
      }
      into[i] = chunks[pair]!;
    }
    return into.length;
  }

  private newChunk(): number {
    const chunk = this.free;
    if (chunk !== NONE) {
      this.free = this.chunks[chunk]!;
      return chunk;
    }
    if (this.allocated === this.chunks.length) {
      const larger = new Int32Array(2 * this.chunks.length);
      larger.set(this.chunks);
      this.chunks = larger;
    }
    this.allocated += CHUNK_WORDS;
    return this.allocated - CHUNK_WORDS;
  }

  private release(chunk: number): void {
    this.chunks[chunk] = this.free;
    this.free = chunk;
  }
}
