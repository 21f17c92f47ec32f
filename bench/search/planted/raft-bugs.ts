/** Classic mistakes in implementations of Raft, planted in the example store. */

import type { PlantedBug } from './planted-bug';

const IN_EXAMPLE = {
  file: '../examples/raft-store.ts',
  scenario: 'examples/raft.yaml',
  isStore: true,
} as const;

export const RAFT_BUGS: readonly PlantedBug[] = [
  {
    ...IN_EXAMPLE,
    name: 'raft stale reads',
    effect: 'A leader serves reads from its own state, although another may have been elected.',
    right: '    const id = idOf(operation);\n    this.waiting.set(id, respond);',
    wrong: `    if (this.isLeader && operation.type === 'read') return respond(...execute(this.values, operation));
    const id = idOf(operation);\n    this.waiting.set(id, respond);`,
  },
  {
    ...IN_EXAMPLE,
    name: 'raft vote not persisted',
    effect: 'A node that restarts can vote twice in one term.',
    right: "this.save({ kind: 'term', term, votedFor: candidate });",
    wrong: 'this.votedFor = candidate;',
  },
  {
    ...IN_EXAMPLE,
    name: 'raft vote for a shorter log',
    effect: 'A candidate that lacks committed entries of the latest term can win an election.',
    right: '(lastTerm === ownTerm && lastIndex >= this.log.length)',
    wrong: 'lastTerm === ownTerm',
  },
  {
    ...IN_EXAMPLE,
    name: 'raft earlier term committed',
    effect: "A leader commits an earlier term's entry as soon as a majority stores it.",
    right: ' && this.termAt(stored) === this.term',
    wrong: '',
  },
  {
    ...IN_EXAMPLE,
    name: 'raft ack before sync',
    effect: 'A follower acknowledges entries that a power failure can still erase.',
    right: "this.sendDurably([leader], { kind: 'appended', term, ok: true, index });",
    wrong: `this.host.send(leader, { kind: 'appended', term, ok: true, index });
    this.host.disk.sync(() => undefined);`,
  },
];
