/** Mistakes in Raft, as edits of the example. */

import { readFileSync } from 'node:fs';

type Edits = readonly (readonly [right: string, wrong: string])[];

const STALE = 'else if (message.term < this.term) return;';
// Reads that bypass the log: the leader confirms with a majority that it still leads.
const readIndex = (guard: string): Edits => [
  [
    '  vote: { fields',
    '  confirm: { fields: { term: counter, read: counter } },\n  confirmed: { fields: { term: counter, read: counter } },\n  vote: { fields',
  ],
  [
    '  private electionAt = 0;',
    '  private electionAt = 0;\n  private readonly reads: { operation: StoreOperation; acks: Set<Address> }[] = [];',
  ],
  [
    '    if (this.isLeader) this.propose(operation);\n',
    `    if (this.isLeader && operation.type === 'read'${guard}) {
      const read = this.reads.push({ operation, acks: new Set([this.host.self]) }) - 1;
      for (const peer of this.peers) this.host.send(peer, { kind: 'confirm', term: this.term, read });
    } else if (this.isLeader) this.propose(operation);\n`,
  ],
  [
    STALE,
    `${STALE}
    else if (message.kind === 'confirm') this.host.send(from, { ...message, kind: 'confirmed' });
    else if (message.kind === 'confirmed') {
      const read = this.reads[message.read];
      if (!this.isLeader || !read || read.acks.add(from).size < this.majority) return;
      this.waiting.get(idOf(read.operation))?.(...execute(this.values, read.operation));
      this.waiting.delete(idOf(read.operation));
    }`,
  ],
];
export const CORRECT: Record<string, Edits> = {
  raft: [],
  'read-index': readIndex(' && this.termAt(this.commitIndex) === this.term'),
};

export const RAFT_BUGS: Record<string, Edits> = {
  'read-without-no-op': readIndex(''),
  figure8: [[' && this.termAt(stored) === this.term', '']],
  'vote-not-persisted': [
    ["this.save({ kind: 'term', term, votedFor: candidate });", 'this.votedFor = candidate;'],
  ],
  'stale-votes': [
    [
      STALE,
      "else if (message.term < this.term && !(message.kind === 'vote' && this.votedFor === this.host.self && this.leader === undefined)) return;",
    ],
  ],
  'stale-append-truncates': [
    [
      "if (this.termAt(++index) !== entry.term) this.save({ kind: 'entry', index, entry });",
      "this.save({ kind: 'entry', index: ++index, entry });",
    ],
  ],
  'stale-reply': [
    [STALE, "else if (message.term < this.term && message.kind !== 'appended') return;"],
  ],
  'duplicate-votes': [['this.votes.add(voter)', 'this.votes.add(voter * 1000 + this.votes.size)']],
  'match-from-next': [
    ['ok ? index : 0);', 'ok ? index : 0, (this.nextIndex.get(node) ?? 1) - 1);'],
  ],
};

/** Returns the source text of the edited store. */
export function raftWith(edits: Edits): string {
  return edits.reduce(
    (text, [right, wrong]) => {
      if (text.split(right).length !== 2) throw new Error(`must occur exactly once: ${right}`);
      return text.replace(right, wrong);
    },
    readFileSync('examples/raft-store.ts', 'utf8'),
  );
}
