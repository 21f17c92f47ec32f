import type { EventView } from '../../../node/base/events';

/**
 * Whether a `changed` event reports a fault of a node's clock. Network and disk faults, backups and
 * address changes emit the same kind of event.
 */
export function isClockFault({ data }: EventView): boolean {
  return (data as { readonly text: string }).text.startsWith('clock ');
}
