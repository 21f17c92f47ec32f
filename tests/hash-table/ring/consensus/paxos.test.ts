import * as fc from 'fast-check';
import {
  afterAccept,
  afterPrepare,
  type Ballot,
  compareBallots,
  NO_VOTE,
  type Proposal,
  Proposer,
  type Vote,
} from '../../../../src/hash-table/ring/consensus/paxos';
import { scaledTrials } from '../../../support/trials';

const ballot = (round: number, proposer = 1): Ballot => ({ round, proposer, boot: 1 });

test('a value is chosen once a majority has promised and then accepted', () => {
  const proposer = new Proposer(ballot(1), 'a', [1, 2, 3]);
  expect(proposer.awaited).toEqual([1, 2, 3]);
  expect(proposer.onPromise(1, undefined)).toBe(false);
  expect(proposer.onPromise(1, undefined)).toBe(false);
  expect(proposer.onPromise(3, undefined)).toBe(true);
  expect(proposer.proposal).toEqual({ ballot: ballot(1), value: 'a' });
  expect(proposer.onAccepted(2)).toBe(false);
  expect(proposer.awaited).toEqual([1, 3]);
  expect(proposer.onAccepted(3)).toBe(true);
});

test('a proposer adopts the accepted value with the highest ballot', () => {
  const proposer = new Proposer(ballot(5), 'a', [1, 2, 3]);
  proposer.onPromise(1, { ballot: ballot(2, 3), value: 'c' });
  proposer.onPromise(2, { ballot: ballot(2, 2), value: 'b' });
  expect(proposer.proposal).toEqual({ ballot: ballot(5), value: 'c' });
});

test('an acceptor rejects ballots below the one that it promised', () => {
  const promised = afterPrepare<string>(NO_VOTE, ballot(3))!;
  expect(afterPrepare(promised, ballot(2, 9))).toBeUndefined();
  expect(afterAccept(promised, { ballot: ballot(2, 9), value: 'a' })).toBeUndefined();
  const accepted = afterAccept(promised, { ballot: ballot(3), value: 'a' })!;
  expect(afterPrepare(accepted, ballot(4))).toEqual({ ...accepted, promised: ballot(4) });
});

type Said = { readonly from: number; readonly to: number } & (
  | { readonly kind: 'prepare'; readonly ballot: Ballot }
  | { readonly kind: 'promise'; readonly ballot: Ballot; readonly vote: Vote<number> }
  | { readonly kind: 'accept'; readonly proposal: Proposal<number> }
  | { readonly kind: 'accepted'; readonly ballot: Ballot }
);

/** One Paxos instance whose messages may be reordered, delayed, duplicated or lost. */
class Instance {
  readonly chosen = new Set<number>();
  private readonly said: Said[] = [];
  private readonly votes = new Map<number, Vote<number>>();
  private readonly proposers = new Map<number, Proposer<number>>();

  constructor(private readonly acceptors: readonly number[]) {}

  propose(proposer: number, round: number): void {
    const known = this.proposers.get(proposer)?.ballot.round ?? 0;
    const next = ballot(known + round, proposer);
    this.proposers.set(proposer, new Proposer(next, proposer, this.acceptors));
    for (const to of this.acceptors)
      this.said.push({ from: proposer, to, kind: 'prepare', ballot: next });
  }

  deliver(which: number): void {
    const message = this.said[which % Math.max(1, this.said.length)];
    if (message === undefined) return;
    const { from, to } = message;
    const vote = this.votes.get(to) ?? NO_VOTE;
    const proposer = this.proposers.get(to);
    if (message.kind === 'prepare') {
      const next = afterPrepare(vote, message.ballot);
      if (next === undefined) return;
      this.votes.set(to, next);
      this.said.push({ from: to, to: from, kind: 'promise', ballot: message.ballot, vote: next });
    } else if (message.kind === 'accept') {
      const next = afterAccept(vote, message.proposal);
      if (next === undefined) return;
      this.votes.set(to, next);
      this.said.push({ from: to, to: from, kind: 'accepted', ballot: message.proposal.ballot });
    } else if (proposer !== undefined && compareBallots(proposer.ballot, message.ballot) === 0) {
      if (message.kind === 'accepted') {
        if (proposer.onAccepted(from)) this.chosen.add(proposer.proposal!.value);
      } else if (proposer.onPromise(from, message.vote.accepted)) {
        const proposal = proposer.proposal!;
        for (const each of this.acceptors) {
          this.said.push({ from: to, to: each, kind: 'accept', proposal });
        }
      }
    }
  }
}

test('at most one value is chosen, despite network faults and concurrent proposers', async () => {
  const step = fc.oneof(
    {
      weight: 1,
      arbitrary: fc.record({
        by: fc.integer({ min: 1, max: 3 }),
        round: fc.integer({ min: 1, max: 3 }),
      }),
    },
    { weight: 12, arbitrary: fc.nat() },
  );
  let chosen = 0;
  const steps = fc.array(step, { minLength: 60, maxLength: 200, size: 'max' });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 5 }), steps, (acceptors, list) => {
      const instance = new Instance(Array.from({ length: acceptors }, (_, i) => i + 1));
      for (const each of list) {
        if (typeof each === 'number') instance.deliver(each);
        else instance.propose(each.by, each.round);
      }
      expect(instance.chosen.size).toBeLessThan(2);
      chosen += instance.chosen.size;
    }),
    { seed: 1, numRuns: scaledTrials(4000) },
  );
  expect(chosen).toBeGreaterThan(scaledTrials(4000) / 4);
});
