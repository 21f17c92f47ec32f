/** Responds to a ping with an ack that carries piggybacked updates. */

import type { Address } from '../../base/address';
import type { Gossip } from './gossip';
import { DEAD, LEFT, stateOf, UNKNOWN } from './table/members';
import type { SwimNode } from './swim-node';

export function handlePing(node: SwimNode, gossip: Gossip, from: Address, sequence: number): void {
  const { members } = node;
  const state = stateOf(members, from);
  // If the sender is marked dead, tell it so that it can refute.
  const updates = state === DEAD ? gossip.takeWith(members.find(from)) : gossip.take();
  node.send(from, { kind: 'ack', sequence, updates });
  if (state === UNKNOWN || state === LEFT) node.onNonMemberSeen(from);
}
