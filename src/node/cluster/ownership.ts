/**
 * Lets a new node add itself to the ring, once the owners can reach it. It does so only once: after a
 * canceled join or a removal, only an operator can add it. A node may be down or lose its disk before it
 * learns that its join began, so its peers remember that too.
 *
 * Both records are in `node.json`, and either prevents a second request. An owner drops a queued
 * request once it has seen the join, or has missed an epoch.
 *
 * An owner that has missed an epoch may have missed a whole join, so it ignores a node's requests until
 * that node has had time to learn of it, and still reports that it is waiting. A majority saw the join,
 * because it voted for the cancellation, and tells the node in the answers to its keep-alives.
 */

import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import type { QueuedCommand } from '../../hash-table/ring/consensus/change-queue';
import type { RingCommand } from '../../hash-table/ring/consensus/ring-messages';
import { isOwner, type RingState, votersOf } from '../../hash-table/ring/consensus/ring-state';
import type { Node } from '../node';
import { SILENCE_TICKS } from './greeting';
import type { IdentityStore } from './identity-store';
import { Reachability } from './reachability';
import type { NodeSession } from './session';

/** Interval between requests to be added to the ring, in units of `ROUND_TICKS`. */
const REQUEST_ROUNDS = 4;

export class Ownership {
  readonly reachability: Reachability;
  private roundsSinceRequest = 0;
  private requests = 0;
  private hasOwnedTokens = false;
  private seenEpoch = 1;
  private missedEpochAt = -Infinity;

  constructor(
    private readonly host: Host,
    private readonly session: NodeSession,
    private readonly identityStore: IdentityStore,
    private readonly node: Node,
  ) {
    this.reachability = new Reachability(host, session, identityStore, node.isUp.bind(node));
  }

  /** Persists which nodes must no longer add themselves. */
  update(): void {
    const { host, identityStore, state } = this;
    const isInRing = state && (isOwner(state, host.self) || state.moving.includes(host.self));
    if (!identityStore.identity.isMember && (this.session.options.isSpare || isInRing === true))
      identityStore.change({ isMember: true });
    if (state === undefined) return;
    if (state.epoch > this.seenEpoch + 1) this.missedEpochAt = this.session.now;
    this.seenEpoch = state.epoch;
    const { peers } = identityStore;
    for (const { number } of peers.all) {
      if (isOwner(state, number)) peers.setJoinBegun(number, false);
      else if (state.moving.includes(number)) peers.setJoinBegun(number, true);
    }
  }

  onRound(): void {
    const { host, identityStore, reachability } = this;
    if (reachability.hasEnded) return;
    if (this.hasOwnedTokens) {
      reachability.checkAsOwner();
      return;
    }
    this.roundsSinceRequest++;
    const { state } = this;
    if (state === undefined) return;
    this.update();
    this.hasOwnedTokens = isOwner(state, host.self);
    if (this.hasOwnedTokens) return;
    const owners = reachability.check(votersOf(state));
    if (owners.length === 0) return;
    if (identityStore.identity.isMember) reachability.end();
    else if (this.roundsSinceRequest >= REQUEST_ROUNDS) {
      this.roundsSinceRequest = 0;
      const request: RingCommand = { kind: 'addOwner', member: host.self };
      host.send(owners[++this.requests % owners.length]!, request);
    }
  }

  /** Handles a peer's request to join. */
  onRequest(member: Address): void {
    const { peers } = this.identityStore;
    this.update();
    if (this.state === undefined) return;
    if (!peers.wasWaitingSince(member, this.missedEpochAt + SILENCE_TICKS)) return;
    if (!peers.isConnected(member) || peers.get(member)!.hasBegunJoin === true) return;
    const command: QueuedCommand = { kind: 'addOwner', member, isOwnRequest: true };
    this.node.onCommand(command);
  }

  /** The newest ring, or undefined until the stored one has been read. */
  private get state(): RingState | undefined {
    return this.node.store!.replica.recovering ? undefined : this.node.ringFacts()!.state;
  }
}
