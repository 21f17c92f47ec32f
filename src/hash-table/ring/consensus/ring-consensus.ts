/**
 * Uses Paxos to decide one ring state per epoch. The owners of each epoch run one Paxos instance to
 * decide the next state, forming a chain of configurations as in Vertical Paxos (Lamport et al.,
 * 2009). A joining node does not vote until it is an owner. Otherwise a node that never finishes
 * joining would make every later quorum harder to reach, even the one to cancel its own join.
 *
 * An owner that has lost its storage may have forgotten its votes, so it abstains. To regain its
 * vote, it proposes a no-op state to a majority of the other owners, which intersects every
 * majority that it may have belonged to. Once a state that it proposed after the loss is decided,
 * it votes again, because it cannot have voted in any later instance. If all owners have lost their
 * storage, there are no earlier decisions to protect, and they vote as on their first boot.
 */

import type { Address } from '../../../host/base/address';
import type { Host } from '../../../host/host';
import { invariant } from '../../../host/base/invariant';
import { type TokenRange, mergeRanges } from '../placement/token-range';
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
import { type PaxosMessage, RING_PROBE, type RingStateMessage } from './ring-messages';
import {
  addressesIn,
  isForceRemoved,
  isOwner,
  participantsOf,
  type RingState,
  votersOf,
} from './ring-state';
import type { PersistedRing } from './persisted-ring';

/** The longest that a preempted proposer waits is 2 to this power, in retry periods. */
export const BACKOFF_EXPONENT_MAX = 8;

export interface ConsensusOptions {
  /**
   * Writes the ring state to disk, then calls `then` with whether the write succeeded. Writes must
   * complete in order.
   */
  persist(ring: PersistedRing, then: (isDurable: boolean) => void): void;
  /**
   * Called as soon as this node learns that a newer ring state has been decided.
   * @param hasSkipped whether this node has missed the states before it
   */
  decided(state: RingState, hasSkipped: boolean): void;
  /** Called when a decided ring state has been written to disk. */
  stored(state: RingState): void;
}

export class RingConsensus {
  /**
   * Acceptor state for instance `newest.epoch + 1`. Within an instance `promised` never decreases,
   * and a vote is durable before any proposer learns of it.
   */
  private vote: Vote<RingState> = NO_VOTE;
  /**
   * Whether this node's Paxos acceptor state can be trusted. It cannot after a loss of storage,
   * which may have erased earlier votes.
   */
  private isVoter = true;
  /** Owners that have reported losing their Paxos acceptor state along with their storage. */
  private readonly votelessOwners = new Set<Address>();
  private proposer: Proposer<RingState> | undefined;
  /**
   * The nodes that this node's current proposal removes by force; undefined for an ordinary
   * proposal.
   */
  private forcing: readonly Address[] | undefined;
  /**
   * Whether this node has sent accept requests (Paxos phase 2) for its proposal. If so, another
   * proposer may complete it.
   */
  hasSentAccept = false;
  /**
   * The highest ballot round seen in the current Paxos instance. This node's next ballot uses a
   * higher round.
   */
  private round = 0;
  /**
   * How many times in a row this node's ballot was preempted by a higher one. It is the exponent of
   * the retry backoff.
   */
  private preemptions = 0;
  private backoffPeriods = 0;
  /**
   * The latest ring state and Paxos vote written to disk. Its epoch never exceeds `newest.epoch`.
   */
  private persisted: PersistedRing;
  /** Whether the latest disk write to finish has failed. */
  hasWriteFailed = false;
  private writesInFlight = 0;

  /** @param newest the newest state known to be decided; its epoch never decreases */
  constructor(
    private readonly host: Host,
    public newest: RingState,
    private readonly options: ConsensusOptions,
  ) {
    this.persisted = { state: newest, vote: NO_VOTE, isVoter: true };
  }

  /** Whether this node is a ring owner that may have lost its Paxos acceptor state. */
  get hasLostVotes(): boolean {
    return !this.isVoter && this.isAcceptor;
  }

  /**
   * Whether this node is cleared to vote on ring changes, according to its state on disk. Also true
   * for a node that is not a Paxos acceptor, because it has no vote to regain.
   */
  get hasVote(): boolean {
    return this.persisted.isVoter || !this.isAcceptor;
  }

  private get isAcceptor(): boolean {
    return isOwner(this.newest, this.host.self) && !isForceRemoved(this.newest, this.host.self);
  }

  /**
   * Whether this node must abstain from voting because it has lost its Paxos acceptor state. If
   * every other owner has lost that state too, nobody needs to abstain.
   */
  private get mustAbstain(): boolean {
    const { host, newest, votelessOwners } = this;
    if (!this.hasLostVotes) return false;
    const others = votersOf(newest).filter((owner) => owner !== host.self);
    return others.some((owner) => !votelessOwners.has(owner));
  }

  /**
   * Restores the state persisted by an earlier boot.
   * @param hasLostState whether the storage may have lost data
   */
  recover(persisted: PersistedRing | undefined, hasLostState: boolean): void {
    this.persisted = persisted ?? { state: this.newest, vote: NO_VOTE, isVoter: !hasLostState };
    this.newest = this.persisted.state;
    this.vote = this.persisted.vote;
    this.isVoter = this.persisted.isVoter;
  }

  /**
   * Proposes a ring state for the next epoch, and retries until Paxos decides this state or a
   * competing one. A node must propose at most one state per epoch and boot, because the epoch, the
   * proposer and its boot number identify the state.
   */
  propose(value: RingState): void {
    invariant(value.epoch === this.newest.epoch + 1, 'a proposal is for the next ring epoch');
    if (this.proposer === undefined) this.startBallot(value);
  }

  get isProposing(): boolean {
    return this.proposer !== undefined;
  }

  /**
   * Proposes a forced removal of `members`, replacing any current proposal. It needs the votes of
   * all surviving nodes instead of a majority.
   */
  force(value: RingState, members: readonly Address[]): void {
    invariant(
      instanceOf(value) === this.newest.epoch + 1,
      'a forced state is proposed in the next Paxos instance',
    );
    this.withdraw();
    this.forcing = members;
    this.round = Math.max(this.round, this.vote.promised.round);
    this.startBallot(value);
  }

  get isForcing(): boolean {
    return this.forcing !== undefined;
  }

  /** Acceptors that have not responded in the current phase of this node's proposal. */
  get awaited(): readonly Address[] {
    return this.proposer?.awaited ?? [];
  }

  withdraw(): void {
    this.proposer = undefined;
    this.forcing = undefined;
    this.hasSentAccept = false;
    this.preemptions = 0;
    this.backoffPeriods = 0;
  }

  /** Checks whether a node is alive. */
  probe(node: Address): void {
    this.send(node, RING_PROBE);
  }

  /** Sends the newest ring state to a node, which responds with its own if that is newer. */
  sendState(node: Address): void {
    this.send(node, { kind: 'ringState', ...this.newest });
  }

  onMessage(from: Address, message: PaxosMessage | RingStateMessage): void {
    switch (message.kind) {
      case 'ringState': {
        const { kind: _, ...state } = message;
        if (state.epoch > this.newest.epoch) this.learn(state);
        else if (state.epoch < this.newest.epoch) this.sendState(from);
        // This node refuses its peers' requests until it has stored their ring, and its disk may have room.
        else this.retryFailedWrite();
        break;
      }
      case 'ringPrepare':
        this.onPrepare(from, message.epoch, message.ballot);
        break;
      case 'ringForcePrepare':
        // Let this node vote on a forced change even if it has lost its Paxos state, because the
        // operator has accepted that risk.
        if (message.epoch === this.newest.epoch + 1) this.isVoter = true;
        this.onPrepare(from, message.epoch, message.ballot);
        break;
      case 'ringAccept':
        this.onAccept(from, message.ballot, message.value);
        break;
      case 'ringPromise':
        if (this.isCurrentBallot(message)) this.onPromise(from, message.accepted);
        break;
      case 'ringAccepted':
        if (this.isCurrentBallot(message)) this.onAccepted(from);
        break;
      case 'ringRejected':
        if (this.isCurrentBallot(message)) this.onRejected(message.promised);
        break;
      case 'ringForgotten':
        this.onForgotten(from);
    }
  }

  /** Retries a failed disk write and resends unanswered requests. */
  onRetry(): void {
    this.retryFailedWrite();
    if (this.proposer === undefined) return;
    if (this.backoffPeriods === 0) this.sendRequests();
    else if (--this.backoffPeriods === 0) this.startBallot(this.proposer.value);
  }

  private startBallot(value: RingState): void {
    const { self, boot } = this.host;
    const { newest, forcing, mustAbstain } = this;
    const ballot = { round: ++this.round, proposer: self, boot };
    if (forcing === undefined) {
      const voters = votersOf(newest).filter((owner) => owner !== self || !mustAbstain);
      this.proposer = new Proposer(ballot, value, voters);
    } else {
      const survivors = participantsOf(newest).filter((node) => !forcing.includes(node));
      this.proposer = new Proposer(ballot, value, survivors, survivors.length);
    }
    this.sendRequests();
  }

  /** Sends the prepare or accept request to every acceptor that has not responded to it. */
  private sendRequests(): void {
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
    if (!this.checkCanVote(from, epoch)) return;
    const vote = afterPrepare(this.vote, ballot);
    if (vote === undefined) this.reject(from, epoch, ballot);
    else {
      const { accepted } = vote;
      this.castVote(vote, () => {
        this.send(from, { kind: 'ringPromise', epoch, ballot, accepted });
      });
    }
  }

  private onAccept(from: Address, ballot: Ballot, value: RingState): void {
    const epoch = instanceOf(value);
    if (!this.checkCanVote(from, epoch)) return;
    const vote = afterAccept(this.vote, { ballot, value });
    if (vote === undefined) this.reject(from, epoch, ballot);
    else {
      this.castVote(vote, () => {
        this.send(from, { kind: 'ringAccepted', epoch, ballot });
      });
    }
  }

  /**
   * Whether this node may vote in the Paxos instance for `epoch`. If not, tells the proposer why.
   */
  private checkCanVote(from: Address, epoch: number): boolean {
    if (epoch !== this.newest.epoch + 1) {
      // Either the proposer or this node has missed a ring change, so exchange ring states.
      this.sendState(from);
      return false;
    }
    if (!this.isVoter) this.send(from, { kind: 'ringForgotten' });
    return !this.mustAbstain;
  }

  /**
   * Updates and persists this node's acceptor state.
   * @param then sends the response; called only once the new state is durable
   */
  private castVote(vote: Vote<RingState>, then: () => void): void {
    invariant(
      compareBallots(vote.promised, this.vote.promised) >= 0,
      'the promised ballot never decreases',
    );
    if (!isSameVote(vote, this.vote)) {
      this.vote = vote;
      this.persistState(then);
    } else if (this.persisted.vote === this.vote) then();
  }

  private reject(from: Address, epoch: number, ballot: Ballot): void {
    this.send(from, { kind: 'ringRejected', epoch, ballot, promised: this.vote.promised });
  }

  /** Whether a response belongs to this node's current ballot. */
  private isCurrentBallot({
    epoch,
    ballot,
  }: {
    readonly epoch: number;
    readonly ballot: Ballot;
  }): boolean {
    const own = this.proposer?.ballot;
    const isBallot = own?.round === ballot.round && own.boot === ballot.boot;
    return isBallot && epoch === this.newest.epoch + 1;
  }

  private onPromise(from: Address, accepted: Vote<RingState>['accepted']): void {
    if (!this.proposer!.onPromise(from, accepted)) return;
    this.hasSentAccept = true;
    this.sendRequests();
  }

  private onAccepted(from: Address): void {
    const { proposer, newest } = this;
    if (!proposer!.onAccepted(from)) return;
    const { value } = proposer!.proposal!;
    const joining = value.moving.slice(0, 1).map((node) => ({ first: node, last: node }));
    this.learn(value, mergeRanges([...newest.owners, ...value.owners, ...joining]));
  }

  private onForgotten(from: Address): void {
    const wasAbstaining = this.mustAbstain;
    this.votelessOwners.add(from);
    const mayVote = !this.mustAbstain;
    if (this.proposer !== undefined && wasAbstaining && mayVote)
      this.startBallot(this.proposer.value);
  }

  /** Backs off exponentially, with jitter, so that dueling proposers do not livelock. */
  private onRejected({ round }: Ballot): void {
    this.round = Math.max(this.round, round);
    if (this.backoffPeriods > 0) return;
    this.preemptions = Math.min(this.preemptions + 1, BACKOFF_EXPONENT_MAX);
    this.backoffPeriods = 1 + this.host.random.below(1 << this.preemptions);
  }

  /**
   * Adopts a newly decided state and starts the next Paxos instance.
   * @param recipients the nodes to notify of the decision
   */
  private learn(state: RingState, recipients: readonly TokenRange[] = []): void {
    const { self, boot } = this.host;
    const hasSkipped = state.epoch > this.newest.epoch + 1;
    this.newest = state;
    this.vote = NO_VOTE;
    this.round = 0;
    this.withdraw();
    if (state.coordinator === self && state.boot === boot) this.isVoter = true;
    for (const node of addressesIn(recipients)) if (node !== self) this.sendState(node);
    this.persistState(() => undefined);
    this.options.decided(state, hasSkipped);
  }

  private retryFailedWrite(): void {
    if (this.hasWriteFailed && this.writesInFlight === 0) this.persistState(() => undefined);
  }

  private persistState(then: () => void): void {
    const { newest: state, vote, isVoter } = this;
    const ring = { state, vote, isVoter };
    this.writesInFlight++;
    this.options.persist(ring, (isDurable) => {
      this.writesInFlight--;
      this.hasWriteFailed = !isDurable;
      if (!isDurable) return;
      const isNewer = state.epoch > this.persisted.state.epoch;
      this.persisted = ring;
      if (isNewer) this.options.stored(state);
      then();
    });
  }

  private send(to: Address, message: PaxosMessage | RingStateMessage): void {
    if (to === this.host.self) this.onMessage(to, message);
    else this.host.send(to, message);
  }
}
