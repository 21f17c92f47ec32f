import type { EventView } from '../../../node/base/events';

const PREFIX = 'clock ';

/**
 * Whether a `changed` event reports a fault of a node's clock. Network and disk faults, backups and
 * address changes emit the same kind of event.
 */
export function isClockFault({ data }: EventView): boolean {
  return (data as { readonly text: string }).text.startsWith(PREFIX);
}

/** Returns the clock fault that a `changed` event reports, if any. */
export function clockFaultOf(
  event: EventView,
): { readonly stepTicks?: number; readonly driftPpm?: number } | undefined {
  const { text } = event.data as { readonly text: string };
  return isClockFault(event) ? (JSON.parse(text.slice(PREFIX.length)) as object) : undefined;
}
