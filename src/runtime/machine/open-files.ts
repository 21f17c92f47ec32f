/** The file calls of one process, and its descriptors. */

import { type DiskError, FAILED, FULL, type StorageResult } from '../../simulation/disk';
import { Directory, type Entry, SimulatedFile } from '../../simulation/file-system';
import { attributesOf, fail, FileTree, isDirectory, type Place } from './file-tree';
import type { Calls } from './calls';
import type { DiskFaults, ProgramDisk } from './hardware';
import type { CallFault, Lan } from './lan';
import {
  canWrite,
  type FileAttributes,
  type FileCalls,
  type FileStatus,
  O,
  O_DIRECTORY,
  O_DSYNC,
} from './system-calls';

interface OpenFile {
  readonly entry: Entry;
  readonly path: string;
  readonly flags: number;
  position: number;
  /** Whether its last write was short, so that the next one gets the error. */
  wasCut?: boolean;
}

/** Node.js uses the lower numbers itself. */
const FIRST_DESCRIPTOR = 17;
const OPEN_FILES_MAX = 16_384;
const FILE_BYTES_MAX = 256 * 1024 * 1024;
const DIRECTORY_BYTES = 4096;

/** A call that fails throws a `Failure`. */
export class OpenFiles implements FileCalls {
  private readonly disk: ProgramDisk;
  private readonly tree: FileTree;
  private readonly descriptors: (OpenFile | undefined)[] = [];
  private readonly unlinked = new WeakSet<Entry>();

  /** The fault of the call that is in progress. */
  fault: CallFault | undefined;

  constructor(
    private readonly calls: Calls,
    private readonly lan: Lan,
  ) {
    this.disk = calls.hardware.disk();
    this.tree = new FileTree(this.disk.files, calls.hardware);
  }

  /** Returns the path that a call names, or with which its descriptor was opened. */
  pathOf(file: string | number): string {
    return typeof file === 'string'
      ? file
      : (this.descriptors[file - FIRST_DESCRIPTOR]?.path ?? '');
  }

  open(path: string, flags: number, mode: number): number {
    if (flags & O.CREAT) this.requireWritable();
    if (flags & O.CREAT && path.endsWith('/') && !this.tree.finalDots(path)) fail('EISDIR');
    const place = flags & O.CREAT ? this.tree.locate(path) : this.tree.find(path);
    let { entry } = place;
    if (entry === undefined) {
      entry = this.tree.register(new SimulatedFile(), mode);
      this.changeNames(path, [place, entry]);
    } else if (flags & O.CREAT && flags & O.EXCL) fail('EEXIST');
    else if (isDirectory(entry)) {
      if (canWrite(flags) || flags & O.CREAT) fail('EISDIR');
    } else if (flags & O_DIRECTORY) fail('ENOTDIR');
    else if (flags & O.TRUNC) this.resize(entry, 0, path);
    if (place.entry && (attributesOf(entry).mode & (canWrite(flags) ? 0o200 : 0o400)) === 0)
      this.noteDifference('opens a file whose mode allows that only for root');
    const free = this.descriptors.indexOf(undefined);
    const index = free < 0 ? this.descriptors.length : free;
    if (index === OPEN_FILES_MAX) fail('EMFILE');
    this.descriptors[index] = { entry, path, flags, position: 0 };
    return FIRST_DESCRIPTOR + index;
  }

  close(fd: number): void {
    this.opened(fd);
    this.descriptors[fd - FIRST_DESCRIPTOR] = undefined;
  }

  read(fd: number, length: number, position: number | undefined): Uint8Array {
    const file = this.opened(fd);
    if (file.flags & O.WRONLY) fail('EBADF');
    if (isDirectory(file.entry)) fail('EISDIR');
    this.requireDisk('read', file.path);
    const bytes = file.entry.read({ offset: position ?? file.position, length });
    if (position === undefined) file.position += bytes.length;
    return bytes;
  }

  write(fd: number, bytes: Uint8Array, position: number | undefined) {
    const file = this.opened(fd);
    const { entry, flags, path } = file;
    if (!canWrite(flags) || isDirectory(entry)) fail('EBADF');
    if (bytes.length === 0) return { count: 0, needsSync: false };
    const at = flags & O.APPEND ? entry.visibleSize : (position ?? file.position);
    this.requireSize(at + bytes.length, path);
    this.noteUnsyncedOrder(entry, at);
    if (file.wasCut) {
      file.wasCut = false;
      this.requireDisk('write', path, FULL);
    }
    let count = 0;
    const store = (written: Uint8Array) => {
      count = written.length;
      entry.write(at, new Uint8Array(written));
      this.tree.touch(entry);
      if (position === undefined) file.position = at + count;
    };
    const result = this.faults?.attemptWrite(bytes, store);
    if (result === undefined) store(bytes);
    else if (!result.ok && result.reason === 'full' && count > 0) file.wasCut = true;
    else this.requireDisk('write', path, result, count);
    if (file.wasCut) this.onInjectedError('write', path);
    return { count, needsSync: (flags & O_DSYNC) !== 0 };
  }

  fsync(fd: number): void {
    const { entry, path } = this.opened(fd);
    const result = this.faults?.attempt('sync');
    if (result?.ok === false) {
      if (!isDirectory(entry)) entry.failToSync();
      this.requireDisk('sync', path, result);
    } else this.tree.files.syncEntry(entry);
  }

  truncate(fd: number, size: number): void {
    const { entry, flags, path } = this.opened(fd);
    if (!canWrite(flags) || isDirectory(entry)) fail('EINVAL');
    this.resize(entry, size, path);
  }

  rename(source: string, target: string): void {
    this.requireWritable();
    // The order of the checks decides which error a call with several mistakes gets.
    if ([source, target].map((path) => this.tree.finalDots(path)).some(Boolean)) fail('EBUSY');
    const from = this.tree.locate(source);
    if (from.entry === undefined) fail('ENOENT');
    const to = this.tree.locate(target);
    if (!isDirectory(from.entry) && (source.endsWith('/') || target.endsWith('/'))) fail('ENOTDIR');
    if (from.entry === to.entry) return;
    if (to.ancestors.includes(from.entry as Directory)) fail('EINVAL');
    if (from.ancestors.includes(to.entry as Directory)) fail('ENOTEMPTY');
    if (to.entry && isDirectory(to.entry) !== isDirectory(from.entry))
      fail(isDirectory(to.entry) ? 'EISDIR' : 'ENOTDIR');
    if (isDirectory(to.entry) && this.tree.list(to.entry).size > 0) fail('ENOTEMPTY');
    this.changeNames(source, [from], [to, from.entry]);
  }

  mkdir(path: string, mode: number, isRecursive: boolean): string | undefined {
    this.requireWritable();
    const parents = isRecursive ? [...path.matchAll(/.(?=\/[^/])/gs)] : [];
    let first: string | undefined;
    for (const each of [...parents.map(({ index }) => path.slice(0, index + 1)), path]) {
      const place = this.tree.locate(each);
      if (place.entry === undefined) {
        this.changeNames(path, [place, this.tree.register(new Directory(), mode)]);
        first ??= each;
      } else if (each === path && !(isRecursive && isDirectory(this.tree.find(path).entry)))
        fail('EEXIST');
    }
    return first;
  }

  unlink(path: string): void {
    this.requireWritable();
    const place = this.tree.find(path);
    if (isDirectory(place.entry)) fail('EISDIR');
    this.changeNames(path, [place]);
  }

  rmdir(path: string): void {
    this.requireWritable();
    if (this.tree.finalDots(path) === '.') fail('EINVAL');
    if (this.scandir(path).length > 0) fail('ENOTEMPTY');
    this.changeNames(path, [this.tree.find(path)]);
  }

  scandir(path: string): [string, boolean][] {
    const { entry } = this.tree.find(path);
    if (!isDirectory(entry)) fail('ENOTDIR');
    const names = this.tree.list(entry);
    return [...names.keys()].sort().map((name) => [name, isDirectory(names.get(name))]);
  }

  stat(file: string | number): FileStatus {
    const { entry, absolute: path } = this.entryOf(file);
    const size = isDirectory(entry) ? DIRECTORY_BYTES : entry.visibleSize;
    const nlink = this.unlinked.has(entry) ? 0 : 1;
    return { ...attributesOf(entry), isDirectory: isDirectory(entry), nlink, size, path };
  }

  setattr(file: string | number, attributes: Partial<FileAttributes>): void {
    const { entry } = this.entryOf(file);
    this.requireWritable();
    this.tree.touch(entry, attributes);
  }

  private opened(fd: number): OpenFile {
    return this.descriptors[fd - FIRST_DESCRIPTOR] ?? fail('EBADF');
  }

  private entryOf(file: string | number): { readonly entry: Entry; readonly absolute: string } {
    return typeof file === 'string' ? this.tree.find(file) : { ...this.opened(file), absolute: '' };
  }

  private changeNames(path: string, ...changes: (readonly [Place, Entry?])[]): void {
    this.requireDisk('write', path);
    this.tree.changeNames(...changes);
    for (const [place, entry] of changes) {
      if (place.entry) this.unlinked.add(place.entry);
      if (entry) this.unlinked.delete(entry);
    }
  }

  private resize(file: SimulatedFile, size: number, path: string): void {
    this.requireSize(size, path);
    this.requireDisk('write', path);
    if (size > file.visibleSize) file.write(size, new Uint8Array(0));
    else file.truncate(size);
    this.tree.touch(file);
  }

  private requireSize(size: number, path: string): void {
    if (size > FILE_BYTES_MAX)
      this.calls.caller.unsupported(`${path} would exceed 256 MiB, the limit of a simulated file`);
  }

  private requireWritable(): void {
    if (this.disk.isReadOnly === true) fail('EROFS');
  }

  /** Fails if a disk fault makes an operation fail. */
  private requireDisk(
    operation: DiskError,
    path: string,
    result: StorageResult | undefined = this.faults?.attempt(operation),
    stored = 0,
  ): void {
    if (result?.ok !== false) return;
    this.onInjectedError(operation, path);
    fail(result.reason === 'full' ? 'ENOSPC' : 'EIO', stored);
  }

  /** An `interrupt` step has its own way to restart the process. */
  private onInjectedError(operation: DiskError, path: string): void {
    if (this.disk.faults?.isFaulty === true && this.fault === undefined)
      this.calls.onInjectedError(this.disk.exit?.bind(undefined, operation, path));
  }

  private get faults(): DiskFaults | undefined {
    const kind = this.fault?.kind;
    if (kind === undefined) return this.disk.faults;
    const result = kind === 'disk-error' ? FAILED : FULL;
    return {
      isFaulty: true,
      attempt: () => result,
      attemptWrite(bytes, store) {
        store(bytes.subarray(0, kind === 'full-disk' ? 0 : bytes.length >> 1));
        return result;
      },
    };
  }

  /** Names the writes for which a simulated power failure is kinder than a real one. */
  private noteUnsyncedOrder(file: SimulatedFile, at: number): void {
    if (file.unsyncedBytes > 0 && at < file.visibleSize)
      this.noteDifference(
        'overwrites a file with unsynced writes, which can reach the disk in any order',
      );
  }

  private noteDifference(difference: string): void {
    this.lan.noteDifference(this.calls.caller.site(), difference);
  }
}
