/**
 * The logic of a server node, without I/O. The node finds or creates its cluster, passes the
 * startup checks, and then serves requests.
 */

import type { Address } from '../address';
import type { DiskResult, DiskToken, TimerKind } from '../host';
import type { Message } from '../message';
import { ActiveNode } from './active-node';
import { Admission } from './admission';
import { Bootstrap } from './bootstrap';
import type { ClusterHost, ClusterNodeOptions } from './cluster-host';
import { type Greeting, type GreetingReply, ROUND_TICKS } from './greeting';
import type { Candidate, Contact, Identity, StoredIdentity } from './identity';
import { IdentityStore } from './identity-store';
import { SEEDS_MAX } from './seeds';
import { randomId, NodeSession } from './session';

const ROUND: TimerKind = { name: 'greetingRound', layer: 'membership' };

export class ClusterNode {
  readonly session: NodeSession;
  /** The components that serve requests; undefined until the node has passed its startup checks. */
  active: ActiveNode | undefined;
  /**
   * The handler of the current startup phase. Undefined while a node with an empty data directory
   * is saving its initial identity.
   */
  private phase: Bootstrap | Admission | undefined;

  constructor(
    private readonly host: ClusterHost,
    options: ClusterNodeOptions,
  ) {
    this.session = new NodeSession(host, options);
  }

  /**
   * Starts the node.
   * @param stored the identity from the data directory, or undefined if the directory is empty
   */
  start(stored: StoredIdentity | undefined): void {
    const { host, session } = this;
    host.setTimer(ROUND_TICKS, ROUND);
    session.seeds.onRound();
    if (stored === undefined) {
      // Save the storage id before bootstrapping, so that a founding node that restarts midway is
      // not mistaken for one that has lost its data.
      const candidate = { id: session.options.id, storageId: randomId(host.random), rejoin: [] };
      host.save(candidate, () => {
        this.beginBootstrap(candidate);
      });
    } else if ('cluster' in stored) this.beginAdmission(stored);
    else this.beginBootstrap({ ...stored, id: session.options.id });
  }

  /**
   * Returns the reply to a peer's handshake request, or undefined if the node cannot respond yet.
   */
  onGreeting(greeting: Greeting): GreetingReply | undefined {
    return this.phase?.onGreeting(greeting);
  }

  onReply(contact: Contact, reply: GreetingReply): void {
    this.phase?.onReply(contact, reply);
  }

  /**
   * Called when the connection to an address fails or closes. If the peer rejected the handshake,
   * `rejection` is the reason.
   */
  onDisconnected(contact: Contact, rejection?: string): void {
    this.phase?.onDisconnected(contact, rejection);
  }

  /** @param addresses the IP addresses of a name in `--join`; empty if the lookup failed */
  onResolved(name: string, addresses: readonly string[]): void {
    if (this.session.seeds.onResolved(name, addresses)) return;
    this.session.report(
      'waiting',
      `ignoring the DNS answer for ${name}, which expands to more than ${SEEDS_MAX} addresses`,
    );
  }

  isAdmitted(peer: Address, session: number): boolean {
    return this.active?.identityStore.peers.admitted(peer)?.session === session;
  }

  onMessage(from: Address, session: number, message: Message): void {
    if (this.isAdmitted(from, session)) this.active!.onMessage(from, message);
  }

  onOwnMessage(message: Message): void {
    this.active?.onMessage(this.active.host.self, message);
  }

  onTimer(kind: TimerKind, data: number): void {
    if (kind !== ROUND) {
      this.active?.onTimer(kind, data);
      return;
    }
    this.host.setTimer(ROUND_TICKS, ROUND);
    this.session.seeds.onRound();
    this.phase?.onRound();
    this.active?.onRound();
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    this.active?.node.onDisk(token, result);
  }

  private beginBootstrap(candidate: Candidate): void {
    this.phase = new Bootstrap(this.session, candidate, (identity) => {
      this.beginAdmission(identity);
    });
    this.phase.onRound();
  }

  private beginAdmission(identity: Identity): void {
    const identityStore = new IdentityStore(this.session, identity);
    this.phase = new Admission(this.session, identityStore, {
      activated: () => {
        this.active = new ActiveNode(this.session, identityStore);
        this.active.node.start();
      },
      disconnected: (peer) => this.active?.onDisconnected(peer),
      store: () => this.active?.node.status().store,
      owners: () => this.active?.trustedOwners(),
    });
    this.phase.onRound();
  }
}
