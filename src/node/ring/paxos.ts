/**
 * Paxos (Lamport, Paxos Made Simple, 2001, section 2.2): of all values that are proposed one is chosen, whoever
 * proposes at once, crashes or is cut off. A value is chosen once a majority of the acceptors has accepted it
 * under one number. Any two majorities have an acceptor in common, so whoever asks a majority first hears of
 * what may have been chosen, and proposes that.
 */

import type { Address } from '../address';
import { invariant } from '../invariant';

/** Numbers a proposal. No two are the same: a proposer that starts again does so in another boot. */
export interface Ballot {
  readonly round: number;
  readonly proposer: Address;
  readonly boot: number;
}

export interface Proposal<Value> {
  readonly ballot: Ballot;
  readonly value: Value;
}

/** What an acceptor must never forget: it is stored before anybody is told. */
export interface Vote<Value> {
  /** It accepts nothing that has a lower number. */
  readonly promised: Ballot;
  /** The proposal with the highest number that it has accepted. */
  readonly accepted?: Proposal<Value> | undefined;
}

/** Below 0 where a is lower than b, above 0 where it is higher, 0 for the same. */
export function compareBallots(a: Ballot, b: Ballot): number {
  return a.round - b.round || a.proposer - b.proposer || a.boot - b.boot;
}

/** Of an acceptor that was asked for nothing yet: lower than every ballot. */
export const NO_VOTE: Vote<never> = { promised: { round: 0, proposer: 0, boot: 0 } };

/**
 * Phase 1b: a promise to accept nothing that is numbered lower.
 * @returns the vote from then on; undefined where it has promised more
 */
export function afterPrepare<V>(vote: Vote<V>, ballot: Ballot): Vote<V> | undefined {
  if (compareBallots(ballot, vote.promised) < 0) return undefined;
  return { ...vote, promised: ballot };
}

/**
 * Phase 2b: a proposal is accepted, unless a higher number was promised.
 * @returns the vote from then on; undefined where it has promised more
 */
export function afterAccept<V>(vote: Vote<V>, proposal: Proposal<V>): Vote<V> | undefined {
  if (compareBallots(proposal.ballot, vote.promised) < 0) return undefined;
  return { promised: proposal.ballot, accepted: proposal };
}

/** Whether two votes of an acceptor are the same: no ballot has two proposals. */
export function isSameVote<V>(a: Vote<V>, b: Vote<V>): boolean {
  const accepted = a.accepted?.ballot ?? NO_VOTE.promised;
  const other = b.accepted?.ballot ?? NO_VOTE.promised;
  return compareBallots(a.promised, b.promised) === 0 && compareBallots(accepted, other) === 0;
}

export class Proposer<Value> {
  /** What the acceptors are to accept, once a majority of them has promised. */
  proposal: Proposal<Value> | undefined;
  /** What those who promised had accepted before. */
  private readonly promises = new Map<Address, Proposal<Value> | undefined>();
  private readonly accepted = new Set<Address>();

  /**
   * @param value is proposed where nothing may have been chosen yet
   * @param quorum how many acceptors must answer in each phase; a majority by default
   */
  constructor(
    readonly ballot: Ballot,
    readonly value: Value,
    private readonly acceptors: readonly Address[],
    private readonly quorum = Math.floor(acceptors.length / 2) + 1,
  ) {
    invariant(2 * quorum > acceptors.length, 'any two Paxos quorums intersect');
  }

  /** Who has not answered in the present phase. */
  get awaited(): readonly Address[] {
    const answered = this.proposal === undefined ? this.promises : this.accepted;
    return this.acceptors.filter((acceptor) => !answered.has(acceptor));
  }

  /** Phase 2a: with the promises of a majority it is settled what is proposed; returns true when it is. */
  onPromise(from: Address, accepted: Proposal<Value> | undefined): boolean {
    this.promises.set(from, accepted);
    if (this.proposal !== undefined || this.promises.size < this.quorum) return false;
    const before = [...this.promises.values()].filter((each) => each !== undefined);
    before.sort((a, b) => compareBallots(b.ballot, a.ballot));
    this.proposal = { ballot: this.ballot, value: before[0]?.value ?? this.value };
    return true;
  }

  /** Returns true where the proposal is chosen: a majority has accepted it. */
  onAccepted(from: Address): boolean {
    this.accepted.add(from);
    return this.accepted.size >= this.quorum;
  }
}
