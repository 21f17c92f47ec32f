/**
 * Decides whether a single-node cluster was created by mistake: its node lost its directory and started without
 * `--join` while its peers were unreachable. A cluster that has ever had a second node never yields.
 */

import type { GreetingReply } from './greeting';
import { addressOf, type Contact } from './identity';
import type { NodeSession } from './session';

/** After this long, or after a restart, a single node counts as an established cluster. */
const NEW_TICKS = 600_000;

export class Claims {
  /** The cluster of each node that lists this one as a member. */
  private readonly claimants = new Map<string, string>();
  private readonly establishedAt: number;

  constructor(
    private readonly session: NodeSession,
    isNew: boolean,
  ) {
    this.establishedAt = isNew ? session.now + NEW_TICKS : -Infinity;
  }

  /** Counts the reply of a member of another cluster. Returns true if this node must yield to that cluster. */
  add({ sender, peers, duplicate }: GreetingReply): boolean {
    const { id } = this.session.options;
    const members = peers.filter(({ hasLeft }) => hasLeft !== true);
    const isMissed =
      sender.id !== id && duplicate === undefined && members.some((peer) => peer.id === id);
    if (!isMissed) return false;
    const { cluster } = sender.member!;
    this.claimants.set(sender.id, cluster);
    if (this.session.now < this.establishedAt) return true;
    // This node is one of the members, so a single stray node is never a majority.
    return (
      2 * [...this.claimants.values()].filter((each) => each === cluster).length > members.length
    );
  }
}

export function claimedMessage(claimant: Contact): string {
  const address = addressOf(claimant);
  return `this node belongs to the cluster of ${address}, but it started on an empty directory and accepted writes as a separate cluster. Move the data directory away and start again with --join ${address}. To read those writes, run fork on the moved directory and serve it on another port.`;
}
