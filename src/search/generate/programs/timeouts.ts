/** Learns from a run how the programs depend on time. */

import type { TimeObserver } from '../../../application/apps/app-process';
import type { Address } from '../../../host/base/address';
import type { SystemCall } from '../../../runtime/machine/system-calls';

export interface Timeout {
  readonly ms: number;
  /** The time for which faults had been allowed, when the request was made. */
  readonly at: number;
  readonly request: SystemCall;
  readonly recurs: boolean;
}

/** A timer counts as a timeout if it starts in the tick of a request, while faults are allowed. */
export class Timeouts implements TimeObserver {
  /** The machines that have read the wall clock. */
  readonly clockReaders = new Set<Address>();
  /** The shortest time limit of `eventually` while faults were allowed, and the longest otherwise. */
  readonly patience = { during: Infinity, after: 0 };
  private readonly timers: { readonly moment: string; readonly ms: number; readonly at: number }[] =
    [];
  /** Whether the next timer is the limit of `eventually`, which a fault must not outlast. */
  private isLimitNext = false;
  private readonly requests = new Map<string, SystemCall>();

  /** @param now returns the time for which faults have been allowed */
  constructor(
    private readonly now: () => number,
    private readonly isOpen: () => boolean,
  ) {}

  onCall(call: SystemCall): void {
    if (call.isRequest === true) this.requests.set(`${call.host} ${this.now()}`, call);
  }

  onTimer(host: Address, ms: number): void {
    const at = this.now();
    const { isLimitNext } = this;
    this.isLimitNext = false;
    if (!isLimitNext && ms > 1 && this.isOpen())
      this.timers.push({ moment: `${host} ${at}`, ms, at });
  }

  onWallClock(host: Address): void {
    this.clockReaders.add(host);
  }

  onEventually(limitMs: number): void {
    this.isLimitNext = true;
    const { patience } = this;
    if (this.isOpen()) patience.during = Math.min(patience.during, limitMs);
    else patience.after = Math.max(patience.after, limitMs);
  }

  /** Returns the first timeout of each length, shortest first. */
  list(): Timeout[] {
    const found = new Map<number, Timeout>();
    for (const { moment, ms, at } of this.timers) {
      const request = this.requests.get(moment);
      const known = found.get(ms);
      if (request !== undefined)
        found.set(ms, known ? { ...known, recurs: true } : { ms, at, request, recurs: false });
    }
    return [...found.values()].sort((a, b) => a.ms - b.ms);
  }
}
