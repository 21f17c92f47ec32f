/** Finds the periods in which messages waited long in queues, and counts what the queues held. */

import { type Address, isClient } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import { CLIENT_RETRY } from '../../node/client/retry-loop';
import type { ExplainContext } from '../model/types';
import { MessagePurposes } from './message-purposes';
import { type QueueWait, QueueWaits } from './queue-waits';
import { LONG_SHARE, timeoutOf } from '../network/timeouts';
import { isPreload } from '../../hash-table/messages/request-numbers';

/** An overload has ended once all waits have been short for this many timeouts. */
const CALM_TIMEOUTS = 4;

/** It belongs to the whole cluster, because clients that fail over move it from node to node. */
export interface Overload {
  readonly from: number;
  until: number;
  operations: number;
  retries: number;
  readonly operationsByKey: Map<string, number>;
  readonly queues: Map<string, BusyQueue>;
}

/** One queue during an overload. The maps hold ticks of work. */
export class BusyQueue {
  until = 0;
  longestTicks = 0;
  dropped = 0;
  workTicks = 0;
  /** The fault steps that made its messages wait long. */
  readonly steps = new Set<string>();
  readonly work = {
    type: new Map<string, number>(),
    key: new Map<string, number>(),
    use: new Map<string, number>(),
  };

  constructor(
    readonly node: Address,
    readonly name: string,
    readonly overload: Overload,
  ) {}
}

export class Overloads implements EventSink {
  readonly kinds: EventSink['kinds'];
  readonly needsTransits = true;
  readonly all: Overload[] = [];
  readonly calmTicks: number;
  isOver = false;
  private readonly longTicks: number;
  private readonly purposes = new MessagePurposes();
  private readonly waits: QueueWaits;

  constructor(private readonly context: ExplainContext) {
    this.longTicks = LONG_SHARE * timeoutOf(context.scenario);
    this.calmTicks = CALM_TIMEOUTS * timeoutOf(context.scenario);
    this.waits = new QueueWaits((wait) => {
      this.onWait(wait);
    });
    this.kinds = [...new Set([...this.waits.kinds, ...this.purposes.kinds]), 'asked', 'invoked'];
  }

  on(event: EventView): void {
    const { kind, id, node, time, data } = event;
    this.isOver ||= id > this.context.trace.last;
    if (this.isOver) return;
    this.purposes.on(event);
    this.waits.on(event);
    const overload = this.all.at(-1);
    if (overload === undefined || time > overload.until + this.longTicks) return;
    if (kind === 'asked' || (kind === 'invoked' && data.client <= 0 && !isPreload(data))) {
      overload.operations++;
      overload.operationsByKey.set(data.key, (overload.operationsByKey.get(data.key) ?? 0) + 1);
    } else if (kind === 'timer' && data === CLIENT_RETRY && isClient(node)) overload.retries++;
  }

  private onWait(wait: QueueWait): void {
    if (wait.ticks >= this.longTicks) this.onLongWait(wait);
    const queue = this.all.at(-1)?.queues.get(wait.queue);
    const purpose = this.purposes.of(wait.message);
    if (!queue || !purpose || wait.until > queue.until + this.longTicks) return;
    queue.workTicks += wait.workTicks;
    for (const by of ['type', 'key', 'use'] as const) {
      const work = queue.work[by];
      const name = purpose[by];
      if (name !== undefined) work.set(name, (work.get(name) ?? 0) + wait.workTicks);
    }
  }

  private onLongWait({ node, queue: name, until, ticks, steps }: QueueWait): void {
    const from = ticks === Infinity ? until : Math.round(until - ticks);
    if (from > (this.all.at(-1)?.until ?? -Infinity) + this.calmTicks)
      this.all.push({
        from,
        until,
        operations: 0,
        retries: 0,
        operationsByKey: new Map(),
        queues: new Map(),
      });
    const overload = this.all.at(-1)!;
    const queue = overload.queues.get(name) ?? new BusyQueue(node, name, overload);
    overload.queues.set(name, queue);
    overload.until = Math.max(overload.until, until);
    queue.until = until;
    for (const step of steps) queue.steps.add(step);
    if (ticks === Infinity) queue.dropped++;
    else queue.longestTicks = Math.max(queue.longestTicks, ticks);
  }
}
