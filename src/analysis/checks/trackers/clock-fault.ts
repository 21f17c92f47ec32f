import type { EventView } from '../../../node/base/events';

const PREFIX = 'clock ';

/**
 * Whether a `changed` event reports a fault of a node's clock. Network and disk faults, backups and
 * address changes emit the same kind of event.
 */
export function isClockFault({ data }: EventView<'changed'>): boolean {
  return data.text.startsWith(PREFIX);
}

/** Returns the clock fault that a `changed` event reports, if any. */
export function clockFaultOf(
  event: EventView<'changed'>,
): { readonly stepTicks?: number; readonly driftPpm?: number } | undefined {
  const { text } = event.data;
  return isClockFault(event) ? (JSON.parse(text.slice(PREFIX.length)) as object) : undefined;
}
