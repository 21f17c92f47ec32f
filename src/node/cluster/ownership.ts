/** Asks peers to add a new node to the ring. A node does so only once: after a removal it stays off the ring. */

import type { Host } from '../host';
import type { RingCommand } from '../ring/ring-messages';
import type { IdentityStore } from './identity-store';

/** Interval between requests to be added to the ring, in greeting rounds. */
const REQUEST_ROUNDS = 4;

export class Ownership {
  private rounds = 0;

  /** @param isSettled whether the node is an owner or a spare */
  constructor(
    private readonly host: Host,
    private readonly identityStore: IdentityStore,
    private readonly isSettled: () => boolean,
  ) {}

  /**
   * Saves that this node has become a ring owner or a spare. This happens at once, so that a node
   * that is removed while it is down does not add itself again.
   */
  update(): void {
    if (!this.identityStore.identity.isMember && this.isSettled())
      this.identityStore.change({ isMember: true });
  }

  onRound(): void {
    const { host, identityStore } = this;
    this.update();
    if (identityStore.identity.isMember || ++this.rounds % REQUEST_ROUNDS !== 0) return;
    const peers = identityStore.peers.present;
    const peer = peers[(this.rounds / REQUEST_ROUNDS) % peers.length];
    const request: RingCommand = { kind: 'addOwner', member: host.self };
    if (peer !== undefined) host.send(peer.number, request);
  }
}
