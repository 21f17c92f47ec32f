/** The messages and events of a `ClusterNode`. */

import { type CacheEvent, cacheEvents } from '../client/cache/cache-events';
import { clientRequestMessages, nodeReplyMessages } from '../messages/client-messages';
import { type Field, json } from '../base/fields';
import { Catalog } from '../base/message';
import { type CustomStoreEvent, customStoreEvents } from '../plugin/custom-store-events';
import { nodeEvents, nodeMessages } from '../node';
import { scanMessages } from '../requests/cluster-scan';
import { dedupeMessages } from '../requests/eventual/dedupe-messages';
import type { ByKind } from '../base/events';
import type { ClockEvent } from '../clock/clock-messages';
import type { MembershipEvent } from '../membership/core/membership-events';
import type { StoreEvent } from '../messages/store-events';
import type { Operation } from '../messages/store-messages';
import type { AtomicEvent } from '../requests/linearizable/messages';
import type { RingEvent } from '../ring/consensus/ring-events';
import type { ForceCommand, RingCommand } from '../ring/consensus/ring-messages';
import type { StorageEvent } from '../storage/storage-events';
import { type ClusterEvent, clusterEvents } from './cluster-events';
import type { Greeting, GreetingReply, Profile } from './greeting';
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

/** The JSON lengths of profiles, which are immutable and sent many times each. */
const profileLengths = new WeakMap<Profile, number>();

/** Like `json`, but measures each sender's profile only once. */
function greetingBody<T extends Greeting | GreetingReply>(): Field<T> {
  const placeholder = 0;
  const rest = json<Omit<T, 'sender'>>();
  return {
    ...json<T>(),
    size: (body) => {
      let length = profileLengths.get(body.sender);
      if (length === undefined) {
        length = JSON.stringify(body.sender).length;
        profileLengths.set(body.sender, length);
      }
      return rest.size({ ...body, sender: placeholder }) - String(placeholder).length + length;
    },
  };
}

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

declare module '../base/events' {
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
