/**
 * The states of the ring, one for each epoch: the owners of one decide by majority upon the next, by an instance
 * of Paxos (`paxos.ts`), as a chain of configurations does in Vertical Paxos (Lamport et al., 2009). Whoever is
 * to come does not vote before it has: one that never does would be a vote against all that comes next, the end
 * of waiting for it included.
 *
 * An owner that has lost its storage may have voted, and forgotten it. So it votes no more until a state is
 * decided that it has proposed since: what comes after that it cannot have voted upon before. It proposes one,
 * that changes nothing, to a majority of the others, which meets every majority that it may have been part of.
 * Where all owners have lost theirs nothing is left that a vote could undo, and they vote as in their first lives.
 */

import type { Address } from '../address';
import type { Host } from '../host';
import { invariant } from '../invariant';
import { type Arc, mergeArcs } from './arcs';
import { instanceOf } from './forced-change';
import {
  afterAccept,
  afterPrepare,
  type Ballot,
  compareBallots,
  isSameVote,
  NO_VOTE,
  Proposer,
  type Vote,
} from './paxos';
import type { PaxosMessage, RingStateMessage } from './ring-messages';
import {
  addressesIn,
  isForceRemoved,
  isOwner,
  participantsOf,
  type RingState,
  votersOf,
} from './ring-state';
import type { KeptRing } from './ring-text';

export interface ConsensusOptions {
  /** Stores what must outlive a restart; `then` is told whether it is there. One after the other, in order. */
  keep(ring: KeptRing, then: (isKept: boolean) => void): void;
  /** Is told of each newer state, at once. */
  decided(state: RingState): void;
  /** Is told of it again when it is stored. */
  stored(state: RingState): void;
}

export class RingConsensus {
  /**
   * Acceptor state for instance `newest.epoch + 1`. Within an instance `promised` never decreases,
   * and a vote is durable before any proposer learns of it.
   */
  private vote: Vote<RingState> = NO_VOTE;
  /** False where it may have voted before and has forgotten how. */
  private isVoter = true;
  /** Owners that have said so of themselves. */
  private readonly forgetful = new Set<Address>();
  private proposer: Proposer<RingState> | undefined;
  /** The nodes that `proposer` removes by force. Defined only while `proposer` is a forced one. */
  private forcing: readonly Address[] | undefined;
  /** Whether any ballot of this node's proposal reached phase 2, from where another proposer may complete it. */
  hasSentAccept = false;
  /** The highest round that was heard of in the present instance. */
  private round = 0;
  /** How often this proposer was overtaken by another, and for how many looks it gives way. */
  private overtaken = 0;
  private pause = 0;
  /** What is stored. */
  private kept: KeptRing;
  /** Whether the disk did not take what was to be stored last. */
  isRefused = false;

  /** @param newest the newest state that is known to be decided */
  constructor(
    private readonly host: Host,
    public newest: RingState,
    private readonly options: ConsensusOptions,
  ) {
    this.kept = { state: newest, vote: NO_VOTE, isVoter: true };
  }

  /** Whether this node is an owner that has forgotten how it has voted. */
  get isForgetful(): boolean {
    return !this.isVoter && this.isAcceptor;
  }

  /** Whether this node has its vote, if it is an owner, and will still have it after a restart. */
  get hasVote(): boolean {
    return this.kept.isVoter || !this.isAcceptor;
  }

  private get isAcceptor(): boolean {
    return isOwner(this.newest, this.host.self) && !isForceRemoved(this.newest, this.host.self);
  }

  /** Whether this node must not vote. */
  private get isSilent(): boolean {
    const { host, newest, forgetful } = this;
    if (!this.isForgetful) return false;
    const others = votersOf(newest).filter((owner) => owner !== host.self);
    return others.some((owner) => !forgetful.has(owner));
  }

  /**
   * Goes on where an earlier boot ended.
   * @param hasForgotten whether there may have been more than is there
   */
  recover(kept: KeptRing | undefined, hasForgotten: boolean): void {
    this.kept = kept ?? { state: this.newest, vote: NO_VOTE, isVoter: !hasForgotten };
    this.newest = this.kept.state;
    this.vote = this.kept.vote;
    this.isVoter = this.kept.isVoter;
  }

  /**
   * Proposes what is to come after the newest state, until something is decided. Of each epoch a node proposes one
   * state in one boot, so that its name tells it from all others.
   */
  propose(value: RingState): void {
    invariant(value.epoch === this.newest.epoch + 1, 'a proposal is for the next ring epoch');
    if (this.proposer === undefined) this.begin(value);
  }

  get isProposing(): boolean {
    return this.proposer !== undefined;
  }

  /** Replaces this node's proposal with one that all participants except `members` must accept. */
  force(value: RingState, members: readonly Address[]): void {
    invariant(
      instanceOf(value) === this.newest.epoch + 1,
      'a forced state is proposed in the next Paxos instance',
    );
    this.withdraw();
    this.forcing = members;
    this.round = Math.max(this.round, this.vote.promised.round);
    this.begin(value);
  }

  get isForcing(): boolean {
    return this.forcing !== undefined;
  }

  /** Acceptors that have not answered the current phase of this node's proposal. */
  get awaited(): readonly Address[] {
    return this.proposer?.awaited ?? [];
  }

  withdraw(): void {
    this.proposer = undefined;
    this.forcing = undefined;
    this.hasSentAccept = false;
    this.overtaken = 0;
    this.pause = 0;
  }

  /** Makes a live node answer: a prepare for a past epoch changes nothing and returns the newest state. */
  probe(node: Address): void {
    this.send(node, { kind: 'ringPrepare', epoch: 0, ballot: NO_VOTE.promised });
  }

  /** Tells a node the newest state, or has that tell a newer one. */
  tell(node: Address): void {
    this.send(node, { kind: 'ringState', ...this.newest });
  }

  onMessage(from: Address, message: PaxosMessage | RingStateMessage): void {
    switch (message.kind) {
      case 'ringState': {
        const { kind: _, ...state } = message;
        if (state.epoch > this.newest.epoch) this.learn(state);
        else if (state.epoch < this.newest.epoch) this.tell(from);
        break;
      }
      case 'ringPrepare':
        this.onPrepare(from, message.epoch, message.ballot);
        break;
      case 'ringForcePrepare':
        // The operator has accepted that forgotten votes no longer count.
        if (message.epoch === this.newest.epoch + 1) this.isVoter = true;
        this.onPrepare(from, message.epoch, message.ballot);
        break;
      case 'ringAccept':
        this.onAccept(from, message.ballot, message.value);
        break;
      case 'ringPromise':
        if (this.isOwn(message)) this.onPromise(from, message.accepted);
        break;
      case 'ringAccepted':
        if (this.isOwn(message)) this.onAccepted(from);
        break;
      case 'ringRejected':
        if (this.isOwn(message)) this.onRejected(message.promised);
        break;
      case 'ringForgotten':
        this.onForgotten(from);
    }
  }

  /** Says again what was not answered, and stores what did not fit. */
  onRetry(): void {
    if (this.isRefused) this.store(() => undefined);
    if (this.proposer === undefined) return;
    if (this.pause === 0) this.ask();
    else if (--this.pause === 0) this.begin(this.proposer.value);
  }

  private begin(value: RingState): void {
    const { self, boot } = this.host;
    const { newest, forcing, isSilent } = this;
    const ballot = { round: ++this.round, proposer: self, boot };
    if (forcing === undefined) {
      const voters = votersOf(newest).filter((owner) => owner !== self || !isSilent);
      this.proposer = new Proposer(ballot, value, voters);
    } else {
      const survivors = participantsOf(newest).filter((node) => !forcing.includes(node));
      this.proposer = new Proposer(ballot, value, survivors, survivors.length);
    }
    this.ask();
  }

  /** Asks whoever has not answered yet. */
  private ask(): void {
    const { ballot, proposal, awaited } = this.proposer!;
    const epoch = this.newest.epoch + 1;
    const prepare: PaxosMessage =
      this.forcing === undefined
        ? { kind: 'ringPrepare', epoch, ballot }
        : { kind: 'ringForcePrepare', epoch, ballot, members: this.forcing };
    const message: PaxosMessage =
      proposal === undefined ? prepare : { kind: 'ringAccept', ...proposal };
    for (const acceptor of awaited) this.send(acceptor, message);
  }

  private onPrepare(from: Address, epoch: number, ballot: Ballot): void {
    if (!this.isToVote(from, epoch)) return;
    const vote = afterPrepare(this.vote, ballot);
    if (vote === undefined) this.reject(from, epoch, ballot);
    else {
      const { accepted } = vote;
      this.cast(vote, () => {
        this.send(from, { kind: 'ringPromise', epoch, ballot, accepted });
      });
    }
  }

  private onAccept(from: Address, ballot: Ballot, value: RingState): void {
    const epoch = instanceOf(value);
    if (!this.isToVote(from, epoch)) return;
    const vote = afterAccept(this.vote, { ballot, value });
    if (vote === undefined) this.reject(from, epoch, ballot);
    else {
      this.cast(vote, () => {
        this.send(from, { kind: 'ringAccepted', epoch, ballot });
      });
    }
  }

  /** Whether this node has a vote on the state of an epoch. */
  private isToVote(from: Address, epoch: number): boolean {
    if (epoch !== this.newest.epoch + 1) {
      // One of the two does not know yet what was decided.
      this.tell(from);
      return false;
    }
    if (!this.isVoter) this.send(from, { kind: 'ringForgotten' });
    return !this.isSilent;
  }

  /** @param then tells it to whoever asked, once it is stored */
  private cast(vote: Vote<RingState>, then: () => void): void {
    invariant(
      compareBallots(vote.promised, this.vote.promised) >= 0,
      'the promised ballot never decreases',
    );
    if (!isSameVote(vote, this.vote)) {
      this.vote = vote;
      this.store(then);
    } else if (this.kept.vote === this.vote) then();
  }

  private reject(from: Address, epoch: number, ballot: Ballot): void {
    this.send(from, { kind: 'ringRejected', epoch, ballot, promised: this.vote.promised });
  }

  /** Whether an answer is to what this node asks now. */
  private isOwn({ epoch, ballot }: { readonly epoch: number; readonly ballot: Ballot }): boolean {
    const own = this.proposer?.ballot;
    const isBallot = own?.round === ballot.round && own.boot === ballot.boot;
    return isBallot && epoch === this.newest.epoch + 1;
  }

  private onPromise(from: Address, accepted: Vote<RingState>['accepted']): void {
    if (!this.proposer!.onPromise(from, accepted)) return;
    this.hasSentAccept = true;
    this.ask();
  }

  private onAccepted(from: Address): void {
    const { proposer, newest } = this;
    if (!proposer!.onAccepted(from)) return;
    const { value } = proposer!.proposal!;
    const coming = value.moving.slice(0, 1).map((node) => ({ first: node, last: node }));
    this.learn(value, mergeArcs([...newest.owners, ...value.owners, ...coming]));
  }

  private onForgotten(from: Address): void {
    const wasSilent = this.isSilent;
    this.forgetful.add(from);
    const mayVote = !this.isSilent;
    if (this.proposer !== undefined && wasSilent && mayVote) this.begin(this.proposer.value);
  }

  /** Gives way to a higher number for a while, longer each time, lest two overtake each other for ever. */
  private onRejected({ round }: Ballot): void {
    this.round = Math.max(this.round, round);
    if (this.pause > 0) return;
    this.overtaken = Math.min(this.overtaken + 1, 8);
    this.pause = 1 + this.host.random.below(1 << this.overtaken);
  }

  /**
   * A newer state is decided.
   * @param concerned who is told by this node
   */
  private learn(state: RingState, concerned: readonly Arc[] = []): void {
    const { self, boot } = this.host;
    this.newest = state;
    this.vote = NO_VOTE;
    this.round = 0;
    this.withdraw();
    if (state.coordinator === self && state.boot === boot) this.isVoter = true;
    for (const node of addressesIn(concerned)) if (node !== self) this.tell(node);
    this.store(() => undefined);
    this.options.decided(state);
  }

  private store(then: () => void): void {
    const { newest: state, vote, isVoter } = this;
    const ring = { state, vote, isVoter };
    this.isRefused = false;
    this.options.keep(ring, (isKept) => {
      if (!isKept) {
        this.isRefused = true;
        return;
      }
      const isNewer = state.epoch > this.kept.state.epoch;
      this.kept = ring;
      if (isNewer) this.options.stored(state);
      then();
    });
  }

  private send(to: Address, message: PaxosMessage | RingStateMessage): void {
    if (to === this.host.self) this.onMessage(to, message);
    else this.host.send(to, message);
  }
}
