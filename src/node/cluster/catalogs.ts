/** The messages and events of a `ClusterNode`. */

import { cacheEvents } from '../client/cache/cache-events';
import { clientRequestMessages, nodeReplyMessages } from '../messages/client-messages';
import { json } from '../base/fields';
import { Catalog } from '../base/message';
import { customStoreEvents } from '../custom-store/custom-store-events';
import { nodeEvents, nodeMessages } from '../node';
import { scanMessages } from '../requests/cluster-scan';
import { dedupeMessages } from '../requests/eventual/dedupe-messages';
import { clusterEvents } from './cluster-events';
import type { Greeting, GreetingReply } from './greeting';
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
    greeting: { number: 244, fields: { body: json() }, isDivisible: true },
    greetingReply: { number: 245, fields: { body: json() }, isDivisible: true },
  }),
);

export const clusterNodeEvents = Catalog.union(
  nodeEvents,
  clusterEvents,
  cacheEvents,
  customStoreEvents,
);
