/** The messages and events of a `ClusterNode`. */

import { type CacheEvent, cacheEvents } from '../client/cache/cache-events';
import {
  clientRequestMessages,
  nodeReplyMessages,
} from '../../hash-table/messages/client-messages';
import { Catalog } from '../../host/base/message';
import { type CustomStoreEvent, customStoreEvents } from '../custom-store-events';
import { nodeEvents, nodeMessages } from '../node';
import { scanMessages } from '../../hash-table/requests/cluster-scan';
import { dedupeMessages } from '../../hash-table/requests/eventual/dedupe-messages';
import type { ByKind } from '../../host/base/events';
import type { ClockEvent } from '../../hash-table/clock/clock-messages';
import type { MembershipEvent } from '../../membership/core/membership-events';
import type { StoreEvent } from '../../hash-table/messages/store-events';
import type { Operation } from '../../hash-table/messages/store-messages';
import type { AtomicEvent } from '../../hash-table/requests/linearizable/messages';
import type { RingEvent } from '../../hash-table/ring/consensus/ring-events';
import type { ForceCommand, RingCommand } from '../../hash-table/ring/consensus/ring-messages';
import type { StorageEvent } from '../../hash-table/storage/storage-events';
import { type ClusterEvent, clusterEvents } from './cluster-events';
import type { Greeting, GreetingReply } from './greeting';
import { greetingBody } from './greeting-body';
import { progressMessages } from './ring-progress';

/** The catalog of all messages that running cluster nodes exchange. */
export const peerMessages = Catalog.union(
  nodeMessages,
  scanMessages,
  progressMessages,
  dedupeMessages,
);

export type GreetingMessage =
  | { readonly kind: 'greeting'; readonly body: Greeting }
  | { readonly kind: 'greetingReply'; readonly body: GreetingReply };

export const clusterNodeMessages = Catalog.union(
  peerMessages,
  clientRequestMessages,
  nodeReplyMessages,
  Catalog.of<GreetingMessage>({
    greeting: { number: 244, fields: { body: greetingBody() }, isDivisible: true },
    greetingReply: { number: 245, fields: { body: greetingBody() }, isDivisible: true },
  }),
);

type NodeEvent = MembershipEvent | RingEvent | StoreEvent | StorageEvent | ClockEvent | AtomicEvent;

declare module '../../host/base/events' {
  interface EventData extends ByKind<NodeEvent | ClusterEvent | CacheEvent | CustomStoreEvent> {
    command: Operation | RingCommand | ForceCommand;
  }
}

export const clusterNodeEvents = Catalog.union(
  nodeEvents,
  clusterEvents,
  cacheEvents,
  customStoreEvents,
);
