/** Finds the traffic that filled a link of limited bandwidth, and so delayed other messages. */

import { messageTypeOf } from '../../../history/event';
import { type Address, nodeName } from '../../../host/base/address';
import type { EventSink, EventView } from '../../../host/base/events';
import { typicalLinkTicks } from '../../../simulation/network/delay';
import { durationOf, timeOf } from '../times';
import type { ExplainContext } from '../types';

/** `LinkSettings.bandwidth` is in bytes per this many ticks. */
const BANDWIDTH_TICKS = 1000;
/** A queue is worth a mention if it lasts for this many typical latencies. */
const LATENCIES_MIN = 10;

/** A period in which a sender was transmitting without a break. */
interface Queue {
  readonly node: Address;
  readonly from: number;
  until: number;
  readonly bytesByType: Map<string, number>;
}

export class SendQueues implements EventSink {
  readonly kinds = ['sent'] as const;
  isOver = false;
  private readonly current = new Map<Address, Queue>();
  private longest: Queue | undefined;

  constructor(
    private readonly context: ExplainContext,
    private readonly isInvolved: (node: Address) => boolean,
    private readonly since: number,
  ) {}

  on(event: EventView<'sent'>): void {
    const { id, node, to, time, bytes } = event;
    const { changes, trace, scenario } = this.context;
    this.isOver ||= id > trace.last;
    if (this.isOver || node === to || !this.isInvolved(node)) return;
    const kind = messageTypeOf(event);
    const bandwidth = changes.findLinkRule('bandwidth', { from: node, to, kind }, id)?.rule
      .bandwidth;
    if (bandwidth === undefined) return;
    let queue = this.current.get(node);
    if (queue === undefined || queue.until <= time)
      this.current.set(node, (queue = { node, from: time, until: time, bytesByType: new Map() }));
    queue.until += (BANDWIDTH_TICKS * bytes) / bandwidth;
    queue.bytesByType.set(kind, bytes + (queue.bytesByType.get(kind) ?? 0));
    const { longest = { from: 0, until: LATENCIES_MIN * typicalLinkTicks(scenario.network) } } =
      this;
    if (queue.until >= this.since && queue.until - queue.from > longest.until - longest.from)
      this.longest = queue;
  }

  /** Describes the longest queue, if any. */
  lines(): string[] {
    if (this.longest === undefined) return [];
    const { node, from, until, bytesByType } = this.longest;
    const [type, bytes] = [...bytesByType].sort(([, a], [, b]) => b - a)[0]!;
    return [
      `From ${timeOf(from, this.context)}, ${nodeName(node)} filled its link, mostly with ${type} messages (${bytes} bytes). Its queue needed ${durationOf(Math.ceil(until - from), this.context)} to drain.`,
    ];
  }
}
