/** Runs a storage task directly on a data directory, without starting a node. */

import { join } from 'node:path';
import type { DiskResult } from '../../host/host';
import { type DiskTask, RESUME } from '../../hash-table/storage/disk-task';
import { InputError } from '../../common/input-error';
import { type AllocateRead, FileDisk } from '../../server/host/file-disk';
import { Progress } from '../terminal/terminal';

const MIB = 1024 * 1024;

/**
 * Runs a storage task on a data directory, showing progress while it reads a large file.
 * @throws InputError if a disk operation fails. If the disk is full, the task is allowed to clean
 * up first.
 */
export async function runDiskTask<T>(
  directory: string,
  task: DiskTask<T>,
  allocate?: AllocateRead,
): Promise<T> {
  let onResult: (result: DiskResult) => void;
  const disk = new FileDisk(
    directory,
    (_, result) => {
      onResult(result);
    },
    allocate,
  );
  const progress = new ReadProgress();
  let error: InputError | undefined;
  try {
    let result = RESUME;
    let step = task.next(result);
    for (; step.done !== true; step = task.next(result)) {
      const operation = step.value;
      if (typeof operation === 'string') continue;
      result = await new Promise<DiskResult>((resolve) => {
        onResult = resolve;
        disk.submit(operation);
      });
      if (!result.ok) {
        const path = 'file' in operation ? join(directory, operation.file) : directory;
        const fix = result.reason === 'full' ? 'free some space' : 'fix the cause';
        error ??= new InputError(
          path,
          `${operation.kind} failed with ${String(result.code)}; ${fix} and try again`,
        );
        if (result.reason === 'failed') throw error;
      } else if (operation.kind === 'readFile') {
        await progress.update(operation.file, operation.range?.offset, result.size);
      }
    }
    if (error !== undefined) throw error;
    return step.value;
  } finally {
    progress.stop();
    await disk.close();
  }
}

/**
 * Reuses one buffer for each file, which is safe only if the task opens each file once. Otherwise
 * used chunks take about 60 MB until the garbage collector frees them.
 */
export function oneBufferPerFile(): AllocateRead {
  const buffers = new Map<string, Buffer>();
  return (path, bytes) => {
    if (buffers.get(path)?.length !== bytes) buffers.set(path, Buffer.allocUnsafe(bytes));
    return buffers.get(path)!;
  };
}

class ReadProgress {
  private current: { readonly file: string; readonly bar: Progress } | undefined;

  update(file: string, offset = 0, size = 0): Promise<void> {
    if (this.current?.file !== file || offset === 0) {
      this.stop();
      this.current = { file, bar: new Progress(Math.ceil(size / MIB), 'MiB read', true) };
    }
    return this.current.bar.update(Math.floor(offset / MIB));
  }

  stop(): void {
    this.current?.bar.stop();
  }
}
