/** Finds the periods in which nodes were short of CPU time, from how long their messages waited. */

import type { Address } from '../../host/base/address';
import type { EventName, EventSink, EventView } from '../../host/base/events';
import { LAG_TICKS_MIN } from '../../node/cluster/saturation-monitor';
import type { Scenario } from '../../scenario/model/scenario';
import type { Impairment } from './impairments';

/** A round trip waits for the CPU of the replica, and then for that of the coordinator. */
const QUEUES_PER_ROUND_TRIP = 2;

interface Backlog extends Impairment {
  readonly slowdown: { readonly of: 'cpu'; ticks: number };
}

export class CpuQueues implements EventSink {
  readonly kinds: readonly EventName[];
  /** Each lasts until a message finds a short queue, and has the longest wait of its messages. */
  readonly backlogs: Backlog[] = [];
  private readonly current = new Map<Address, Backlog>();
  private readonly shortTicks: number;

  /** @param harmlessTicks a delay that a round trip can always afford */
  constructor({ cpu }: Scenario['cluster'], harmlessTicks: number) {
    this.kinds = cpu === undefined ? [] : ['delivered', 'dropped'];
    this.shortTicks = Math.min(LAG_TICKS_MIN, harmlessTicks / QUEUES_PER_ROUND_TRIP);
  }

  on(event: EventView): void {
    const { kind, node, time, data } = event;
    if (kind === 'dropped' && event.reason === 'queue full') this.extend(event.to, time, Infinity);
    else if (kind === 'crashed' || kind === 'stopped') this.end(node, time);
    else if (kind === 'delivered' && data !== undefined) {
      const ticks = data.waitTicks + data.serviceTicks;
      // A node judges its own lag by the length of its queue.
      const lagTicks = Math.max(ticks, (data.queued + 1) * data.serviceTicks);
      if (lagTicks < this.shortTicks) this.end(node, time);
      else this.extend(node, Math.floor(time - ticks), ticks);
    }
  }

  private extend(node: Address, from: number, ticks: number): void {
    let backlog = this.current.get(node);
    if (backlog === undefined) {
      const slowdown = { of: 'cpu', ticks: 0 } as const;
      backlog = { hosts: [node], from, until: Infinity, slowdown, cause: 'short of CPU time' };
      this.current.set(node, backlog);
      this.backlogs.push(backlog);
    }
    backlog.slowdown.ticks = Math.max(backlog.slowdown.ticks, QUEUES_PER_ROUND_TRIP * ticks);
  }

  private end(node: Address, time: number): void {
    const backlog = this.current.get(node);
    if (backlog !== undefined) backlog.until = time;
    this.current.delete(node);
  }
}
