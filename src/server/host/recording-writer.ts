/**
 * Writes the recording of one boot to a file. The node never waits for this file: any problem with
 * it only stops the recording.
 */

import { writeSync } from 'node:fs';
import { type FileHandle, open, statfs } from 'node:fs/promises';
import type { NodeBoundary } from '../../node/cluster/boundary';
import type { ClusterHost, ClusterNodeOptions } from '../../node/cluster/cluster-host';
import { valueBlock } from '../../recording/format/blocks';
import { Recorder } from '../../recording/recorder';
import { PRIVATE_FILE } from '../../os/file-modes';
import { RecordingDirectory } from './recording-directory';

const MIB = 1024 * 1024;
/** A killed node loses the steps of about this long. */
const FLUSH_INTERVAL_MS = 100;
const QUEUED_BYTES_MAX = 64 * MIB;
/** The part of the size limit that is kept for the end marker. */
const END_BYTES = 256;
/** The free space that recording leaves, because the data directory may be on the same disk. */
const FREE_BYTES_MIN = 256 * MIB;
const FREE_SPACE_CHECK_BYTES = 4 * MIB;
/** How long a stopping node waits for the rest of its recording to be written. */
const CLOSE_TIMEOUT_MS = 2000;

export interface RecordingOptions {
  readonly directory: string;
  /** The size limit for all recordings of the node in the directory; at least 1 MiB. */
  readonly maxBytes: number;
  readonly onStart: (file: string) => void;
  /** Called at most once per boot, if recording stops while the node keeps running. */
  readonly onStop: (problem: string) => void;
}

export class RecordingWriter {
  /** The node, whose inputs and host calls are recorded. */
  readonly node: NodeBoundary;
  private recorder: Recorder | undefined;
  private isEnded = false;
  private hasProblem = false;
  /** The blocks that are not written yet, including those of the write in progress. */
  private readonly queue: Uint8Array[] = [];
  private acceptedBytes = 0;
  private writtenBytes = 0;
  private file: FileHandle | undefined;
  private wake: (() => void) | undefined;
  private finished: Promise<void> | undefined;
  private flushTimer: NodeJS.Timeout | undefined;
  private readonly directory: RecordingDirectory;

  /** @param ringsim the version of ringsim */
  constructor(
    host: ClusterHost,
    nodeOptions: ClusterNodeOptions,
    private readonly options: RecordingOptions,
    ringsim: string,
  ) {
    const nowMicros = () => Math.floor(performance.now() * 1000);
    this.node = this.recorder = new Recorder(host, nodeOptions, {
      ringsim,
      clockOriginMicros: clockOriginMicros(),
      nowMicros,
      write: (bytes) => {
        this.append(bytes);
      },
      onError: ({ message }) => {
        this.end(`internal error (${message})`);
      },
    });
    this.directory = new RecordingDirectory(options.directory, nodeOptions.id);
  }

  /** Creates the file in the background. Until then, the recording is kept in memory. */
  open(): void {
    this.flushTimer = setInterval(() => this.recorder?.flush(), FLUSH_INTERVAL_MS).unref();
    process.once('exit', this.onExit);
    this.finished = this.writeFile();
  }

  get isRecording(): boolean {
    return !this.isEnded;
  }

  async close(): Promise<void> {
    this.recorder?.flush();
    this.end(undefined);
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise((resolve) => (timer = setTimeout(resolve, CLOSE_TIMEOUT_MS)));
    await Promise.race([this.finished, timeout]);
    clearTimeout(timer);
    process.off('exit', this.onExit);
  }

  /** Saves the last steps if the process exits abruptly, for example after an error in the node. */
  private readonly onExit = (): void => {
    this.recorder?.flush();
    this.end(undefined);
    if (this.file === undefined) return;
    const rest = Buffer.concat(this.queue);
    try {
      // A write in progress has the same bytes and position, so the order does not matter.
      writeSync(this.file.fd, rest, 0, rest.length, this.writtenBytes);
    } catch {
      // Readers report the recording as truncated.
    }
  };

  private append(bytes: Uint8Array): void {
    if (this.isEnded) return;
    if (this.acceptedBytes + bytes.length + END_BYTES > this.options.maxBytes)
      this.end('it reached the size limit (--record-limit)');
    else if (this.acceptedBytes - this.writtenBytes > QUEUED_BYTES_MAX)
      this.end('the disk is too slow');
    else this.enqueue(bytes);
  }

  private enqueue(bytes: Uint8Array): void {
    this.queue.push(bytes);
    this.acceptedBytes += bytes.length;
    this.wake?.();
  }

  private end(problem: string | undefined): void {
    if (this.isEnded) return;
    this.isEnded = true;
    this.recorder?.stop();
    clearInterval(this.flushTimer);
    this.enqueue(valueBlock('end', { problem }));
    if (problem !== undefined) this.report(problem);
  }

  private report(problem: string): void {
    if (!this.hasProblem) this.options.onStop(problem);
    this.hasProblem = true;
  }

  private async writeFile(): Promise<void> {
    try {
      const path = await this.directory.nextPath();
      this.file = await open(path, 'wx', PRIVATE_FILE);
      this.options.onStart(path);
      await this.writeQueue(this.file);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const problem = code === 'ENOSPC' || code === 'EDQUOT' ? 'the disk is full' : message;
      this.end(undefined);
      this.report(problem);
    }
    const { file } = this;
    this.file = undefined;
    this.queue.length = 0;
    await file?.close().catch(() => undefined);
  }

  private async writeQueue(file: FileHandle): Promise<void> {
    const { queue, options, directory } = this;
    for (let nextCheck = 0; queue.length > 0 || !this.isEnded;) {
      if (queue.length === 0) await new Promise<void>((resolve) => (this.wake = resolve));
      const blocks = [...queue];
      const end = this.acceptedBytes;
      await directory.shrinkTo(options.maxBytes - end);
      if (end >= nextCheck) {
        nextCheck = end + FREE_SPACE_CHECK_BYTES;
        const { bavail, bsize } = await statfs(options.directory);
        if (bavail * bsize < FREE_BYTES_MIN)
          this.end(`the disk has less than ${FREE_BYTES_MIN / MIB} MiB free`);
      }
      const { bytesWritten } = await file.writev(blocks, this.writtenBytes);
      if (this.writtenBytes + bytesWritten < end) throw new Error('the disk is full');
      this.writtenBytes = end;
      queue.splice(0, blocks.length);
    }
  }
}

/** The machine's monotonic clock when `performance.now` was 0. */
function clockOriginMicros(): number {
  // Each sample is too high by the time between its two readings.
  const samples = Array.from({ length: 5 }, () => {
    const micros = performance.now() * 1000;
    return Number(process.hrtime.bigint() / 1000n) - micros;
  });
  return Math.round(Math.min(...samples));
}
