/**
 * Detects a single-node cluster that was created by mistake. This happens when a node loses its
 * data directory and starts without `--join` while its peers are unreachable. The node must then
 * abandon the new cluster. A cluster that has ever had a second node is never abandoned.
 */

import type { GreetingReply } from './greeting';
import { addressOf, type Contact } from '../../host/base/contact';
import type { NodeSession } from './session';

/**
 * For this long after creating a single-node cluster, a node abandons it as soon as one member of
 * another cluster lists the node as a peer. Later, or after a restart, a majority of that other
 * cluster must list the node.
 */
const NEW_TICKS = 600_000;

export class Claims {
  /**
   * The members of other clusters that list this node as a peer. Maps each one's node id to its
   * cluster id.
   */
  private readonly claimants = new Map<string, string>();
  private readonly establishedAt: number;

  constructor(
    private readonly session: NodeSession,
    isNew: boolean,
  ) {
    this.establishedAt = isNew ? session.now + NEW_TICKS : -Infinity;
  }

  /**
   * Records a reply from a member of another cluster. Returns true if the replies so far show that
   * this node belongs to that cluster.
   */
  add({ sender, peers, duplicate }: GreetingReply): boolean {
    const { id } = this.session.options;
    const members = peers.filter(({ hasLeft }) => hasLeft !== true);
    const isMissed =
      sender.id !== id && duplicate === undefined && members.some((peer) => peer.id === id);
    if (!isMissed) return false;
    const { cluster } = sender.member!;
    this.claimants.set(sender.id, cluster);
    if (this.session.now < this.establishedAt) return true;
    // Require a majority of the other cluster's members to list this node. The member count
    // includes this node, so a single peer is never a majority.
    return (
      2 * [...this.claimants.values()].filter((each) => each === cluster).length > members.length
    );
  }
}

export function claimedMessage(claimant: Contact): string {
  const address = addressOf(claimant);
  return `this node belongs to the cluster of ${address}, but it started with an empty data directory and accepted writes as a separate cluster. To rejoin, move the data directory aside and restart with --join ${address}. To read the writes that this node accepted, convert the moved directory with the \`fork\` command, then start it on another port.`;
}
