/** The messages and events of a `ClusterNode`. */

import { cacheEvents } from '../client/cache/cache-events';
import { clientRequestMessages, nodeReplyMessages } from '../messages/client-messages';
import type { Field } from '../base/fields';
import { text } from '../base/fields';
import { Catalog } from '../base/message';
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

/**
 * A message field for simulated handshakes. Its size is that of its JSON encoding, which real nodes
 * use on the wire.
 */
function json<T>(): Field<T> {
  const field = text(0xffff);
  return {
    // String length equals byte length here, because simulated ids and addresses are ASCII.
    size: (value) => field.size('') + JSON.stringify(value).length,
    digest: (value, digest) => {
      field.digest(JSON.stringify(value), digest);
    },
    write: (value, writer) => {
      field.write(JSON.stringify(value), writer);
    },
    read: (reader) => JSON.parse(field.read(reader)) as T,
  };
}

export const clusterNodeMessages = Catalog.union(
  peerMessages,
  clientRequestMessages,
  nodeReplyMessages,
  Catalog.of<GreetingMessage>({
    greeting: { number: 244, fields: { body: json() }, isDivisible: true },
    greetingReply: { number: 245, fields: { body: json() }, isDivisible: true },
  }),
);

export const clusterNodeEvents = Catalog.union(nodeEvents, clusterEvents, cacheEvents);
