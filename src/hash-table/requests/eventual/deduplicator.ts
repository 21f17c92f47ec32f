/**
 * Chooses one plan for all attempts of a write, even if they run concurrently on different nodes.
 * It is used only where atomic operations are unavailable, such as with vector clocks.
 *
 * Each request ID is one instance of Paxos, whose acceptors are the replicas of the key. Votes are
 * not persisted, so the choice holds only while every majority of the key's replicas includes one
 * that still has its vote.
 */

import type { Address } from '../../../host/base/address';
import type { Host, TimerId } from '../../../host/host';
import { Timer } from '../../../host/timer';
import {
  afterAccept,
  afterPrepare,
  type Ballot,
  NO_VOTE,
  Proposer,
  type Vote,
} from '../../ring/consensus/paxos';
import { type ExpiringTable, requestIdTable } from '../../replica/expiring-table';
import type { RequestContext } from '../request-context';
import type { DedupeMessage, WritePlan } from './dedupe-messages';

interface Attempt {
  readonly id: string;
  readonly key: string;
  /** The plan to propose unless another attempt's plan has been accepted. */
  readonly plan: WritePlan;
  readonly done: (chosen: WritePlan | undefined) => void;
  /** When the attempt fails, on the monotonic clock. */
  readonly endsAt: number;
  /** The delay before the next retry. It doubles each time, so that competing attempts finish. */
  delay: number;
}

/** One ballot of an attempt. */
interface Round {
  readonly attempt: Attempt;
  readonly proposer: Proposer<WritePlan>;
  timer?: TimerId;
  isRejected: boolean;
}

const FIRST_RETRY_TICKS = 100;
/** A large plan gets more time before it is resent, so that resending does not overload a link. */
const CHARACTERS_PER_TICK = 1_000;

export class Deduplicator {
  readonly votes: ExpiringTable<Vote<WritePlan>>;
  private readonly host: Host;
  /** The ballots in progress, by round number. */
  private readonly rounds = new Map<number, Round>();
  /** The highest round number that this node has used or seen. */
  private lastRound = 0;

  constructor(private readonly context: RequestContext) {
    this.host = context.host;
    this.votes = requestIdTable(context.host, context.replica.retryMemory);
  }

  /**
   * Proposes a plan for a request. Calls `done` with the chosen plan, or with undefined if a
   * majority of the key's replicas does not respond within the operation timeout.
   */
  choose(id: string, key: string, plan: WritePlan, done: Attempt['done']): void {
    const endsAt = this.host.monotonicNow() + this.context.options.operationTimeoutTicks;
    const transferTicks = Math.floor((plan.previous[0]?.length ?? 0) / CHARACTERS_PER_TICK);
    this.begin({ id, key, plan, done, endsAt, delay: FIRST_RETRY_TICKS + transferTicks });
  }

  onMessage(from: Address, message: DedupeMessage): void {
    if (message.kind === 'dedupePrepare') {
      const { id, ballot } = message;
      const vote = afterPrepare(this.votes.get(id) ?? NO_VOTE, ballot);
      if (this.cast(from, id, ballot, vote))
        this.send(from, { kind: 'dedupePromise', ballot, accepted: vote.accepted });
    } else if (message.kind === 'dedupeAccept') {
      const { id, proposal } = message;
      const { ballot } = proposal;
      if (this.cast(from, id, ballot, afterAccept(this.votes.get(id) ?? NO_VOTE, proposal)))
        this.send(from, { kind: 'dedupeAccepted', ballot });
    } else this.onResponse(from, message);
  }

  private readonly retryDue = new Timer('dedupeRetry', (number) => {
    const round = this.rounds.get(number)!;
    const { attempt, isRejected } = round;
    const isExpired = this.host.monotonicNow() >= attempt.endsAt;
    if (isExpired || isRejected) this.rounds.delete(number);
    attempt.delay *= 2;
    if (isExpired) attempt.done(undefined);
    else if (isRejected) this.begin(attempt);
    else this.sendWithRetry(round);
  });

  /**
   * Stores this node's vote and returns true. If there is no vote, because a higher ballot was
   * promised, rejects the ballot and returns false.
   */
  private cast(
    proposer: Address,
    id: string,
    ballot: Ballot,
    vote: Vote<WritePlan> | undefined,
  ): vote is Vote<WritePlan> {
    this.lastRound = Math.max(this.lastRound, ballot.round);
    if (vote !== undefined) this.votes.set(id, vote, vote.accepted?.value.previous[0]?.length ?? 0);
    else this.send(proposer, { kind: 'dedupeRejected', ballot, round: this.lastRound });
    return vote !== undefined;
  }

  private onResponse(from: Address, message: Exclude<DedupeMessage, { id: string }>): void {
    const { round: number, boot } = message.ballot;
    const round = this.rounds.get(number);
    if (round === undefined || boot !== this.host.boot) return;
    const { proposer, attempt, timer } = round;
    if (message.kind === 'dedupeRejected') {
      this.lastRound = Math.max(this.lastRound, message.round);
      round.isRejected = true;
    } else if (message.kind === 'dedupePromise') {
      if (proposer.onPromise(from, message.accepted)) this.sendToAwaited(round);
    } else if (proposer.onAccepted(from)) {
      this.rounds.delete(number);
      this.host.cancel(timer!);
      attempt.done(proposer.proposal!.value);
    }
  }

  private begin(attempt: Attempt): void {
    const ballot = { round: ++this.lastRound, proposer: this.host.self, boot: this.host.boot };
    const replicas = this.context.ring().preferenceList(attempt.key, this.context.options.replicas);
    const acceptors = replicas.map(({ address }) => address);
    const proposer = new Proposer(ballot, attempt.plan, acceptors);
    const round = { attempt, proposer, isRejected: false };
    this.rounds.set(ballot.round, round);
    this.sendWithRetry(round);
  }

  private sendWithRetry(round: Round): void {
    const { delay, endsAt } = round.attempt;
    const ticks = Math.min(delay, endsAt - this.host.monotonicNow());
    round.timer = this.host.setTimer(
      Math.max(0, ticks),
      this.retryDue,
      round.proposer.ballot.round,
    );
    this.sendToAwaited(round);
  }

  private sendToAwaited({ attempt: { id }, proposer: { ballot, proposal, awaited } }: Round): void {
    const message: DedupeMessage =
      proposal === undefined
        ? { kind: 'dedupePrepare', id, ballot }
        : { kind: 'dedupeAccept', id, proposal };
    for (const acceptor of awaited) this.send(acceptor, message);
  }

  private send(to: Address, message: DedupeMessage): void {
    this.host.send(to, message);
  }
}
