/** Runs callbacks after a delay, on top of the host's timers. */

import type { Host, TimerKind } from './host';

export class DelayedActions {
  private readonly actions = new Map<number, () => void>();
  private count = 0;

  /** @param kind a timer kind that nothing else on the node uses */
  constructor(
    private readonly host: Pick<Host, 'setTimer'>,
    private readonly kind: TimerKind,
  ) {}

  after(ticks: number, action: () => void): void {
    this.actions.set(++this.count, action);
    this.host.setTimer(ticks, this.kind, this.count);
  }

  /** Handles a timer event. Returns false if the timer belongs to another component. */
  onTimer(kind: TimerKind, number: number): boolean {
    if (kind !== this.kind) return false;
    const action = this.actions.get(number)!;
    this.actions.delete(number);
    action();
    return true;
  }
}
