/**
 * Decides whether a connection that was kept half open excuses a client's failure. Even a correct
 * server fails or delays one request on it, and only one that never notices it has a bug.
 */

import { type AppHalfOpen, HALF_OPEN_TICKS } from '../../../scenario/model/app-events';

/** The code of a run that is undecided for this reason. */
export const HALF_OPEN = 'halfOpen';

export class HalfOpenExcuse {
  private latest:
    { readonly tick: number; readonly server: string; readonly peer: string } | undefined;
  private noticed: string | undefined;

  on({ phase, peer }: AppHalfOpen, server: string, tick: number): void {
    if (phase === 'kept') this.latest = { tick, server, peer };
    else this.noticed = `${server} noticed its half-open connection to ${peer} after withFaults`;
  }

  /** Whether a failure at this moment could be excused later. */
  get isPossible(): boolean {
    return this.latest !== undefined;
  }

  /** Returns the excuse, if there is one when the run ends. */
  at(now: number): string | undefined {
    const { latest, noticed } = this;
    if (noticed !== undefined || latest === undefined || now >= latest.tick + HALF_OPEN_TICKS)
      return noticed;
    return `the run ended while ${latest.server} could still notice its half-open connection to ${latest.peer}; raise the duration`;
  }
}
