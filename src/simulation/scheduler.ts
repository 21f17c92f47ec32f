/**
 * The virtual clock and event queue: a hierarchical timing wheel (Varghese and Lauck, 1987) on
 * typed arrays. Entries are ordered by time, then by execution phase within the tick (lane), then
 * by priority (rank), and then by insertion order.
 *
 * The wheel has four levels of 256 slots. An entry's level is the highest byte in which its time
 * differs from the clock, and it cascades down when the clock enters its slot. The level depends
 * only on the time and the clock, so all entries of one tick are always in one list, in insertion
 * order. Entries beyond the wheel's window of 2^31 ticks wait in a heap.
 *
 * Entries that are due soon are kept outside the wheel, in one list for each combination of tick,
 * phase and priority. If there are few phases and priorities, these lists cover 256 ticks and
 * replace the lowest level, so most entries never cascade. Otherwise they cover only the current
 * tick.
 *
 * With a million entries, almost every access is a cache miss. Each payload is therefore one
 * contiguous record, and the lists store the entry's time next to its index, so that a record is
 * not read until it is about to be due.
 */

import { HangError } from './hang-error';
import { PairLists } from './pair-lists';

/**
 * The number of ticks that the timing wheel covers. This window is aligned to its size and always
 * contains the current time.
 */
const WINDOW = 0x8000_0000;
const LEVELS = 4;
const SLOTS = 256;
const FEW_BUCKETS = 8;
/**
 * The maximum number of queued entries. It is also the multiplier that packs an entry's generation
 * counter and index into one handle.
 */
const CAPACITY_MAX = 0x400_0000;
const GENERATION_MAX = 0x3ff_ffff;
const NONE = -1;
/**
 * The threshold for freeing canceled entries in bulk. They are freed once their number exceeds both
 * this threshold and the number of queued entries.
 */
const SWEEP_FROM = 1024;

/** The size of an entry's record in 32-bit words. The first four words hold two 64-bit floats. */
const RECORD_WORDS = 10;
const RECORD_DOUBLES = RECORD_WORDS / 2;
const DATA = 0;
const CAUSE = 1;
const NODE = 4;
const X = 5;
const Y = 6;
const TAG = 7;
const BUCKET = 8;
const GENERATION = 9;

/** Identifies a queued entry for `cancel`. */
export type Handle = number;

export interface Order {
  /** The number of execution phases (lanes) within a tick. Lower phases run first. */
  readonly lanes: number;
  /** The number of priority levels (ranks) within an execution phase. Lower ranks run first. */
  readonly ranks: number;
}

export class Scheduler {
  /** The clock, in ticks. */
  now = 0;
  /** Number of queued entries. */
  pending = 0;

  private words = new Int32Array(0);
  private doubles = new Float64Array(0);
  private readonly refs: unknown[] = [];
  private capacity = 0;
  /** Index of the first entry that has never been allocated. */
  private allocated = 0;
  /** A stack of free entries, with `freed` elements. */
  private free = new Int32Array(0);
  private freed = 0;
  /** The number of canceled entries that are still in a list or in the overflow heap. */
  private cancelled = 0;

  private windowStart = 0;
  /**
   * The queues of entries. The first `nearLists` queues hold entries that are due soon, with one
   * queue for each tick, execution phase and priority. The remaining queues are the slots of the
   * timing wheel.
   */
  private readonly lists: PairLists;
  private readonly overflow = new OverflowHeap();
  private readonly buckets: number;
  /** How many ticks are stored in ready-to-run queues instead of the timing wheel. */
  private readonly nearTicks: number;
  private readonly nearLists: number;
  /** The index at which to start searching for the next entry. All earlier lists are empty. */
  private firstList = 0;

  constructor(private readonly order: Order) {
    this.buckets = order.lanes * order.ranks;
    this.nearTicks = this.buckets <= FEW_BUCKETS ? SLOTS : 1;
    this.nearLists = this.nearTicks * this.buckets;
    this.lists = new PairLists(this.nearLists + LEVELS * SLOTS);
    this.grow(64);
  }

  /**
   * Queues an entry. Throws if `time` is in the past or not a safe integer. The payload is opaque:
   * `node`, `x` and `y` hold 32 bits, and `tag` holds 8.
   */
  schedule(
    time: number,
    lane: number,
    rank: number,
    tag: number,
    node: number,
    x: number,
    y: number,
    data: number,
    cause: number,
    ref: unknown,
  ): Handle {
    if (!(time >= this.now) || !Number.isSafeInteger(time)) {
      throw new RangeError(`cannot schedule at tick ${time}: the current tick is ${this.now}`);
    }
    const entry = this.newEntry();
    const { words, doubles } = this;
    const word = entry * RECORD_WORDS;
    const generation = (words[word + GENERATION]! + 1) & GENERATION_MAX;
    doubles[entry * RECORD_DOUBLES + DATA] = data;
    doubles[entry * RECORD_DOUBLES + CAUSE] = cause;
    words[word + NODE] = node;
    words[word + X] = x;
    words[word + Y] = y;
    words[word + TAG] = tag;
    words[word + BUCKET] = lane * this.order.ranks + rank;
    words[word + GENERATION] = generation;
    this.refs[entry] = ref;
    this.pending++;
    this.place(time, entry);
    return generation * CAPACITY_MAX + entry;
  }

  // The accessors below read an entry's payload. It stays valid from `take` until the next call to
  // `schedule`.

  tag(entry: number): number {
    return this.words[entry * RECORD_WORDS + TAG]!;
  }

  node(entry: number): number {
    return this.words[entry * RECORD_WORDS + NODE]!;
  }

  x(entry: number): number {
    return this.words[entry * RECORD_WORDS + X]!;
  }

  y(entry: number): number {
    return this.words[entry * RECORD_WORDS + Y]!;
  }

  data(entry: number): number {
    return asSmall(this.doubles[entry * RECORD_DOUBLES + DATA]!);
  }

  cause(entry: number): number {
    return asSmall(this.doubles[entry * RECORD_DOUBLES + CAUSE]!);
  }

  refOf(entry: number): unknown {
    return this.refs[entry];
  }

  /**
   * Returns the object attached to a dequeued entry, and clears the reference so that it can be
   * garbage-collected.
   */
  takeRef(entry: number): unknown {
    const ref = this.refs[entry];
    this.refs[entry] = undefined;
    return ref;
  }

  /** Returns the handle that `schedule` issued for an entry that `take` has just dequeued. */
  handleOfTaken(entry: number): Handle {
    return ((this.generation(entry) - 1) & GENERATION_MAX) * CAPACITY_MAX + entry;
  }

  has(handle: Handle): boolean {
    const entry = entryOf(handle);
    if (entry >= this.allocated) return false;
    const generation = this.generation(entry);
    return isQueued(generation) && handle === generation * CAPACITY_MAX + entry;
  }

  /** Cancels a queued entry. Returns false if it is no longer queued. */
  cancel(handle: Handle): boolean {
    if (!this.has(handle)) return false;
    const entry = entryOf(handle);
    this.endGeneration(entry);
    this.refs[entry] = undefined;
    // A canceled entry is freed lazily, when it reaches the head of its list.
    this.cancelled++;
    if (this.cancelled > SWEEP_FROM && this.cancelled > this.pending) this.sweep();
    return true;
  }

  /**
   * Dequeues the next entry due at or before `limit`, and advances the clock to it. If there is
   * none, advances the clock to `limit` and returns -1.
   */
  take(limit: number): number {
    while (this.seek(limit)) {
      const entry = this.lists.shift(this.firstList);
      if (this.freeIfCancelled(entry)) continue;
      this.endGeneration(entry);
      this.free[this.freed++] = entry;
      return entry;
    }
    return NONE;
  }

  /**
   * Advances the clock to the next entry, which may be a canceled one. If none is due by `limit`,
   * advances the clock to `limit` and returns false.
   */
  seek(limit: number): boolean {
    const { lists, nearLists } = this;
    while ((this.firstList = lists.firstFilled(this.firstList, nearLists)) === nearLists) {
      if (!this.moveClock(limit)) return false;
    }
    const time = this.windowStart + lists.nextSecond(this.firstList);
    if (time > limit && time > this.now) {
      if (limit > this.now) this.stopAt(limit);
      return false;
    }
    this.now = time;
    return true;
  }

  /**
   * Fills `entries` with the next entries of the current tick and execution phase, and returns
   * their count.
   */
  peek(entries: Int32Array): number {
    return this.firstList === this.nearLists ? 0 : this.lists.peek(this.firstList, entries);
  }

  /** Reads the records that the next `count` calls of `schedule` will reuse, to cache them. */
  prefetchFree(count: number): number {
    const { free, freed } = this;
    let seen = 0;
    for (let i = freed > count ? freed - count : 0; i < freed; i++)
      seen ^= this.generation(free[i]!);
    return seen;
  }

  /** All queued entries, in no particular order. */
  *queued(): Generator<number> {
    for (let entry = 0; entry < this.allocated; entry++) {
      if (isQueued(this.generation(entry))) yield entry;
    }
  }

  /**
   * Advances the clock toward the next entry in the timing wheel, after the ready-to-run queues
   * have emptied. Returns false if no entry is due by tick `limit`.
   */
  private moveClock(limit: number): boolean {
    if (limit <= this.now) return false;
    const low = this.now - this.windowStart;
    for (let level = 0; level < LEVELS; level++) {
      const passed = low >>> (8 * level); // index of the clock's slot at this level, within the window
      const first = this.nearLists + level * SLOTS;
      const slot = this.lists.firstFilled(first + (passed & 255) + 1, first + SLOTS) - first;
      if (slot === SLOTS) continue;
      const start = this.windowStart + (((passed & ~255) + slot) << (8 * level));
      if (start > limit) return this.stopAt(limit);
      this.now = start;
      this.cascade(first + slot);
      return true;
    }
    const time = this.overflow.firstTime();
    if (time > limit) return this.stopAt(limit);
    this.enterWindow(time - (time % WINDOW));
    return true;
  }

  /**
   * Advances the clock to `limit` when no entry is due before it, and returns false. If `limit`
   * lies beyond the ticks that the timing wheel covers, moves the wheel forward instead and returns
   * true.
   */
  private stopAt(limit: number): boolean {
    if (limit >= this.windowStart + WINDOW) {
      this.enterWindow(limit - (limit % WINDOW));
      return true;
    }
    this.now = asSmall(limit);
    return false;
  }

  /**
   * Moves the timing wheel forward to cover the 2^31 ticks from `start`. All entries due in that
   * period move from the overflow heap to the wheel at once, which preserves insertion order.
   */
  private enterWindow(start: number): void {
    this.windowStart = start;
    this.now = start;
    for (;;) {
      const time = this.overflow.firstTime();
      if (time >= start + WINDOW) return;
      this.placeInWindow(time - start, this.overflow.take());
    }
  }

  /**
   * Moves the entries of one timing wheel slot to lower levels of the wheel, preserving their
   * order.
   */
  private cascade(list: number): void {
    const { lists } = this;
    for (let entry = lists.shift(list); entry !== NONE; entry = lists.shift(list)) {
      this.placeInWindow(lists.second, entry);
    }
  }

  private place(time: number, entry: number): void {
    if (time >= this.windowStart + WINDOW) this.overflow.add(time, entry);
    else this.placeInWindow(time - this.windowStart, entry);
  }

  /**
   * Appends an entry to the list for its due time.
   * @param low the entry's time, relative to the start of the timing wheel's window
   */
  private placeInWindow(low: number, entry: number): void {
    const list = this.listFor(low, entry);
    if (list < this.firstList) this.firstList = list;
    this.lists.append(list, entry, low);
  }

  private listFor(low: number, entry: number): number {
    const differing = low ^ (this.now - this.windowStart);
    if (differing < this.nearTicks) {
      return (
        (low & (this.nearTicks - 1)) * this.buckets + this.words[entry * RECORD_WORDS + BUCKET]!
      );
    }
    const level = (31 - Math.clz32(differing)) >>> 3;
    return this.nearLists + level * SLOTS + ((low >>> (8 * level)) & 255);
  }

  private generation(entry: number): number {
    return this.words[entry * RECORD_WORDS + GENERATION]!;
  }

  /** Marks the entry as dequeued, which invalidates its handle. */
  private endGeneration(entry: number): void {
    const word = entry * RECORD_WORDS + GENERATION;
    this.words[word] = (this.words[word]! + 1) & GENERATION_MAX;
    this.pending--;
  }

  private newEntry(): number {
    if (this.freed > 0) return this.free[--this.freed]!;
    if (this.allocated === this.capacity) this.grow(this.capacity * 2);
    return this.allocated++;
  }

  /**
   * Frees an entry if it was canceled, and returns whether it was. The entry must already have been
   * removed from its list.
   */
  private freeIfCancelled(entry: number): boolean {
    if (isQueued(this.generation(entry))) return false;
    this.free[this.freed++] = entry;
    this.cancelled--;
    return true;
  }

  /** Frees all canceled entries, so that they cannot use much more memory than the queued ones. */
  private sweep(): void {
    const { lists } = this;
    const end = this.nearLists + LEVELS * SLOTS;
    for (
      let list = lists.firstFilled(0, end);
      list < end;
      list = lists.firstFilled(list + 1, end)
    ) {
      const kept: number[] = [];
      for (let entry = lists.shift(list); entry !== NONE; entry = lists.shift(list)) {
        if (!this.freeIfCancelled(entry)) kept.push(entry, lists.second);
      }
      for (let i = 0; i < kept.length; i += 2) lists.append(list, kept[i]!, kept[i + 1]!);
    }
    this.overflow.keepOnly((entry) => !this.freeIfCancelled(entry));
  }

  private grow(capacity: number): void {
    if (capacity > CAPACITY_MAX) throw new HangError(`more than ${CAPACITY_MAX} events pending`);
    const words = new Int32Array(capacity * RECORD_WORDS);
    words.set(this.words);
    this.words = words;
    this.doubles = new Float64Array(words.buffer);
    const free = new Int32Array(capacity);
    free.set(this.free);
    this.free = free;
    this.capacity = capacity;
  }
}

/**
 * Converts to a 32-bit integer where possible. Otherwise V8 would keep a value read from a
 * Float64Array as a heap-allocated double.
 */
function asSmall(value: number): number {
  const small = value | 0;
  return small === value ? small : value;
}

function entryOf(handle: Handle): number {
  return handle & (CAPACITY_MAX - 1);
}

/**
 * Whether an entry is queued. Its generation counter increases on both enqueue and dequeue, so it
 * is odd while queued.
 */
function isQueued(generation: number): boolean {
  return (generation & 1) === 1;
}

/** A binary heap ordered by time and insertion order, for entries beyond the wheel's window. */
class OverflowHeap {
  private readonly items: { time: number; sequence: number; entry: number }[] = [];
  private sequence = 0;

  /** Returns the time of the earliest entry, or Infinity if the heap is empty. */
  firstTime(): number {
    return this.items[0]?.time ?? Infinity;
  }

  add(time: number, entry: number): void {
    this.items.push({ time, sequence: this.sequence++, entry });
    this.siftUp(this.items.length - 1);
  }

  take(): number {
    const { entry } = this.items[0]!;
    const last = this.items.pop()!;
    if (this.items.length > 0) {
      this.items[0] = last;
      this.siftDown();
    }
    return entry;
  }

  keepOnly(keep: (entry: number) => boolean): void {
    const items = this.items.filter(({ entry }) => keep(entry));
    this.items.length = 0;
    for (const item of items) {
      this.items.push(item);
      this.siftUp(this.items.length - 1);
    }
  }

  private siftUp(index: number): void {
    for (let child = index; child > 0;) {
      const parent = (child - 1) >>> 1;
      if (!this.swapIfBefore(child, parent)) return;
      child = parent;
    }
  }

  private siftDown(): void {
    for (let parent = 0; ;) {
      let child = 2 * parent + 1;
      if (child >= this.items.length) return;
      if (child + 1 < this.items.length && this.before(child + 1, child)) child++;
      if (!this.swapIfBefore(child, parent)) return;
      parent = child;
    }
  }

  private before(i: number, j: number): boolean {
    const a = this.items[i]!;
    const b = this.items[j]!;
    return a.time < b.time || (a.time === b.time && a.sequence < b.sequence);
  }

  private swapIfBefore(child: number, parent: number): boolean {
    if (!this.before(child, parent)) return false;
    [this.items[child], this.items[parent]] = [this.items[parent]!, this.items[child]!];
    return true;
  }
}
