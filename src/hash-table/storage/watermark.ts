/**
 * The watermark is a sequence number that the WAL is known to have reached. Without it, a WAL that
 * was deleted or truncated would look like one that a crash interrupted, and the node would serve
 * outdated data. Any earlier value is also correct, so the file is never synced, and is ignored if
 * it is missing or corrupt.
 */

import type { Host } from '../../host/host';
import { Timer } from '../../host/timer';
import { ChunkedFile } from './chunked-file';
import type { DiskTask } from './disk-task';
import type { DiskTaskRunner } from './disk-task-runner';
import { WATERMARK } from './file-names';
import { encodeTrailer, openSnapshot } from './snapshot-format';

const UPDATE_TICKS = 1_000;

/** Returns 0 if there is no valid watermark. */
export function* readWatermark(name = WATERMARK): DiskTask<number> {
  return (yield* openSnapshot(yield* ChunkedFile.open(name), true)).trailer?.number ?? 0;
}

export class WatermarkWriter {
  private durable = 0;
  private isScheduled = false;

  /** @param isWalSynced if not, only `content` is kept, because a power loss could shorten the WAL */
  constructor(
    private readonly host: Host,
    private readonly disk: DiskTaskRunner,
    private readonly isWalSynced: boolean,
  ) {}

  /**
   * Notes that the WAL has reached a sequence number.
   * @param isNewFile whether the watermark does not cover the current WAL file yet
   */
  advance(number: number, isNewFile: boolean): void {
    this.durable = number;
    if (!this.isWalSynced) return;
    if (isNewFile) this.write();
    else if (!this.isScheduled) {
      this.isScheduled = true;
      this.host.setTimer(UPDATE_TICKS, this.updateDue);
    }
  }

  /** The up-to-date content of the file; undefined while nothing is known to be durable. */
  content(): Uint8Array | undefined {
    return this.durable === 0 ? undefined : this.encode();
  }

  private encode(): Uint8Array {
    return encodeTrailer({ number: this.durable, count: 0 }, true);
  }

  private readonly updateDue = new Timer('watermark', () => {
    this.isScheduled = false;
    this.write();
  });

  private write(): void {
    this.disk.run([{ kind: 'writeFile', file: WATERMARK, bytes: this.encode() }], (ok) => {
      // A failed write may have destroyed the previous watermark.
      if (!ok) this.advance(this.durable, false);
    });
  }
}
