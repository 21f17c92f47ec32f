/**
 * Handles updates about the local node. The node refutes a suspicion or death by announcing that it
 * is alive with a higher incarnation (SWIM, section 4.2).
 */

import type { Address } from '../../host/base/address';
import { invariant } from '../../host/base/invariant';
import { INCARNATION_MAX } from '../core/incarnations';
import type { Gossip } from './gossip';
import { ALIVE, DEAD, SUSPECT, updateOf } from './table/members';
import type { SwimNode } from './swim-node';
import { type Update, prependUpdate } from './table/updates';

export function refute(node: SwimNode, gossip: Gossip, from: Address, update: Update): void {
  const { members, selfIndex } = node;
  const own = members.incarnationAt(selfIndex);
  const { state, incarnation, accuser } = update;
  if (incarnation < own) {
    // The update is about an earlier incarnation of this node. Send the current one to a sender
    // that suspects this node itself or considers it dead. A sender that only relays another node's
    // suspicion may already have the refutation.
    const isAccuser = state === DEAD || (state === SUSPECT && accuser === from);
    if (!isAccuser) return;
    node.send(from, { kind: 'news', updates: prependUpdate(updateOf(members, selfIndex, 0)) });
    return;
  }
  // Ignore this node's own alive announcement when gossip brings it back.
  if (state === ALIVE && incarnation === own) return;

  invariant(members.stateAt(selfIndex) === ALIVE, 'a node always considers itself alive');
  members.set(selfIndex, ALIVE, Math.min(INCARNATION_MAX, incarnation + 1));
  node.onRefuted();
  gossip.add(selfIndex, updateOf(members, selfIndex, 0));
}
