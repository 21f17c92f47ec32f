/**
 * Implements `Disk` with the files of a directory. File operations run one at a time and complete
 * in submission order.
 */

import {
  close,
  constants,
  fdatasync,
  fsync,
  ftruncate,
  open,
  rename,
  unlink,
  writeFile,
  writeSync,
} from 'node:fs';
import { open as openHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { callbackify, promisify } from 'node:util';
import type { Disk, DiskOperation, DiskResult, DiskToken, FileOperation } from '../../host/host';
import { isTableOperation } from '../../host/table';
import type { DirectoryGuard } from './directory-guard';
import { PRIVATE_FILE } from '../../os/file-modes';
import type { RocksTable } from './rocks-table';

/** Open flags for appending to a file without creating it. */
const APPEND_EXISTING = constants.O_WRONLY | constants.O_APPEND;

/** Error codes for a full disk, an exceeded quota and the file size limit. */
const DISK_FULL_CODES: readonly (string | undefined)[] = ['ENOSPC', 'EDQUOT', 'EFBIG'];

/** Whether an error wraps a system error that is due to a lack of space. */
export function isCausedByFullDisk({ cause }: Error): boolean {
  return DISK_FULL_CODES.includes((cause as NodeJS.ErrnoException | undefined)?.code);
}

/**
 * Number of bytes to write synchronously before yielding to the event loop. Writing this much takes
 * about a millisecond at most.
 */
const YIELD_AFTER_BYTES = 65_536;

interface Content {
  readonly bytes: Uint8Array;
  readonly size?: number;
}

type Done = (error?: NodeJS.ErrnoException | null, content?: Content) => void;

/** Operations that use a path instead of a cached file descriptor. */
type PathOperation = Exclude<
  FileOperation,
  { kind: 'append' | 'fsync' | 'truncate' | 'fsyncNames' }
>;

interface QueuedOperation {
  readonly token: DiskToken;
  readonly operation: FileOperation;
}

export type AllocateRead = (path: string, bytes: number) => Buffer;

export class FileDisk implements Disk {
  private readonly queue: QueuedOperation[] = [];
  private isBusy = false;
  private lastToken = 0;
  /**
   * Descriptors of the files being appended to. They stay open, because writes to the WAL and to a
   * snapshot are interleaved. A descriptor follows its file's renames, so that an append cannot
   * recreate a file that someone has deleted.
   */
  private readonly descriptors = new Map<string, number>();
  /** Bytes written since the last yield to the event loop. */
  private bytesSinceYield = 0;
  /** Callbacks to run when the operation queue next becomes empty. */
  private readonly onIdle: (() => void)[] = [];

  /**
   * @param onResult receives the result of each operation, always after `submit` has returned
   * @param allocate provides the buffer for reading a range of a file
   * @param table performs table operations; needed only with `lsm` storage
   * @param guard is told of every change; needed only for a running node
   */
  constructor(
    private readonly directory: string,
    private readonly onResult: (token: DiskToken, result: DiskResult) => void,
    private readonly allocate: AllocateRead = (_, bytes) => Buffer.allocUnsafe(bytes),
    readonly table?: RocksTable,
    private readonly guard?: DirectoryGuard,
  ) {}

  submit(operation: DiskOperation): DiskToken {
    const token = ++this.lastToken;
    if (isTableOperation(operation)) {
      void this.table!.perform(operation).then((result) => {
        this.onResult(token, result);
      });
      return token;
    }
    // The cast is safe, because operations on records exist only for simulations.
    this.queue.push({ token, operation: operation as FileOperation });
    if (!this.isBusy) {
      this.isBusy = true;
      process.nextTick(() => {
        this.next();
      });
    }
    return token;
  }

  /** Resolves once all submitted operations have ended and every descriptor is closed. */
  async close(): Promise<void> {
    if (this.isBusy) await new Promise<void>((resolve) => this.onIdle.push(resolve));
    await this.table?.close();
    const descriptors = [...this.descriptors.values()];
    this.descriptors.clear();
    // Errors are ignored: durability depends on fsync, never on close.
    await Promise.allSettled(descriptors.map((fd) => promisify(close)(fd)));
  }

  private next(): void {
    const submitted = this.queue.shift();
    this.isBusy = submitted !== undefined;
    if (submitted === undefined) {
      while (this.onIdle.length > 0) this.onIdle.pop()!();
      return;
    }
    const { token, operation } = submitted;
    this.perform(operation, (error, content) => {
      this.onResult(token, toDiskResult(error, content));
      this.next();
    });
  }

  private perform(operation: FileOperation, done: Done): void {
    switch (operation.kind) {
      case 'append':
        this.withFile(operation.file, 'a', done, (fd) => {
          const error = catchError(() => {
            this.writeAll(operation.file, fd, operation.bytes);
          });
          this.continueAfterWrite(operation.bytes.length, () => {
            done(error);
          });
        });
        return;
      case 'fsync':
        this.withFile(operation.file, APPEND_EXISTING, done, (fd) => {
          fdatasync(fd, done);
        });
        return;
      case 'truncate':
        this.withFile(operation.file, APPEND_EXISTING, done, (fd) => {
          this.change([operation.file], done, (end) => {
            ftruncate(fd, operation.size, end);
          });
        });
        return;
      case 'fsyncNames':
        open(this.directory, 'r', (error, fd) => {
          if (error !== null) done(error);
          else
            fsync(fd, (failure) => {
              close(fd, () => {
                done(failure);
              });
            });
        });
        return;
      case 'readFile':
        this.performByPath(operation, done);
        return;
      default:
        this.change([operation.file, ...('to' in operation ? [operation.to] : [])], done, (end) => {
          this.closeDescriptor(removedName(operation), (failure) => {
            if (failure) end(failure);
            else this.performByPath(operation, end);
          });
        });
    }
  }

  /** Runs an action that may create, remove or resize the files. */
  private change(
    files: readonly string[],
    done: Done,
    action: (end: (error?: Error | null) => void) => void,
  ): void {
    if (this.guard === undefined) action(done);
    else callbackify(() => this.guard!.change(files, () => promisify(action)()))(done);
  }

  /**
   * Writes synchronously: copying to the page cache is faster than a round trip through the thread
   * pool. Only `fsync` waits for the disk.
   */
  private writeAll(file: string, fd: number, bytes: Uint8Array): void {
    for (let offset = 0; offset < bytes.length;) {
      const written = writeSync(fd, bytes, offset);
      this.guard?.noteAppend(file, written);
      offset += written;
    }
  }

  /**
   * Schedules `then` after a write. It normally runs at once, but after every `YIELD_AFTER_BYTES`
   * it waits for the event loop, so that writing a snapshot does not block network I/O.
   */
  private continueAfterWrite(bytesSinceYield: number, then: () => void): void {
    this.bytesSinceYield += bytesSinceYield;
    if (this.bytesSinceYield < YIELD_AFTER_BYTES) {
      process.nextTick(then);
      return;
    }
    this.bytesSinceYield = 0;
    setImmediate(then);
  }

  private performByPath(operation: PathOperation, done: Done): void {
    const path = join(this.directory, operation.file);
    switch (operation.kind) {
      case 'writeFile':
        writeFile(path, operation.bytes, { mode: PRIVATE_FILE }, done);
        return;
      case 'writeAgain':
        callbackify(overwrite)(path, operation.bytes, operation.offset ?? 0, done);
        return;
      case 'readFile':
        callbackify(read)(path, operation.range, this.allocate, ignoringMissing(done));
        return;
      case 'unlink':
        unlink(path, ignoringMissing(done));
        return;
      case 'rename':
        rename(path, join(this.directory, operation.to), (error) => {
          const known = this.descriptors.get(operation.file);
          if (known !== undefined && error === null) {
            this.descriptors.delete(operation.file);
            this.descriptors.set(operation.to, known);
          }
          // A file that was open can be missing only because someone else has deleted it.
          (known === undefined ? ignoringMissing(done) : done)(error);
        });
        return;
    }
  }

  /**
   * Calls `use` with the file's cached descriptor, opening the file if necessary.
   * @param flags `a` creates a missing file; with other flags, a missing file makes the operation a
   * no-op
   */
  private withFile(file: string, flags: 'a' | number, done: Done, use: (fd: number) => void): void {
    const known = this.descriptors.get(file);
    if (known !== undefined) {
      use(known);
      return;
    }
    const opened: Done = (error) => {
      if (error) (flags === 'a' ? done : ignoringMissing(done))(error);
      else use(this.descriptors.get(file)!);
    };
    this.change([file], opened, (end) => {
      open(join(this.directory, file), flags, PRIVATE_FILE, (error, fd) => {
        if (error === null) this.descriptors.set(file, fd);
        end(error);
      });
    });
  }

  private closeDescriptor(file: string, done: Done): void {
    const known = this.descriptors.get(file);
    this.descriptors.delete(file);
    if (known === undefined) done();
    else close(known, done);
  }
}

async function read(
  path: string,
  range: { offset: number; length: number } | undefined,
  allocate: AllocateRead,
): Promise<Content> {
  const file = await openHandle(path, 'r');
  try {
    if (range === undefined) return { bytes: await file.readFile() };
    const { size } = await file.stat();
    const bytes = allocate(path, range.length);
    let filled = 0;
    while (filled < bytes.length) {
      const { bytesRead } = await file.read(
        bytes,
        filled,
        bytes.length - filled,
        range.offset + filled,
      );
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return { bytes: bytes.subarray(0, filled), size };
  } finally {
    await file.close();
  }
}

async function overwrite(path: string, bytes: Uint8Array, offset: number): Promise<void> {
  const file = await openHandle(path, 'r+');
  try {
    for (let done = 0; done < bytes.length;) {
      done += (await file.write(bytes, done, bytes.length - done, offset + done)).bytesWritten;
    }
  } finally {
    await file.close();
  }
}

/** Returns the file that the operation removes or replaces, or an empty string if there is none. */
function removedName(operation: PathOperation): string {
  if (operation.kind === 'rename') return operation.to;
  return operation.kind === 'unlink' ? operation.file : '';
}

function catchError(action: () => void): NodeJS.ErrnoException | undefined {
  try {
    action();
    return undefined;
  } catch (error) {
    return error as NodeJS.ErrnoException;
  }
}

/** Wraps a callback so that a "file not found" error is reported as success. */
function ignoringMissing(done: Done): Done {
  return (error, content) => {
    done(error?.code === 'ENOENT' ? undefined : error, content);
  };
}

function toDiskResult(
  error: NodeJS.ErrnoException | null | undefined,
  content?: Content,
): DiskResult {
  if (!error) return { ok: true, entries: [], ...content };
  const { code } = error;
  return { ok: false, reason: DISK_FULL_CODES.includes(code) ? 'full' : 'failed', code };
}
