/** Estimates how long a round of consensus takes, so that timeouts follow slow disks and links. */

import type { Host } from '../host/host';

export class RoundTime {
  /** The longest samples of the current period and of the one before. Each lasts one timeout. */
  private current = 0;
  private previous = 0;
  private period = 0;

  constructor(
    private readonly host: Pick<Host, 'monotonicNow'>,
    private readonly timeoutTicks: number,
  ) {}

  /** The longest recent round; 0 if there was none. */
  get ticks(): number {
    this.advance();
    return Math.max(this.current, this.previous);
  }

  /** The same, but short enough that a command can wait that long and still meet its deadline. */
  get boundedTicks(): number {
    return Math.min(this.ticks, Math.floor(this.timeoutTicks / 4));
  }

  observe(ticks: number): void {
    this.advance();
    this.current = Math.max(this.current, ticks);
  }

  private advance(): void {
    const period = Math.floor(this.host.monotonicNow() / this.timeoutTicks);
    if (period === this.period) return;
    this.previous = period === this.period + 1 ? this.current : 0;
    this.current = 0;
    this.period = period;
  }
}
