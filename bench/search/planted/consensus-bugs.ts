/** Bugs in ring consensus that only competing ring changes expose. */

import type { PlantedBug } from './planted-bug';

export const CONSENSUS_BUGS: readonly PlantedBug[] = [
  {
    name: 'accepted value ignored',
    effect: 'A proposer proposes its own value although an acceptor has reported another.',
    file: 'hash-table/ring/consensus/paxos.ts',
    right: 'before[0]?.value ?? this.value',
    wrong: 'this.value',
  },
  {
    name: 'vote not recovered',
    effect: 'An acceptor forgets the value that it accepted when it restarts.',
    file: 'hash-table/ring/consensus/ring-consensus.ts',
    right: 'this.vote = this.persisted.vote;',
    wrong: 'this.vote = { promised: this.persisted.vote.promised };',
  },
  {
    name: 'promise not kept',
    effect: 'An acceptor accepts a proposal although it has promised a higher ballot.',
    file: 'hash-table/ring/consensus/paxos.ts',
    right:
      'if (compareBallots(proposal.ballot, vote.promised) < 0) return undefined;\n  return { promised: proposal.ballot,',
    wrong:
      'const isLower = compareBallots(proposal.ballot, vote.promised) < 0;\n  return { promised: isLower ? vote.promised : proposal.ballot,',
  },
  {
    name: 'no retry after preemption',
    effect: 'A proposer whose ballot was rejected never starts a higher one.',
    file: 'hash-table/ring/consensus/ring-consensus.ts',
    right: 'else if (--this.backoffPeriods === 0) this.startBallot(this.proposer.value);',
    wrong: 'else this.backoffPeriods--;',
  },
];
