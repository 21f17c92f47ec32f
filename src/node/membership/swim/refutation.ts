/**
 * What a node does when others say something of it: it lives, so it says so under a larger incarnation than the one
 * that was spoken of (SWIM, 4.2).
 */

import type { Address } from '../../address';
import { invariant } from '../../invariant';
import { INCARNATION_MAX } from '../incarnations';
import type { Gossip } from './gossip';
import { ALIVE, DEAD, SUSPECT, updateOf } from './members';
import type { SwimNode } from './swim-node';
import { type Update, updatesFrom } from './updates';

export function refute(node: SwimNode, gossip: Gossip, from: Address, said: Update): void {
  const { members, selfIndex } = node;
  const own = members.incarnationAt(selfIndex);
  const { state, incarnation, accuser } = said;
  if (incarnation < own) {
    // It has refuted that already. Who says so all the same is told, unless it passes on another's suspicion: it may
    // have heard of the refutation since.
    const isAccuser = state === DEAD || (state === SUSPECT && accuser === from);
    if (!isAccuser) return;
    node.send(from, { kind: 'news', updates: updatesFrom(updateOf(members, selfIndex, 0)) });
    return;
  }
  // Its own words.
  if (state === ALIVE && incarnation === own) return;

  invariant(members.stateAt(selfIndex) === ALIVE, 'a node always considers itself alive');
  members.set(selfIndex, ALIVE, Math.min(INCARNATION_MAX, incarnation + 1));
  node.onRefuted();
  gossip.add(selfIndex, updateOf(members, selfIndex, 0));
}
