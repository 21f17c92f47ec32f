/** What the machines do for the TCP connections of plug-ins while no process runs on them. */

import type { Address } from '../../host/base/address';
import { isOrdered, rejectionOf, type Segment } from '../../host/base/segment';

interface Sent {
  readonly from: Address;
  readonly to: Address;
  readonly segment: Segment;
}

const endOf = (node: Address, { kind, connection }: Segment) => `${node} ${kind} ${connection}`;

export class TcpMachines {
  /** The first segment of each end that has not been closed, and its next sequence number. */
  private readonly open = new Map<string, Sent & { sequence: number }>();
  /** A retransmission says nothing new about its end. */
  private readonly seen = new WeakSet<Segment>();
  /** The machines without power, and the segments that their peers keep sending to them. */
  private readonly unpowered = new Map<Address, Sent[]>();

  constructor(private readonly send: (from: Address, to: Address, segment: Segment) => void) {}

  onSent(from: Address, to: Address, segment: Segment): void {
    if (this.seen.has(segment)) return;
    this.seen.add(segment);
    const { type } = segment;
    if (type === 'connect' || type === 'accept')
      this.open.set(endOf(from, segment), { from, to, segment, sequence: 0 });
    else if (type === 'end') this.open.delete(endOf(from, segment));
    else if (type === 'reset' || type === 'refuse')
      for (const node of [from, to]) this.open.delete(endOf(node, segment));
    const end = this.open.get(endOf(from, segment));
    if (end !== undefined && isOrdered(segment)) end.sequence = segment.sequence + 1;
  }

  /** Handles a segment that arrived at a machine whose process is down. */
  onUnclaimed(from: Address, to: Address, segment: Segment): void {
    const rejection = rejectionOf(segment);
    if (rejection === undefined) return;
    if (this.unpowered.has(to)) this.unpowered.get(to)!.push({ from, to, segment });
    else this.send(to, from, rejection);
  }

  onCrashed(node: Address, losesPower: boolean): void {
    if (losesPower) this.unpowered.set(node, []);
    for (const [end, { from, to, segment, sequence }] of this.open) {
      if (from !== node) continue;
      this.open.delete(end);
      if (!losesPower) this.send(from, to, { ...segment, type: 'close', sequence });
    }
  }

  onStarted(node: Address): void {
    const waiting = this.unpowered.get(node) ?? [];
    this.unpowered.delete(node);
    for (const { from, to, segment } of waiting) this.send(from, to, segment);
  }
}
