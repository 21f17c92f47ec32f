/** Runs the `upgrade` steps with `rolling` one at a time, in the order in which they became due. */

import type { Faults } from '../../scenario/generated/validators';
import { RECOVERY_TICKS } from '../../scenario/model/app-events';
import type { Kernel } from '../../simulation/kernel';
import type { FaultWindow } from './fault-window';

/** Longer than any pause of `eventually`, so that a client can use the mixed cluster. */
const PAUSE_MAX_TICKS = 2000;

export class RollingUpgrade {
  /** A step stays first until its servers are back. */
  private readonly queue: (() => void)[] = [];
  private readonly downtime = { total: 0, longest: 0 };

  /** @param isBack whether every upgraded server runs its new version, and listens */
  constructor(
    private readonly kernel: Kernel,
    private readonly window: FaultWindow,
    private readonly isBack: () => boolean,
  ) {}

  get hasWaitingSteps(): boolean {
    return this.queue.length > 1;
  }

  add(step: Faults['upgrade'], upgrade: () => void): void {
    const { kernel, queue, downtime, window } = this;
    const { maxDowntime = Infinity, withinTicks = Infinity } = step;
    const lastTick = kernel.now + withinTicks;
    const fits = () => !window.isOpen || downtime.total + downtime.longest <= maxDowntime;
    const run = () => {
      if (kernel.now <= lastTick) upgrade();
      this.awaitServers(kernel.now);
    };
    if (queue.push(this.when.bind(this, fits, run)) === 1) queue[0]!();
  }

  private awaitServers(start: number): void {
    const { kernel, queue, downtime } = this;
    const isOver = () => this.isBack() || kernel.now >= start + RECOVERY_TICKS;
    this.when(isOver, () => {
      const ticks = kernel.now - start;
      downtime.total += ticks;
      downtime.longest = Math.max(downtime.longest, ticks);
      kernel.at(kernel.now + Math.min(ticks, PAUSE_MAX_TICKS), 'faults', () => {
        queue.shift();
        queue[0]?.();
      });
    });
  }

  private when(holds: () => boolean, action: () => void): void {
    if (holds()) action();
    else this.kernel.at(this.kernel.now + 1, 'faults', this.when.bind(this, holds, action));
  }
}
