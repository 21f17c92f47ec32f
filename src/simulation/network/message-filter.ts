/**
 * Selects the messages that a link rule applies to. New criteria belong here, so that the network,
 * the injector and `explain` need not know them.
 */

/** A message must match every criterion that is set. */
export interface MessageFilter {
  /** The message kinds to match. Default: all. */
  readonly messages?: readonly string[];
}

/** The message properties that a filter can test. */
export interface FilteredMessage {
  readonly kind: string;
}

/** Extracts the filter fields from a step or rule. */
export function filterOf({ messages }: MessageFilter): MessageFilter {
  return messages === undefined ? {} : { messages };
}

/** A message of unknown kind matches only a filter that accepts everything. */
export function matchesFilter(
  { kind }: Partial<FilteredMessage>,
  { messages }: MessageFilter,
): boolean {
  return messages === undefined || (kind !== undefined && messages.includes(kind));
}

/**
 * Returns text such as ` for ping and ack`, or an empty string if every message matches.
 * @param listed formats a list
 */
export function describeFilter(
  { messages }: MessageFilter,
  listed: (parts: readonly string[]) => string,
): string {
  return messages === undefined ? '' : ` for ${listed(messages)}`;
}
