/**
 * Asks peers to add this node to the ring when it first joins the cluster. A node that is later
 * removed from the ring does not ask again.
 */

import type { Host } from '../../host/host';
import type { RingCommand } from '../../hash-table/ring/consensus/ring-messages';
import type { IdentityStore } from './identity-store';

/** Interval between requests to be added to the ring, in units of `ROUND_TICKS`. */
const REQUEST_ROUNDS = 4;

export class Ownership {
  private rounds = 0;

  /** @param isSettled returns true if the node owns tokens or is configured to run without any */
  constructor(
    private readonly host: Host,
    private readonly identityStore: IdentityStore,
    private readonly isSettled: () => boolean,
  ) {}

  /**
   * Persists the `isMember` flag as soon as this node owns tokens or runs as a spare. Without the
   * flag, a node that was removed from the ring while it was down would add itself again on
   * restart.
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
