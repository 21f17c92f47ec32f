/** The course's msgcount.log: messages sent and received per node and tick. */

import type { Scenario } from '../scenario/model/scenario';
import { type DropReason, type EventSink, type ViewFor } from '../host/base/events';

const PER_LINE = 10;
const LINE_BREAK = `\n${' '.repeat(9)}`;
/** The reasons for which a message is dropped at the receiver rather than at the sender. */
const AT_ARRIVAL: DropReason[] = ['nobody there', 'unknown kind', 'mailbox full', 'queue full'];

export class MessageCounts implements EventSink {
  readonly kinds = ['sent', 'lost', 'dropped', 'delivered'] as const;
  private readonly sent: Int32Array;
  private readonly received: Int32Array;
  private readonly nodes: number;
  private readonly ticks: number;
  /** Formatted pairs of counts, by sent and received count. Few distinct pairs occur. */
  private readonly cells: string[][] = [];

  constructor({ cluster, durationTicks }: Scenario) {
    this.nodes = cluster.nodes;
    this.ticks = durationTicks;
    this.sent = new Int32Array(this.nodes * this.ticks);
    this.received = new Int32Array(this.nodes * this.ticks);
  }

  on(event: ViewFor<MessageCounts>): void {
    const { kind, node, time } = event;
    // The counts of one tick are adjacent, so that they stay in the CPU cache.
    const cell = time * this.nodes + node - 1;
    if (kind === 'sent') this.sent[cell]!++;
    else if (kind === 'delivered') this.received[cell]!++;
    else if (kind === 'lost') this.sent[cell]!--;
    // Uncount only messages that were dropped at the sender. The course counts a message as sent
    // once it enters the network buffer, even if its destination is down.
    else if (!AT_ARRIVAL.includes(event.reason)) this.sent[cell]!--;
  }

  /** Yields the file's contents, one node at a time. */
  *text(): Generator<string> {
    for (let node = 1; node <= this.nodes; node++) yield this.textOf(node);
  }

  private textOf(node: number): string {
    const name = `node ${pad(node, 3)}`;
    let text = `${name} `;
    let sentTotal = 0;
    let receivedTotal = 0;
    for (let tick = 0; tick < this.ticks; tick++) {
      const cell = tick * this.nodes + node - 1;
      const sent = this.sent[cell]!;
      const received = this.received[cell]!;
      sentTotal += sent;
      receivedTotal += received;
      text += (this.cells[sent] ??= [])[received] ??= ` (${pad(sent, 4)}, ${pad(received, 4)})`;
      if (tick % PER_LINE === PER_LINE - 1) text += LINE_BREAK;
    }
    const totals = `sent_total ${pad(sentTotal, 6)}  recv_total ${pad(receivedTotal, 6)}`;
    return `${text}\n${name} ${totals}\n\n`;
  }
}

function pad(value: number, width: number): string {
  return String(value).padStart(width);
}
