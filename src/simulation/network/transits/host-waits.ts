/** Records when a host made messages and disk operations wait, and because of which steps. */

import type { Wait } from '../../../host/base/transit';
import type { DiskDelay } from '../../disk';
import { Timeline } from './timeline';

export class HostWaits {
  readonly pauses = new Timeline('pause');
  readonly cpu = new Timeline('cpu');
  /** The sending of messages on links with a limited bandwidth. */
  readonly link = new Timeline('bandwidth');
  /** The step that ended each boot. */
  readonly exits = new Map<number, string>();
  /** The step that last set each extra latency of the disk. */
  readonly diskSteps = new Map<DiskDelay, string>();
  private readonly files = new Timeline('disk');
  private readonly table = new Timeline('disk');

  /**
   * Records a disk operation. Operations complete in order, so one that waits for an earlier one
   * shares its cause.
   * @param delays the parts of `ticks` that faults have added
   */
  submit(now: number, ticks: number, delays: [DiskDelay, number][], isTable: boolean): void {
    const own = ticks - delays.reduce((sum, [, each]) => sum + each, 0);
    const parts = delays.map(([name, each]) => ({ each, step: this.diskSteps.get(name) }));
    let time = now;
    // Operations overlap, and only the end of each extends the timeline, so the longest part is last.
    for (const { each, step } of [{ each: own, step: undefined }, ...parts].sort(
      (a, b) => a.each - b.each,
    )) {
      const steps = step === undefined ? [] : [step];
      (isTable ? this.table : this.files).add(time, time + each, steps, ticks);
      time += each;
    }
  }

  /** A crash cancels the pending disk operations. */
  cancelDisk(now: number): void {
    this.files.cut(now);
    this.table.cut(now);
  }

  /** A write waits for the table only while the log is idle. */
  diskWaits(from: number, until: number): Wait[] {
    return this.files.between(from, until, this.table.between.bind(this.table));
  }

  /** Returns the waits of a message that has arrived. Only a schedule holds it at an idle host. */
  mailboxWaits(from: number, until: number): Wait[] {
    return this.pauses.between(from, until, (start, end) =>
      this.cpu.between(start, end, (a, b) => [{ place: 'schedule', from: a, until: b, steps: [] }]),
    );
  }
}
