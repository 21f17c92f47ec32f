/**
 * Selects the messages that a link rule applies to. Add new criteria here, so that the network,
 * fault injection and the `explain` command need no changes.
 */

import { omitUndefined } from '../../common/omit-undefined';
import { isMessageName } from '../../host/base/segment';

/** Criteria for selecting messages. A message must match every criterion that is set. */
export interface MessageFilter {
  /** The message kinds to match. Default: all. */
  readonly messages?: readonly string[];
  /** Matches only the messages that serve one of these operations of a store. */
  readonly operations?: readonly string[];
}

/** The message properties that a filter can test. */
export interface FilteredMessage {
  readonly kind: string;
  /** See `messageName`. Default: the kind. */
  readonly name?: string;
  /** The operations that it serves. Known only once a filter has asked for them. */
  readonly operations?: readonly string[] | undefined;
}

/** Extracts the message filter from a scenario's fault or from a link rule. */
export function filterOf<F extends MessageFilter>({ messages, operations }: F) {
  return omitUndefined({ messages, operations }) as Pick<F, keyof MessageFilter>;
}

/**
 * Whether a message matches a filter. A message of unknown kind matches only a filter that accepts
 * everything.
 */
export function matchesFilter(
  { kind, name = kind, operations: served }: Partial<FilteredMessage>,
  { messages, operations }: MessageFilter,
): boolean {
  if (operations !== undefined && served?.some((each) => operations.includes(each)) !== true)
    return false;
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
  { messages, operations }: MessageFilter,
  listed: (parts: readonly string[]) => string,
): string {
  const kinds = messages === undefined ? '' : ` for ${listed(messages)}`;
  return operations === undefined ? kinds : `${kinds} in ${listed(operations)} operations`;
}
