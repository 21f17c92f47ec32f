/** The environment of a cluster node. The server implements it with sockets and files, the simulator with EmulNet. */

import type { Host } from '../host';
import type { Message } from '../message';
import type { Greeting } from './greeting';
import type { Candidate, Contact, StoredIdentity } from './identity';
import type { NodeSettings } from './shared-settings';

/** One start of a node at an address. */
export interface Endpoint extends Contact {
  readonly session: number;
}

/** A `Host` without an identity: the node determines its number, boot and peers itself. */
export interface ClusterHost extends Omit<Host, 'self' | 'boot' | 'storageId' | 'send'> {
  /**
   * Sends a greeting, which results in `onReply`, `onDisconnected` or no callback. A reply never
   * reaches a later session.
   */
  greet(contact: Contact, greeting: Greeting): void;
  /** The message is lost if a different session listens at the address. */
  sendTo(endpoint: Endpoint, message: Message): void;
  /** Delivers the message to `onOwnMessage` asynchronously. */
  sendToSelf(message: Message): void;
  /** Replaces the stored identity atomically, retrying on errors. Calls `then` once it, or a later one, is durable. */
  save(identity: StoredIdentity, then?: () => void): void;
  /** Starts the node again in a new session. With `reset`, first moves its data aside and stores that identity. */
  restart(reset?: Candidate): never;
  /** Stops the node because it must not run until an operator intervenes. */
  halt(reason: string): never;
}

/** The flags of `serve`. */
export interface ClusterNodeOptions {
  readonly id: string;
  /** The address at which other nodes reach this one. */
  readonly address: Contact;
  readonly join: readonly Contact[];
  readonly bootstrapExpect: number | undefined;
  readonly isSpare: boolean;
  readonly settings: NodeSettings;
}
