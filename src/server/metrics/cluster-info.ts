/** Derives the cluster section of INFO from a node's status. */

import type { NodeStatus } from '../../node/node';
import type { RingChange } from '../../hash-table/ring/ring-status';
import type { Info } from '../../node/redis/commands/info';
import type { WithIds } from '../admin/node-ids';

/** The members, owners and ring changes, as fields for INFO and RING STATUS. */
export function clusterInfo({ members, ring }: WithIds<NodeStatus>): Info[string] {
  const { epoch, owners, movement, next } = ring!;
  return {
    members: members.join(' '),
    owners: owners.join(' '),
    ring_epoch: epoch,
    movement: movement === undefined ? '' : formatRingChange(movement),
    movement_waits_for: movement?.awaited.join(' ') ?? '',
    next_movements: next.map(formatRingChange).join(', '),
  };
}

/**
 * Formats a ring change for RING STATUS. The `owners` command parses this format, so keep it
 * stable.
 */
function formatRingChange({ member, change, replaces }: WithIds<RingChange>): string {
  return `${member} ${change}${replaces === undefined ? '' : ` for ${replaces}`}`;
}
