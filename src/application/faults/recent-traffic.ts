/**
 * Measures how many messages each program has sent recently, for the target `busiest`. Each TCP
 * segment and UDP datagram counts as a message.
 */

import type { Address } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';

/**
 * A message loses half of its weight in about 500 ticks. A fixed window would be either empty
 * between slow heartbeats, or too long to notice a new leader.
 */
const DECAY = { ticks: 100, factor: 7 / 8, periodsMax: 100 };

export class RecentTraffic implements EventSink {
  readonly kinds = ['clientStarted', 'sent', 'lost', 'dropped'] as const;
  /** The weight of the messages of each machine's current boot, as of `period`. */
  private readonly weights = new Map<Address, number>();
  private period = 0;

  on(event: ViewFor<RecentTraffic>): void {
    // Only a leader keeps calling a server that is down, so those messages still count.
    if (event.kind === 'dropped' && event.reason === 'nobody there') return;
    const { kind, node, time } = event;
    const { weights } = this;
    const period = Math.floor(time / DECAY.ticks);
    for (let left = Math.min(period - this.period, DECAY.periodsMax); left > 0; left--)
      for (const [machine, weight] of weights) weights.set(machine, weight * DECAY.factor);
    this.period = period;
    if (kind === 'clientStarted') weights.set(node, 0);
    // An isolated leader keeps sending, and must not hide its successor.
    else if (weights.has(node)) weights.set(node, weights.get(node)! + (kind === 'sent' ? 1 : -1));
  }

  /** Sorts machines that have started, busiest first. Equally busy ones keep their order. */
  rank(machines: readonly Address[]): Address[] {
    return machines.toSorted((a, b) => this.weights.get(b)! - this.weights.get(a)!);
  }
}
