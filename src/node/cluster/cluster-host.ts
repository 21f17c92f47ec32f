/**
 * The interface through which a cluster node performs I/O. The server implements it with sockets
 * and files, and the simulator with an emulated network.
 */

import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import type { Message } from '../../host/base/message';
import type { Greeting } from './greeting';
import type { Candidate, StoredIdentity } from './identity';
import type { Contact } from '../../host/base/contact';
import type { NodeSettings } from './shared-settings';

/** A node's network address together with its session id, which changes on every restart. */
export interface Endpoint extends Contact {
  readonly session: number;
}

/** An entry of the `--join` list. */
export interface JoinTarget extends Contact {
  /** The last port of a range that starts at `port`; undefined for a single port. */
  readonly lastPort?: number;
  /** Whether `host` is a DNS name rather than an IP address. */
  readonly isName?: boolean;
}

/**
 * The I/O interface of a cluster node. Unlike `Host`, it provides no node number, boot number or
 * storage id, because the node determines them during startup.
 */
export interface ClusterHost extends Omit<Host, 'self' | 'boot' | 'storageId' | 'send' | 'reboot'> {
  /**
   * Sends a handshake request to an address. A `greetingReply` or `disconnected` input follows,
   * or neither if the request is lost. Replies to requests from before a restart are never
   * delivered.
   */
  greet(contact: Contact, greeting: Greeting): void;
  /** Looks up a DNS name. A `resolved` input follows, even if the lookup fails. */
  resolve(name: string): void;
  /**
   * Sends a message to a peer. The message is dropped if the peer has restarted, so that its
   * session id no longer matches `endpoint`.
   */
  sendTo(endpoint: Endpoint, message: Message): void;
  /** Delivers the message later, as an `ownMessage` input. */
  sendToSelf(message: Message): void;
  /** Reports a message that was not sent because its receiver has not completed a handshake. */
  discard(to: Address, message: Message): void;
  /** Replies to the `command` or `greeting` input that has this ID. */
  reply(id: number, reply: unknown): void;
  /** Replaces the stored identity atomically, retrying on errors. A `saved` input follows. */
  save(identity: StoredIdentity): void;
  /**
   * Restarts the node. If `reset` is given, first moves the data files aside and stores `reset` as
   * the node's new identity.
   */
  restart(reset?: Candidate): never;
  /** Stops the node because of a problem that an operator must fix. */
  halt(reason: string): never;
}

/** The node's configuration, taken from the flags of the `serve` command. */
export interface ClusterNodeOptions {
  readonly id: string;
  /** The address at which other nodes reach this one. */
  readonly address: Contact;
  readonly join: readonly JoinTarget[];
  readonly bootstrapExpect: number | undefined;
  readonly isSpare: boolean;
  readonly zone?: string | undefined;
  readonly settings: NodeSettings;
}
