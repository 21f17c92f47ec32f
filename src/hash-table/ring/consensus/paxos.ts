/**
 * Single-decree Paxos (Lamport, Paxos Made Simple, 2001, section 2.2). At most one value is chosen,
 * despite concurrent proposers, crashes and partitions. A value is chosen once a majority of
 * acceptors has accepted it in the same ballot. Any two majorities intersect, so a proposer that
 * first queries a majority learns of any value that may have been chosen, and proposes that value.
 */

import type { Address } from '../../../host/base/address';
import { invariant } from '../../../host/base/invariant';

/**
 * A Paxos proposal number. It includes the proposer's boot number, so that it stays unique across
 * restarts.
 */
export interface Ballot {
  readonly round: number;
  readonly proposer: Address;
  readonly boot: number;
}

export interface Proposal<Value> {
  readonly ballot: Ballot;
  readonly value: Value;
}

/** An acceptor's state. It must be durable before the acceptor responds. */
export interface Vote<Value> {
  /** The highest ballot promised. The acceptor rejects all lower ballots. Never decreases. */
  readonly promised: Ballot;
  /** The highest-numbered accepted proposal. Its ballot is never higher than `promised`. */
  readonly accepted?: Proposal<Value> | undefined;
}

/** Returns a negative number if a < b, a positive number if a > b, and 0 if they are equal. */
export function compareBallots(a: Ballot, b: Ballot): number {
  return a.round - b.round || a.proposer - b.proposer || a.boot - b.boot;
}

/**
 * The state of an acceptor that has not promised or accepted anything. Its ballot is lower than any
 * that a proposer uses.
 */
export const NO_VOTE: Vote<never> = { promised: { round: 0, proposer: 0, boot: 0 } };

/**
 * Phase 1b: promises to reject all lower ballots.
 * @returns the new acceptor state, or undefined if a higher ballot was already promised
 */
export function afterPrepare<V>(vote: Vote<V>, ballot: Ballot): Vote<V> | undefined {
  if (compareBallots(ballot, vote.promised) < 0) return undefined;
  return { ...vote, promised: ballot };
}

/**
 * Phase 2b: accepts a proposal.
 * @returns the new acceptor state, or undefined if a higher ballot was already promised
 */
export function afterAccept<V>(vote: Vote<V>, proposal: Proposal<V>): Vote<V> | undefined {
  if (compareBallots(proposal.ballot, vote.promised) < 0) return undefined;
  return { promised: proposal.ballot, accepted: proposal };
}

/**
 * Whether two acceptor states are equal. Comparing their ballots is sufficient, because a ballot
 * has at most one value.
 */
export function isSameVote<V>(a: Vote<V>, b: Vote<V>): boolean {
  const accepted = a.accepted?.ballot ?? NO_VOTE.promised;
  const other = b.accepted?.ballot ?? NO_VOTE.promised;
  return compareBallots(a.promised, b.promised) === 0 && compareBallots(accepted, other) === 0;
}

export class Proposer<Value> {
  /** The phase 2 proposal. Set once, when a quorum has promised, and never changed. */
  proposal: Proposal<Value> | undefined;
  /** Maps each acceptor that has sent a promise to the proposal that it last accepted, if any. */
  private readonly promises = new Map<Address, Proposal<Value> | undefined>();
  private readonly accepted = new Set<Address>();

  /**
   * @param value the value to propose, unless an acceptor reports that it has already accepted
   * another
   * @param quorum how many acceptors must respond in each phase; a majority by default
   */
  constructor(
    readonly ballot: Ballot,
    readonly value: Value,
    private readonly acceptors: readonly Address[],
    private readonly quorum = Math.floor(acceptors.length / 2) + 1,
  ) {
    invariant(2 * quorum > acceptors.length, 'any two Paxos quorums intersect');
  }

  /** Acceptors that have not responded in the current phase. */
  get awaited(): readonly Address[] {
    const answered = this.proposal === undefined ? this.promises : this.accepted;
    return this.acceptors.filter((acceptor) => !answered.has(acceptor));
  }

  /**
   * Records an acceptor's promise. Returns true if this promise completes a quorum, in which case
   * `proposal` is set and phase 2 can begin.
   */
  onPromise(from: Address, accepted: Proposal<Value> | undefined): boolean {
    this.promises.set(from, accepted);
    if (this.proposal !== undefined || this.promises.size < this.quorum) return false;
    const before = [...this.promises.values()].filter((each) => each !== undefined);
    before.sort((a, b) => compareBallots(b.ballot, a.ballot));
    this.proposal = { ballot: this.ballot, value: before[0]?.value ?? this.value };
    return true;
  }

  /**
   * Records that an acceptor has accepted the proposal. Returns true once a quorum has, which means
   * that the value is chosen.
   */
  onAccepted(from: Address): boolean {
    this.accepted.add(from);
    return this.accepted.size >= this.quorum;
  }
}
