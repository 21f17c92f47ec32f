/**
 * Decides whether a connection that was kept half open excuses a client's failure. Even a correct
 * server fails or delays a request on it, but it must notice the connection, and then recover.
 */

import type { Address } from '../../../host/base/address';
import { type AppHalfOpen, HALF_OPEN_TICKS } from '../../../scenario/model/app-events';

/** The time that a server gets to reconnect, once it has noticed. */
const RECOVERY_TICKS = 5000;

export interface ClientFailure {
  readonly node: Address;
  readonly time: number;
}

export class HalfOpenExcuse {
  private readonly latest: Partial<
    Record<AppHalfOpen['phase'], { tick: number; server: string; peer: string }>
  > = {};
  private firstTick = Infinity;
  private unnoticed = 0;
  private readonly lastRequests = new Map<Address, number>();

  on({ phase, peer }: AppHalfOpen, server: string, tick: number): void {
    this.latest[phase] = { tick, server, peer };
    this.firstTick = Math.min(this.firstTick, tick);
    this.unnoticed += phase === 'kept' ? 1 : -1;
  }

  /** Whether a failure at this moment could be excused later. */
  get isPossible(): boolean {
    return this.latest.kept !== undefined;
  }

  onExited(client: Address, lastRequest: number): void {
    if (lastRequest >= this.firstTick) this.lastRequests.set(client, lastRequest);
  }

  /** Returns the excuse for a failure, if there is one when the run ends at `now`. */
  of({ node, time }: ClientFailure, now: number): string | undefined {
    const { kept, noticed } = this.latest;
    // A request can take any time to fail, so it counts from when it was sent.
    const since = Math.min(time, this.lastRequests.get(node) ?? time);
    if (noticed !== undefined && since <= noticed.tick + RECOVERY_TICKS)
      return `${noticed.server} noticed its half-open connection to ${noticed.peer} after withFaults`;
    if (kept === undefined || this.unnoticed === 0 || now >= kept.tick + HALF_OPEN_TICKS)
      return undefined;
    return `the run ended while ${kept.server} could still notice its half-open connection to ${kept.peer}; raise the duration`;
  }
}
