/** Learns from a run how the programs depend on time. */

import type { TimeObserver } from '../../../application/apps/app-process';
import type { Address } from '../../../host/base/address';
import type { SystemCall } from '../../../runtime/machine/system-calls';

/** A timer counts as a timeout if it starts in the tick of a request, while faults are allowed. */
export class Timeouts implements TimeObserver {
  /** The machines that have read the wall clock. */
  readonly clockReaders = new Set<Address>();
  /** The shortest time limit of `eventually` while faults were allowed, and the longest otherwise. */
  readonly patience = { during: Infinity, after: 0 };
  private readonly timers: { readonly moment: string; readonly ms: number }[] = [];
  private readonly requests = new Set<string>();

  constructor(
    private readonly now: () => number,
    private readonly isOpen: () => boolean,
  ) {}

  onCall({ host, isRequest }: SystemCall): void {
    if (isRequest === true) this.requests.add(`${host} ${this.now()}`);
  }

  onTimer(host: Address, ms: number): void {
    if (ms > 1 && this.isOpen()) this.timers.push({ moment: `${host} ${this.now()}`, ms });
  }

  onWallClock(host: Address): void {
    this.clockReaders.add(host);
  }

  onEventually(limitMs: number): void {
    const { patience } = this;
    if (this.isOpen()) patience.during = Math.min(patience.during, limitMs);
    else patience.after = Math.max(patience.after, limitMs);
  }

  /** Returns the lengths that occur at least `times` times, shortest first. */
  list(times: number): number[] {
    const counts = new Map<number, number>();
    for (const { moment, ms } of this.timers)
      if (this.requests.has(moment)) counts.set(ms, (counts.get(ms) ?? 0) + 1);
    return [...counts].flatMap(([ms, count]) => (count >= times ? ms : [])).sort((a, b) => a - b);
  }
}
