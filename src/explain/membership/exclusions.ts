/** Tracks the running nodes that dropped one member from their views and have not readmitted it. */

import { type MemberEvent, toSimulationEvent } from '../../history/event';
import { type NodeName, nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { eventTimeOf, type TickLength } from '../format/times';

export class Exclusions {
  /** Each such node's `removed` or `left` event. */
  readonly byNode = new Map<NodeName, MemberEvent>();

  constructor(private readonly member: NodeName) {}

  on(event: EventView): void {
    const { kind, node, data } = event;
    if (kind === 'crashed' || kind === 'stopped') this.byNode.delete(nodeName(node));
    if (kind !== 'joined' && kind !== 'returned' && kind !== 'removed' && kind !== 'left') return;
    if (nodeName(data.member) !== this.member) return;
    if (kind === 'joined' || kind === 'returned') this.byNode.delete(nodeName(node));
    else this.byNode.set(nodeName(node), toSimulationEvent(event));
  }
}

export function describeExclusion(event: MemberEvent, tickLength: TickLength): string {
  const member = `${event.member} (incarnation ${event.incarnation})`;
  const what = event.kind === 'left' ? `marked ${member} as left` : `removed ${member}`;
  return `${event.node} had ${what} at ${eventTimeOf(event, tickLength)} and had not readmitted it.`;
}
