/** Asks peers to add a new node to the ring. A node does so only once: after a removal it stays off the ring. */

import type { Host } from '../host';
import type { RingCommand } from '../ring/ring-messages';
import type { IdentityStore } from './identity-store';

/** Rounds between two requests. */
const REQUEST_ROUNDS = 4;

export class Ownership {
  private rounds = 0;

  /** @param isSettled whether the node is an owner or a spare */
  constructor(
    private readonly host: Host,
    private readonly keeper: IdentityStore,
    private readonly isSettled: () => boolean,
  ) {}

  /** Records ownership as soon as it begins, because the node may be removed while it is down. */
  update(): void {
    if (!this.keeper.identity.isMember && this.isSettled()) this.keeper.change({ isMember: true });
  }

  onRound(): void {
    const { host, keeper } = this;
    this.update();
    if (keeper.identity.isMember || ++this.rounds % REQUEST_ROUNDS !== 0) return;
    const peers = keeper.peers.present;
    const peer = peers[(this.rounds / REQUEST_ROUNDS) % peers.length];
    const request: RingCommand = { kind: 'addOwner', member: host.self };
    if (peer !== undefined) host.send(peer.number, request);
  }
}
