/**
 * A simulated file system with POSIX durability. Writes are visible at once and survive a process
 * crash, but are durable only after an fsync of the file. Creates, renames and unlinks need an
 * fsync of the directory. A power failure discards everything that is not durable, or all but a
 * prefix of it.
 */

import { groupsOf } from '../common/group-by';
import { FileContent } from './file-content';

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

export const FILE_SYSTEMS = ['posix', 'ext4'] as const;
export type FileSystem = (typeof FILE_SYSTEMS)[number];

export type Entry = SimulatedFile | Directory;

export class Directory {
  /** What processes see, and what is durable. */
  names = new Map<string, Entry>();
  readonly durable = new Map<string, Entry>();
}

/** Gives a name in a directory to an entry, or removes the name. */
type Naming = readonly [directory: Directory, name: string, entry?: Entry | undefined];

/**
 * Beyond these bounds, unsynced changes are merged, so that obsolete versions take no memory. A power
 * failure still loses all of them, but can no longer stop at one of those versions.
 */
const OBSOLETE_BYTES_MAX = 4_194_304;
const JOURNAL_MAX = 128;

const EXT4_HINT =
  '; POSIX allows this, but ext4 keeps the name of a synced file, which `disk: { fileSystem: ext4 }` assumes';

/** The methods that take a name act on the files of the root directory. */
export class Files {
  readonly root = new Directory();
  /** What the last power failure discarded, such as `unsynced writes to log`. */
  losses: string[] = [];
  /** The unsynced changes to directories, oldest first. Each is atomic. */
  private journal: (readonly Naming[])[] = [];
  /** The unsynced changes that ext4 would have made durable. */
  private readonly committed = new WeakSet<readonly Naming[]>();
  private hasRot = false;

  constructor(private readonly fileSystem: FileSystem = 'posix') {}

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
    return new Map(Array.from(this.root.names.keys(), (name) => [name, this.read(name)!]));
  }

  /**
   * The content of every file if the process crashed now, or the power failed. Returns undefined after
   * bit rot, because the content may then differ from what was written.
   */
  survivors(isPowerLost: boolean): ReadonlyMap<string, Uint8Array> | undefined {
    if (this.hasRot) return undefined;
    if (!isPowerLost) return this.copy();
    const files = this.root.durable as Map<string, SimulatedFile>;
    return new Map(Array.from(files, ([name, file]) => [name, file.readDurable()]));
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
    if (file !== undefined) this.changeNames([this.root, from], [this.root, to, file]);
  }

  unlink(name: string): void {
    this.changeNames([this.root, name]);
  }

  changeNames(...change: Naming[]): void {
    applyNames(change, 'names');
    this.journal.push(change);
    if (this.journal.length > JOURNAL_MAX)
      this.journal.unshift(mergeChanges(this.journal.splice(0, JOURNAL_MAX / 2)));
  }

  /**
   * Fsyncs a directory, which makes its file creations, renames and deletions durable. A rename
   * between two directories also needs the earlier changes of the other one.
   */
  syncDirectory(directory = this.root): void {
    const needed = new Set([directory]);
    const synced = this.journal.toReversed().filter((change) => {
      const isNeeded = change.some(([each]) => needed.has(each));
      if (isNeeded) for (const [each] of change) needed.add(each);
      return isNeeded;
    });
    for (const change of synced.reverse()) applyNames(change, 'durable');
    this.journal = this.journal.filter((change) => !synced.includes(change));
  }

  /**
   * Fsyncs a file or a directory of a program. On ext4, that commits the journal through the last
   * change that concerns the entry, so its name and those of its new directories become durable.
   */
  syncEntry(entry: Entry): void {
    const count = this.journal.findLastIndex((change) => change.flat().includes(entry)) + 1;
    if (this.fileSystem === 'ext4')
      for (const change of this.journal.splice(0, count)) applyNames(change, 'durable');
    else for (const change of this.journal.slice(0, count)) this.committed.add(change);
    if (entry instanceof Directory) this.syncDirectory(entry);
    else entry.sync();
  }

  /**
   * Simulates a power failure. The directories and each file lose their unsynced changes
   * independently.
   */
  losePower(unsynced: Unsynced, draws: RandomSource): void {
    const kept = unsynced === 'torn' ? draws.below(this.journal.length + 1) : 0;
    const journal = this.journal.splice(0);
    for (const change of journal.slice(0, kept)) applyNames(change, 'durable');
    const undone = [...new Set(journal.slice(kept).map(describeChange))];
    const hint = journal.slice(kept).some((change) => this.committed.has(change)) ? EXT4_HINT : '';
    this.losses = undone.length > 0 ? [`${undone.join(', ')} (directory not synced${hint})`] : [];
    const entries = new Map<Entry, string>([[this.root, '']]);
    for (const [entry, name] of entries) {
      if ('names' in entry) {
        entry.names = new Map(entry.durable);
        for (const [childName, child] of entry.names) entries.set(child, childName);
        continue;
      }
      const loss = entry.losePower(unsynced, draws);
      if (loss === 'lost') this.losses.push(`unsynced writes to ${name}`);
      else if (loss === 'torn') this.losses.push(`a part of a torn write to ${name}`);
    }
  }

  /**
   * Flips a random durable bit within an inclusive byte range. Returns the byte's offset, or
   * undefined if the file has no durable data in the range.
   */
  rot(name: string, range: readonly [number, number], draws: RandomSource): number | undefined {
    this.hasRot = true;
    return this.file(name)?.rot(range, draws);
  }

  private file(name: string): SimulatedFile | undefined {
    return this.root.names.get(name) as SimulatedFile | undefined;
  }

  private fileToWrite(name: string): SimulatedFile {
    const known = this.file(name);
    if (known !== undefined) return known;
    const file = new SimulatedFile();
    this.changeNames([this.root, name, file]);
    return file;
  }
}

/** Keeps the last change of each name. */
function mergeChanges(changes: readonly (readonly Naming[])[]): Naming[] {
  return groupsOf(changes.flat(), ([directory]) => directory).flatMap((all) => [
    ...new Map(all.map((naming) => [naming[1], naming])).values(),
  ]);
}

function describeChange([first, second, third]: readonly Naming[]): string {
  const [, name, entry] = first!;
  if (third ?? (second && entry)) return `the changes to ${name} and other names`;
  if (second !== undefined) return `the rename of ${name} to ${second[1]}`;
  return `the ${entry === undefined ? 'removal' : 'creation'} of ${name}`;
}

function applyNames(change: readonly Naming[], version: keyof Directory): void {
  for (const [directory, name, entry] of change) {
    if (entry === undefined) directory[version].delete(name);
    else directory[version].set(name, entry);
  }
}

interface Write {
  readonly at: number;
  readonly bytes: Uint8Array;
}

/** A change to a file: a write, or a size to truncate to. */
type Change = Write | number;

export class SimulatedFile {
  /** The size including unsynced changes. */
  visibleSize = 0;
  private readonly durable = new FileContent();
  /** Unsynced changes, in order. */
  private changes: Change[] = [];
  /** Writes whose fsync failed. They stay readable, but only the file's size reaches the disk. */
  private readonly failed = new Set<Change>();
  private weight = 0;

  get unsyncedBytes(): number {
    return this.weight;
  }

  /** Copies the content that survives a power failure. */
  readDurable(): Uint8Array {
    const bytes = new Uint8Array(this.durable.size);
    this.durable.read(0, bytes);
    return bytes;
  }

  append(bytes: Uint8Array): void {
    this.write(this.visibleSize, bytes);
  }

  /** A gap before `at` reads as zeros. */
  write(at: number, bytes: Uint8Array): void {
    this.change({ at, bytes });
  }

  truncate(size: number): void {
    this.change(size);
  }

  sync(): void {
    for (const change of this.takeChanges()) this.persist(change);
    if (this.failed.size > 0) this.failed.clear();
  }

  failToSync(): void {
    for (const change of this.changes) this.failed.add(change);
  }

  writeAgain(): void {
    this.failed.clear();
  }

  read({ offset, length }: ByteRange = { offset: 0, length: Infinity }): Uint8Array {
    const seen = new Uint8Array(Math.max(0, Math.min(length, this.visibleSize - offset)));
    this.durable.read(offset, seen);
    for (const change of this.changes) {
      if (typeof change === 'number') seen.fill(0, Math.max(0, change - offset));
      else if (change.at - offset < seen.length) {
        const at = change.at - offset;
        seen.set(change.bytes.subarray(Math.max(0, -at), seen.length - at), Math.max(0, at));
      }
    }
    return seen;
  }

  /** Returns what happened to the unsynced writes, unless all of them survived. */
  losePower(unsynced: Unsynced, draws: RandomSource): Unsynced | undefined {
    const { weight } = this;
    const changes = this.takeChanges();
    // Choose a random byte at which the power fails, and persist only the writes before it.
    const kept = unsynced === 'torn' ? draws.below(weight + 1) : 0;
    const isTorn = unsynced === 'torn' && this.persistPrefix(changes, kept, draws);
    this.visibleSize = this.durable.size;
    this.failed.clear();
    return isTorn ? 'torn' : kept < weight ? 'lost' : undefined;
  }

  rot([from, to]: readonly [number, number], draws: RandomSource): number | undefined {
    const bytes = Math.min(to + 1, this.durable.size) - from;
    if (bytes <= 0) return undefined;
    const offset = from + draws.below(bytes);
    const byte = new Uint8Array(1);
    this.durable.read(offset, byte);
    byte[0]! ^= 1 << draws.below(8);
    this.durable.write(offset, byte);
    return offset;
  }

  /** Returns whether a write was stored in part. */
  private persistPrefix(changes: readonly Change[], weight: number, draws: RandomSource): boolean {
    let left = weight;
    for (const change of changes) {
      if (left < weightOf(change)) {
        if (typeof change !== 'number') this.tear(change, left, draws);
        return typeof change !== 'number' && left > 0;
      }
      left -= weightOf(change);
      this.persist(change);
    }
    return false;
  }

  /**
   * Simulates a torn write by keeping only a prefix of it. The file may still grow past that
   * prefix, in which case the rest reads as zeros.
   */
  private tear(write: Write, keptBytes: number, draws: RandomSource): void {
    this.persist(write, keptBytes);
    if (draws.below(2) === 1) this.durable.resize(sizeAfter(this.durable.size, write));
  }

  private change(change: Change): void {
    this.changes.push(change);
    this.visibleSize = sizeAfter(this.visibleSize, change);
    this.weight += weightOf(change);
    if (this.weight > 2 * this.visibleSize + OBSOLETE_BYTES_MAX && this.failed.size === 0)
      this.merge();
  }

  /** Replaces the changes with one write of the current content, as a page cache would. */
  private merge(): void {
    const bytes = this.read();
    const truncations = this.takeChanges().filter((change) => typeof change === 'number');
    this.truncate(truncations.reduce((a, b) => Math.min(a, b), bytes.length));
    this.write(0, bytes);
  }

  private takeChanges(): readonly Change[] {
    const { changes } = this;
    this.changes = [];
    this.weight = 0;
    return changes;
  }

  private persist(change: Change, keptBytes = Infinity): void {
    const { durable } = this;
    if (typeof change === 'number') durable.resize(sizeAfter(durable.size, change));
    else {
      const bytes = change.bytes.subarray(0, keptBytes);
      durable.resize(Math.max(durable.size, change.at + bytes.length));
      if (!this.failed.has(change)) durable.write(change.at, bytes);
    }
  }
}

/**
 * Returns the number of points at which a power failure can interrupt a change. A write can be
 * torn at any byte, whereas a truncation is atomic.
 */
function weightOf(change: Change): number {
  return typeof change === 'number' ? 1 : change.bytes.length;
}

function sizeAfter(size: number, change: Change): number {
  return typeof change === 'number'
    ? Math.min(size, change)
    : Math.max(size, change.at + change.bytes.length);
}
