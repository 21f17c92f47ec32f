/** How `when`, `sometimes` and `nodeOf` select events. */

import { type Address, nodeName } from '../../host/base/address';
import {
  type EventView,
  KERNEL_EVENTS,
  RENAMED_EVENTS,
  type EventName,
  eventNamesOf,
} from '../../host/base/events';
import type { Message } from '../../host/base/message';
import { isMessageName, messageName } from '../../host/base/segment';
import { clusterNodeEvents } from '../../node/cluster/catalogs';
import { APP_EVENT_KINDS } from './app-events';
import { isPreload } from '../../hash-table/messages/request-numbers';

const EVENT_KINDS = [
  ...Object.keys(KERNEL_EVENTS),
  ...eventNamesOf(clusterNodeEvents),
  ...APP_EVENT_KINDS,
  ...Object.keys(RENAMED_EVENTS),
];

/** Returns the events that a scenario can name, including those of its custom store. */
export function eventKindsOf(storeEvents: readonly string[] = []): string[] {
  return [...new Set([...storeEvents, ...EVENT_KINDS])];
}

/** Matches events by kind and, optionally, by node, member, key or message kind. */
export interface EventPattern {
  readonly kind: string;
  readonly node?: Address;
  readonly member?: Address;
  readonly key?: string;
  /** The message kinds that a `sent` event may have. */
  readonly messages?: readonly string[];
}

/**
 * Returns the event kinds to subscribe to for a pattern. Any name can belong to a custom store, whose
 * events all have the kind `storeEvent`.
 */
export function kindsOfPattern({ kind }: EventPattern): EventName[] {
  return EVENT_KINDS.includes(kind) && kind !== 'storeEvent'
    ? [kind as EventName, 'storeEvent']
    : ['storeEvent'];
}

/** True if an event of one of `kindsOfPattern` matches the pattern. */
export function matchesPattern({ kind, node, data }: EventView, pattern: EventPattern): boolean {
  const { member, key } = (data ?? {}) as { readonly member?: Address; readonly key?: string };
  if ((kind === 'invoked' || kind === 'completed') && isPreload(data)) return false;
  if (pattern.node !== undefined && pattern.node !== node) return false;
  if (pattern.key !== undefined && pattern.key !== key) return false;
  if (pattern.messages && !isMessageName(messageName(data as Message), pattern.messages))
    return false;
  if (kind !== 'storeEvent') return pattern.member === undefined || pattern.member === member;
  const { name, fields } = data;
  return (
    (pattern.kind === kind || pattern.kind === name) &&
    (pattern.member === undefined || nodeName(pattern.member) === fields['member'])
  );
}
