/** Reports how long messages spend in the two kinds of queue: a node's CPU and a sender's link. */

import { type Address, nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Transit } from '../../host/base/transit';
import { totalsOf } from '../network/obstacles';

export interface QueueWait {
  readonly node: Address;
  /** `n1` for the CPU, or `n1's link`. */
  readonly queue: string;
  /** ID of the message's `sent` event. */
  readonly message: number;
  /** When the message left or will leave the queue. */
  readonly until: number;
  /** Its time in the queue, including `workTicks`; Infinity if a full queue dropped it. */
  readonly ticks: number;
  readonly workTicks: number;
  /** The fault steps that made it wait. */
  readonly steps: readonly string[];
}

export class QueueWaits {
  readonly kinds = ['sent', 'delivered', 'lost', 'dropped'] as const;
  private readonly inFlight = new Map<number, Transit>();
  /** The network decides about a message only after its `sent` event. */
  private lastSent: EventView<'sent'> | undefined;

  constructor(private readonly onWait: (wait: QueueWait) => void) {}

  on(event: EventView): void {
    const { kind, id, time, cause: message } = event;
    if (this.lastSent !== undefined) this.onLeft(this.lastSent);
    this.lastSent = kind === 'sent' ? event.copy() : undefined;
    if (kind === 'sent' && event.transit !== undefined) this.inFlight.set(id, event.transit);
    if (kind !== 'delivered' && kind !== 'lost' && kind !== 'dropped') return;
    const transit = this.inFlight.get(message);
    this.inFlight.delete(message);
    const inCpu = (
      node: Address,
      ticks: number,
      workTicks: number,
      steps: readonly string[] = [],
    ) => {
      this.onWait({ node, queue: nodeName(node), message, until: time, ticks, workTicks, steps });
    };
    if (kind === 'dropped' && event.reason === 'queue full')
      inCpu(event.to, Infinity, 0, transit?.stepsBehind('queue full', time));
    else if (kind === 'delivered' && event.data !== undefined) {
      const waits = totalsOf(transit?.waitsUntil(time) ?? []).filter(
        ({ place }) => place === 'cpu',
      );
      const ticks = waits.reduce((sum, each) => sum + each.ticks, 0);
      inCpu(
        event.node,
        ticks,
        event.data.serviceTicks,
        waits.flatMap(({ steps }) => steps),
      );
    }
  }

  private onLeft({ id, node, time, transit }: EventView<'sent'>): void {
    if (transit?.transmission === undefined) return;
    const { until, ticks: workTicks } = transit.transmission;
    const waits = transit
      .waitsUntil(Math.floor(until))
      .filter(({ place }) => place === 'bandwidth');
    const queue = `${nodeName(node)}'s link`;
    const steps = waits.flatMap((wait) => wait.steps);
    this.onWait({ node, queue, message: id, until, ticks: until - time, workTicks, steps });
  }
}
