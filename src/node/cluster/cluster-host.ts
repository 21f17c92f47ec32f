/** The environment of a cluster node. The server implements it with sockets and files, the simulator with EmulNet. */

import type { Host } from '../host';
import type { Message } from '../message';
import type { Greeting } from './greeting';
import type { Candidate, Contact, StoredIdentity } from './identity';
import type { NodeSettings } from './shared-settings';

/** A node's network address together with its session id, which changes on every restart. */
export interface Endpoint extends Contact {
  readonly session: number;
}

/**
 * The environment of a cluster node. Unlike `Host`, it provides no node number, boot number or
 * storage id, because the node determines them during startup.
 */
export interface ClusterHost extends Omit<Host, 'self' | 'boot' | 'storageId' | 'send'> {
  /**
   * Sends a greeting (a handshake request) to an address. The result is a call of `onReply`, a call
   * of `onDisconnected`, or nothing. Replies are never delivered after this node has restarted.
   */
  greet(contact: Contact, greeting: Greeting): void;
  /**
   * Sends a message to a peer. It is lost if the peer has restarted with a different session id.
   */
  sendTo(endpoint: Endpoint, message: Message): void;
  /** Delivers the message to `onOwnMessage` asynchronously. */
  sendToSelf(message: Message): void;
  /**
   * Replaces the stored identity atomically, retrying on errors. Calls `then` once this identity or
   * a later one is durable.
   */
  save(identity: StoredIdentity, then?: () => void): void;
  /** Starts the node again in a new session. With `reset`, first moves its data aside and stores that identity. */
  restart(reset?: Candidate): never;
  /** Stops the node because it must not run until an operator intervenes. */
  halt(reason: string): never;
}

/** The node's configuration, taken from the flags of the `serve` command. */
export interface ClusterNodeOptions {
  readonly id: string;
  /** The address at which other nodes reach this one. */
  readonly address: Contact;
  readonly join: readonly Contact[];
  readonly bootstrapExpect: number | undefined;
  readonly isSpare: boolean;
  readonly settings: NodeSettings;
}
