/**
 * Executes a node's disk operations. A full disk is reported to the caller. Any other error stops
 * the node, because the state of its files is then unknown. Continuing could lose acknowledged
 * writes: after a failed fsync, the next fsync may report success although the data was never
 * written.
 */

import { InFlightMap } from '../../host/base/in-flight-map';
import type { DiskOperation, DiskResult, DiskToken, FileOperation, Host } from '../../host/host';
import { Timer } from '../../host/timer';
import { type DiskTask, inOrder, RESUME } from './disk-task';
import { recordEvent } from '../../host/base/events';

interface InFlight {
  readonly operation: DiskOperation;
  readonly resume: (result: DiskResult) => void;
}

const BACKOFF_TICKS = 200;

export class DiskTaskRunner {
  private readonly inFlight = new InFlightMap<DiskToken, InFlight>();
  private readonly paused: InFlight['resume'][] = [];
  private readonly backingOff: InFlight['resume'][] = [];

  constructor(private readonly host: Host) {}

  get isIdle(): boolean {
    return this.inFlight.size + this.paused.length + this.backingOff.length === 0;
  }

  start<T>(task: DiskTask<T>, then: (value: T) => void): void {
    const resume = (result: DiskResult) => {
      const { done, value } = task.next(result);
      if (done === true) then(value);
      else if (value === 'pause') {
        this.paused.push(resume);
        this.host.setTimer(0, this.pauseEnded);
      } else if (value === 'backoff') {
        this.backingOff.push(resume);
        this.host.setTimer(BACKOFF_TICKS, this.backoffEnded);
      } else this.inFlight.set(this.host.disk.submit(value), { operation: value, resume });
    };
    resume(RESUME);
  }

  /**
   * Performs disk operations in order, then calls `then(true)`. If the disk is full, skips the
   * remaining operations and calls `then(false)`.
   */
  run(operations: readonly FileOperation[], then: (ok: boolean) => void): void {
    this.start(inOrder(operations), then);
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    const step = this.inFlight.get(token);
    if (step === undefined) return;
    this.inFlight.delete(token);
    if (!result.ok) this.onError(step.operation, result);
    step.resume(result);
  }

  private readonly pauseEnded = new Timer('readOn', () => {
    this.paused.shift()!(RESUME);
  });

  private readonly backoffEnded = new Timer('diskBackoff', () => {
    this.backingOff.shift()!(RESUME);
  });

  private onError(failed: DiskOperation, { reason, code }: DiskResult & { ok: false }): void {
    const operation = failed.kind;
    const file = 'file' in failed ? failed.file : '';
    if (reason === 'failed' || operation === 'readFile') {
      abortOnDiskError(this.host, operation, file, code);
    }
    if (code === undefined || reason !== 'full') return;
    recordEvent(this.host, { kind: 'diskFull', operation, file, code });
  }
}

/** Records a disk error and stops the node. */
export function abortOnDiskError(
  host: Host,
  operation: DiskOperation['kind'],
  file = '',
  code?: string,
): never {
  recordEvent(host, { kind: 'diskFailed', operation, file, code });
  return host.abort();
}
