/**
 * Decides whether a single-node cluster was created by mistake, because its node lost its data
 * directory and started without `--join` while its peers were unreachable. Such a node must abandon
 * its new cluster. This never applies to a cluster that has had a second node.
 */

import type { GreetingReply } from './greeting';
import { addressOf, type Contact } from './identity';
import type { NodeSession } from './session';

/**
 * How long a new single-node cluster is abandoned on the report of just one former peer. After this
 * time, or after a restart, a majority of the former cluster is required.
 */
const NEW_TICKS = 600_000;

export class Claims {
  /** Maps each node that lists this node as a member of its own cluster to that cluster's id. */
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
    // Require a majority of the other cluster. Its member count includes this node, so one stray
    // peer is never enough.
    return (
      2 * [...this.claimants.values()].filter((each) => each === cluster).length > members.length
    );
  }
}

export function claimedMessage(claimant: Contact): string {
  const address = addressOf(claimant);
  return `this node belongs to the cluster of ${address}, but it started on an empty directory and accepted writes as a separate cluster. Move the data directory away and start again with --join ${address}. To read those writes, run fork on the moved directory and serve it on another port.`;
}
