/** Says what an event does to the records of its node. Every model of replicas follows this rule. */

import type { EventView } from '../../host/base/events';
import type { Hosts } from './hosts';

/** The events that change one key on their node, unless they are reads or rejections. */
export type RecordEvent = EventView<'served' | 'copied' | 'recalled' | 'handedOff' | 'purged'>;

/** Whether the node now holds the event's version of its key. */
export function storesKey(event: EventView): boolean {
  const { kind, data } = event;
  if (kind === 'served') return data.operation !== 'read' && data.outcome === 'ok';
  return kind === 'copied' || kind === 'recalled';
}

export function dropsKey(event: EventView): event is EventView<'handedOff' | 'purged'> {
  return event.kind === 'handedOff' || event.kind === 'purged';
}

/**
 * Whether the node now holds no key. After WAL replay, a `recalled` event follows for each key that
 * has survived.
 * @param hosts must have seen the event
 */
export function dropsAllKeys({ kind, node }: EventView, hosts: Hosts): boolean {
  return kind === 'recovered' || (kind === 'started' && hosts.diskAtStart(node) !== undefined);
}
