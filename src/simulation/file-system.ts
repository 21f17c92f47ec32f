/**
 * A simulated file system with POSIX durability. Writes are visible at once and survive a process
 * crash, but are durable only after an fsync of the file. Creates, renames and unlinks need an
 * fsync of the directory. A power failure discards everything that is not durable, or all but a
 * prefix of it.
 */

/** A source of uniform integers in [0, bound). */
export interface RandomSource {
  below(bound: number): number;
}

/**
 * The effect of a power failure on unsynced writes: all are `lost`, or they are `torn` at a random
 * point.
 */
export type Unsynced = 'lost' | 'torn';

export interface ByteRange {
  readonly offset: number;
  readonly length: number;
}

type Names = ReadonlyMap<string, SimulatedFile>;

/** A file with more unsynced bytes than this is flushed automatically, as by the OS. */
const UNSYNCED_BYTES_MAX = 4_194_304;
/** If more directory changes than this are unsynced, the oldest is flushed automatically. */
const UNSYNCED_NAMES_MAX = 64;

export class Files {
  /**
   * Successive versions of the directory since its last fsync. The first version is durable, and
   * the last is the one that processes see. A power failure can leave any of them.
   */
  private states: Names[] = [new Map()];

  append(name: string, bytes: Uint8Array): void {
    this.fileToWrite(name).append(bytes);
  }

  /** Replaces a file's content, creating the file if needed. */
  write(name: string, bytes: Uint8Array): void {
    const file = this.fileToWrite(name);
    file.truncate(0);
    file.append(bytes);
  }

  /** Reads a file or a byte range of it. Returns undefined if the file does not exist. */
  read(name: string, range?: ByteRange): Uint8Array | undefined {
    return this.file(name)?.read(range);
  }

  sizeOf(name: string): number | undefined {
    return this.file(name)?.visibleSize;
  }

  /** The content of every file, as a process would read it now. */
  copy(): ReadonlyMap<string, Uint8Array> {
    return new Map(Array.from(this.names, ([name, file]) => [name, file.read()]));
  }

  sync(name: string): void {
    this.file(name)?.sync();
  }

  /**
   * Simulates a failed fsync. The file's unsynced data stays readable but never becomes durable,
   * even if a later fsync succeeds.
   */
  failToSync(name: string): void {
    this.file(name)?.failToSync();
  }

  /**
   * Rewrites a file's visible content, so that the next fsync also persists data from before a
   * failed fsync.
   */
  writeAgain(name: string): void {
    this.file(name)?.writeAgain();
  }

  truncate(name: string, size: number): void {
    this.file(name)?.truncate(size);
  }

  /** Renames a file, atomically replacing any existing file with the new name. */
  rename(from: string, to: string): void {
    const file = this.file(from);
    if (file === undefined) return;
    this.changeNames((names) => {
      names.delete(from);
      names.set(to, file);
    });
  }

  unlink(name: string): void {
    this.changeNames((names) => names.delete(name));
  }

  /** Fsyncs the directory, which makes all file creations, renames and deletions durable. */
  syncDirectory(): void {
    this.states = [this.names];
  }

  /**
   * Simulates a power failure. The directory and each file lose their unsynced changes
   * independently.
   */
  losePower(unsynced: Unsynced, draws: RandomSource): void {
    const kept = unsynced === 'torn' ? draws.below(this.states.length) : 0;
    const names = this.states[kept]!;
    for (const file of new Set(names.values())) file.losePower(unsynced, draws);
    this.states = [names];
  }

  /**
   * Flips a random durable bit within an inclusive byte range. Returns the byte's offset, or
   * undefined if the file has no durable data in the range.
   */
  rot(name: string, range: readonly [number, number], draws: RandomSource): number | undefined {
    return this.file(name)?.rot(range, draws);
  }

  private get names(): Names {
    return this.states.at(-1)!;
  }

  private file(name: string): SimulatedFile | undefined {
    return this.names.get(name);
  }

  private fileToWrite(name: string): SimulatedFile {
    const known = this.file(name);
    if (known !== undefined) return known;
    const file = new SimulatedFile();
    this.changeNames((names) => names.set(name, file));
    return file;
  }

  private changeNames(change: (names: Map<string, SimulatedFile>) => void): void {
    const names = new Map(this.names);
    change(names);
    this.states.push(names);
    if (this.states.length > UNSYNCED_NAMES_MAX) this.states.shift();
  }
}

/** A change to a file: bytes to append, or a size to truncate to. */
type Change = Uint8Array | number;

const NO_BYTES = new Uint8Array(0);

class SimulatedFile {
  /** A buffer whose first `size` bytes are the file's durable content. */
  private disk = NO_BYTES;
  private size = 0;
  /** Unsynced changes, in order. */
  private changes: Change[] = [];
  /** Writes whose fsync failed. They stay readable, but reach the disk as zeros. */
  private readonly failed = new Set<Change>();
  private weight = 0;

  append(bytes: Uint8Array): void {
    this.change(bytes);
  }

  truncate(size: number): void {
    this.change(size);
  }

  sync(): void {
    for (const change of this.takeChanges()) this.persist(this.onDisk(change));
    if (this.failed.size > 0) this.failed.clear();
  }

  failToSync(): void {
    for (const change of this.changes) this.failed.add(change);
  }

  writeAgain(): void {
    this.failed.clear();
  }

  /** The size including unsynced changes. */
  get visibleSize(): number {
    return this.changes.reduce(sizeAfter, this.size);
  }

  read({ offset, length }: ByteRange = { offset: 0, length: Infinity }): Uint8Array {
    const seen = new Uint8Array(Math.max(0, Math.min(length, this.visibleSize - offset)));
    let size = 0;
    for (const change of [this.disk.subarray(0, this.size), ...this.changes]) {
      // Truncations can be ignored here, because truncated bytes are either past the end of the
      // file or overwritten by a later append.
      const at = size - offset;
      if (typeof change !== 'number' && at < seen.length) {
        seen.set(change.subarray(Math.max(0, -at), seen.length - at), Math.max(0, at));
      }
      size = sizeAfter(size, change);
    }
    return seen;
  }

  losePower(unsynced: Unsynced, draws: RandomSource): void {
    const { weight } = this;
    const changes = this.takeChanges();
    if (unsynced === 'lost') return;
    // Choose a random byte at which the power fails, and persist only the writes before it.
    let left = draws.below(weight + 1);
    for (const change of changes) {
      if (left < weightOf(change)) {
        const torn = this.onDisk(change);
        if (typeof torn !== 'number') this.tear(torn, left, draws);
        return;
      }
      left -= weightOf(change);
      this.persist(this.onDisk(change));
    }
  }

  rot([from, to]: readonly [number, number], draws: RandomSource): number | undefined {
    const bytes = Math.min(to + 1, this.size) - from;
    if (bytes <= 0) return undefined;
    const offset = from + draws.below(bytes);
    this.disk[offset]! ^= 1 << draws.below(8);
    return offset;
  }

  /**
   * Simulates a torn write by keeping only a prefix of an append. The file may still grow past that
   * prefix, in which case the rest reads as zeros.
   */
  private tear(bytes: Uint8Array, keptBytes: number, draws: RandomSource): void {
    this.add(bytes.subarray(0, keptBytes));
    if (draws.below(2) === 1) this.add(new Uint8Array(bytes.length - keptBytes));
  }

  private onDisk(change: Change): Change {
    return this.failed.has(change) && typeof change !== 'number'
      ? new Uint8Array(change.length)
      : change;
  }

  private change(change: Change): void {
    this.changes.push(change);
    this.weight += weightOf(change);
    if (this.weight > UNSYNCED_BYTES_MAX) this.sync();
  }

  private takeChanges(): readonly Change[] {
    const { changes } = this;
    this.changes = [];
    this.weight = 0;
    return changes;
  }

  private persist(change: Change): void {
    if (typeof change === 'number') this.size = Math.min(this.size, change);
    else this.add(change);
  }

  private add(bytes: Uint8Array): void {
    const size = this.size + bytes.length;
    if (size > this.disk.length) {
      const larger = new Uint8Array(Math.max(size, 2 * this.disk.length));
      larger.set(this.disk);
      this.disk = larger;
    }
    this.disk.set(bytes, this.size);
    this.size = size;
  }
}

/**
 * Returns the number of points at which a power failure can interrupt a change. An append can be
 * torn at any byte, whereas a truncation is atomic.
 */
function weightOf(change: Change): number {
  return typeof change === 'number' ? 1 : change.length;
}

function sizeAfter(size: number, change: Change): number {
  return typeof change === 'number' ? Math.min(size, change) : size + change.length;
}
