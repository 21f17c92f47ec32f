/**
 * Selects the messages that a link rule applies to. Add new criteria here, so that the network,
 * fault injection and the `explain` command need no changes.
 */

import { isMessageName } from '../../host/base/segment';

/** Criteria for selecting messages. A message must match every criterion that is set. */
export interface MessageFilter {
  /** The message kinds to match. Default: all. */
  readonly messages?: readonly string[];
}

/** The message properties that a filter can test. */
export interface FilteredMessage {
  readonly kind: string;
  /** See `messageName`. Default: the kind. */
  readonly name?: string;
}

/** Extracts the message filter from a scenario's fault or from a link rule. */
export function filterOf({ messages }: MessageFilter): MessageFilter {
  return messages === undefined ? {} : { messages };
}

/**
 * Whether a message matches a filter. A message of unknown kind matches only a filter that accepts
 * everything.
 */
export function matchesFilter(
  { kind, name = kind }: Partial<FilteredMessage>,
  { messages }: MessageFilter,
): boolean {
  if (messages === undefined) return true;
  if (name === undefined) return false;
  // A plug-in's `store.heartbeat` also matches the name that the plug-in gave it.
  return isMessageName(name, messages) || messages.includes(name.slice(name.indexOf('.') + 1));
}

/**
 * Describes a filter with a suffix such as ` for ping and ack`. Returns an empty string if the
 * filter matches every message.
 * @param listed joins message kinds into a phrase such as `ping and ack`
 */
export function describeFilter(
  { messages }: MessageFilter,
  listed: (parts: readonly string[]) => string,
): string {
  return messages === undefined ? '' : ` for ${listed(messages)}`;
}
