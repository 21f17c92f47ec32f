/** Detects a disk that is full or slow, or has stopped completing operations without reporting an error. */

import type { Disk, DiskOperation, DiskResult, DiskToken, Host } from '../../host/host';
import { isTableOperation } from '../../host/table';
import { ROUND_TICKS, SILENCE_TICKS } from './greeting';
import { recordEvent } from '../../host/base/events';

/** A disk is stalled once an operation has waited this long. */
export const STALL_TICKS = 10_000;

export class DiskMonitor implements Disk {
  readonly table: Disk['table'];
  isStalled = false;
  /** Whether a write has failed for lack of space, and no append to the WAL has succeeded since. */
  isFull = false;
  /** The unfinished operations that writes depend on. Snapshots and compactions can wait. */
  private readonly writes = new Map<DiskToken, DiskOperation['kind']>();
  /**
   * The round in which each unfinished file operation was submitted, oldest first. Time is counted
   * in rounds, so that a pause of the whole process is not blamed on the disk.
   */
  private readonly pending = new Map<DiskToken, number>();
  private rounds = 0;
  /** The last round in which an operation had waited for longer than `slowTicks`. */
  private slowRound = -Infinity;

  constructor(
    private readonly host: Pick<Host, 'disk' | 'record'>,
    private readonly slowTicks: number,
  ) {
    this.table = host.disk.table;
  }

  /** Outlasts the slow operation, because the next one is not known to be slow at its start. */
  get isSlow(): boolean {
    return (this.rounds - this.slowRound) * ROUND_TICKS < SILENCE_TICKS;
  }

  /** How long the oldest unfinished file operation has waited. */
  get waitTicks(): number {
    return (this.rounds - (this.pending.values().next().value ?? this.rounds)) * ROUND_TICKS;
  }

  submit(operation: DiskOperation): DiskToken {
    const token = this.host.disk.submit(operation);
    // Flushing or compacting a table can take minutes on a healthy disk.
    if (!isTableOperation(operation)) this.pending.set(token, this.rounds);
    const isWrite =
      'file' in operation ? operation.file === 'log' : operation.kind !== 'tableCompact';
    if (isWrite) this.writes.set(token, operation.kind);
    return token;
  }

  onResult(token: DiskToken, result: DiskResult): void {
    if (result.ok && this.writes.get(token) === 'append') this.isFull = false;
    if (this.writes.delete(token) && !result.ok && result.reason === 'full') this.isFull = true;
    this.pending.delete(token);
  }

  onRound(): void {
    // Before the increment, `waitTicks` counts only whole rounds.
    if (this.waitTicks > this.slowTicks) this.slowRound = this.rounds;
    this.rounds++;
    if (this.isStalled === this.waitTicks >= STALL_TICKS) return;
    this.isStalled = !this.isStalled;
    recordEvent(this.host, { kind: this.isStalled ? 'diskStalled' : 'diskResumed' });
  }
}
