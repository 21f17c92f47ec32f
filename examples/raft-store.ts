/**
 * A linearizable store that uses Raft (Ongaro and Ousterhout, 2014): leader election, log
 * replication and persistence. Every node stores every key, and reads go through the log. It has no
 * snapshots, membership changes or TTLs, and assumes small values and ticks of 1 ms.
 *
 *     ringsim search examples/raft.yaml --store examples/raft-store.ts
 */

import { fields, keyValueStore } from 'ringsim';
import type {
  Address,
  AtomicResult,
  CustomStoreOptions,
  MessageOf,
  Respond,
  StoreHost,
  StoreNode,
  StoreOperation,
} from 'ringsim';

const HEARTBEAT_TICKS = 50;
const ELECTION_TICKS = 150;
const BATCH = 20;

const { address, boolean, counter, listOf, operation, optional, struct } = fields;
const entry = struct({ term: counter, operation });
const messages = {
  forward: { fields: { operation } },
  requestVote: { fields: { term: counter, lastIndex: counter, lastTerm: counter } },
  vote: { fields: { term: counter } },
  append: {
    fields: {
      term: counter,
      previousIndex: counter,
      previousTerm: counter,
      entries: listOf(entry, BATCH),
      commitIndex: counter,
    },
  },
  /** `index` is the last entry that matches, or after a rejection, the last one that may. */
  appended: { fields: { term: counter, ok: boolean, index: counter } },
};
const events = {
  voted: { fields: { term: counter, candidate: address } },
  elected: { fields: { term: counter } },
  committed: { fields: { index: counter } },
};
const records = {
  term: { fields: { term: counter, votedFor: optional(address) } },
  /** Replaces the entry at `index`, and removes all later ones. */
  entry: { fields: { index: counter, entry } },
};

type Message = MessageOf<typeof messages>;
type Of<Kind> = Extract<Message, { kind: Kind }>;
type DiskRecord = MessageOf<typeof records>;
type Host = StoreHost<Message, MessageOf<typeof events>, DiskRecord>;
type Entry = Of<'append'>['entries'][number];
type Result = [result: AtomicResult, value?: string];

class Raft implements StoreNode<Message> {
  // Durable state, which only `save` changes. Log indexes start at 1.
  private term = 0;
  private votedFor: Address | undefined;
  private readonly log: Entry[] = [];

  private leader: Address | undefined;
  private electionAt = 0;
  private commitIndex = 0;
  /**
   * Whether this node has campaigned in the current term since it started. A restarted leader may
   * have lost entries that it sent, so copies of its old votes must not elect it again.
   */
  private isCandidate = false;
  /** The votes that this node has won in the current term. */
  private readonly votes = new Set<Address>();
  /** The leader's knowledge of each log: what to send next, and what is known to be durable. */
  private readonly nextIndex = new Map<Address, number>();
  private readonly matchIndex = new Map<Address, number>();

  private readonly values = new Map<string, string>();
  /** The results of applied operations, so that a client's retry is not applied again. */
  private readonly results = new Map<string, Result>();
  private readonly waiting = new Map<string, Respond<AtomicResult>>();
  private readonly peers: Address[];
  private readonly majority: number;

  constructor(
    private readonly host: Host,
    private readonly options: CustomStoreOptions,
  ) {
    this.peers = options.nodes.filter((node) => node !== host.self);
    this.majority = Math.floor(options.nodes.length / 2) + 1;
    for (const record of host.disk.recovered) this.load(record);
    this.postponeElection();
    this.tick();
  }

  /** The node that a client contacts responds when it applies the operation. */
  onOperation(operation: StoreOperation, respond: Respond<AtomicResult>): void {
    const id = idOf(operation);
    this.waiting.set(id, respond);
    this.host.setTimer(this.options.timeoutTicks, () => {
      if (this.waiting.get(id) !== respond) return;
      this.waiting.delete(id);
      respond('unknown');
    });
    if (this.isLeader) this.propose(operation);
    else if (this.leader !== undefined) this.host.send(this.leader, { kind: 'forward', operation });
  }

  onMessage(from: Address, message: Message): void {
    if (message.kind === 'forward') {
      if (this.isLeader) this.propose(message.operation);
      return;
    }
    if (message.term > this.term) this.enterTerm(message.term);
    if (message.kind === 'append') this.onAppend(from, message);
    else if (message.term < this.term) return;
    else if (message.kind === 'requestVote') this.onRequestVote(from, message);
    else if (message.kind === 'vote') this.onVote(from);
    else this.onAppended(from, message);
  }

  inspect() {
    const { term, leader, isLeader, commitIndex, log, majority, host } = this;
    const matchIndex = isLeader ? Object.fromEntries(this.matchIndex) : {};
    return { self: host.self, term, leader, isLeader, commitIndex, matchIndex, log, majority };
  }

  private get isLeader(): boolean {
    return this.leader === this.host.self;
  }

  private termAt(index: number): number {
    return this.log[index - 1]?.term ?? 0;
  }

  // Persistence

  private save(record: DiskRecord): void {
    this.host.disk.append(record);
    this.load(record);
  }

  private load(record: DiskRecord): void {
    if (record.kind === 'entry') this.log.splice(record.index - 1, Infinity, record.entry);
    else {
      this.term = record.term;
      this.votedFor = record.votedFor;
    }
  }

  /** Sends a message once the state that it reports can no longer be lost. */
  private sendDurably(receivers: readonly Address[], message: Message): void {
    this.host.disk.sync(() => {
      for (const to of receivers) this.host.send(to, message);
    });
  }

  // Leader election

  private tick(): void {
    const wait = this.electionAt - this.host.monotonicNow();
    if (this.isLeader) for (const peer of this.peers) this.replicate(peer);
    else if (wait <= 0) this.campaign();
    this.host.setTimer(wait > 0 ? Math.min(wait, HEARTBEAT_TICKS) : HEARTBEAT_TICKS, () => {
      this.tick();
    });
  }

  private postponeElection(): void {
    const { host } = this;
    this.electionAt = host.monotonicNow() + ELECTION_TICKS + host.random.below(ELECTION_TICKS);
  }

  private enterTerm(term: number): void {
    if (this.isLeader) this.postponeElection();
    this.save({ kind: 'term', term });
    this.leader = undefined;
    this.isCandidate = false;
    this.votes.clear();
  }

  private campaign(): void {
    const term = this.term + 1;
    const lastIndex = this.log.length;
    const lastTerm = this.termAt(lastIndex);
    this.enterTerm(term);
    this.isCandidate = true;
    this.voteFor(this.host.self);
    this.sendDurably(this.peers, { kind: 'requestVote', term, lastIndex, lastTerm });
  }

  private onRequestVote(candidate: Address, { lastIndex, lastTerm }: Of<'requestVote'>): void {
    const ownTerm = this.termAt(this.log.length);
    const isUpToDate = lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.log.length);
    if (isUpToDate && (this.votedFor ?? candidate) === candidate) this.voteFor(candidate);
  }

  private voteFor(candidate: Address): void {
    const { term } = this;
    this.save({ kind: 'term', term, votedFor: candidate });
    this.host.record({ kind: 'voted', term, candidate });
    this.sendDurably([candidate], { kind: 'vote', term });
    this.postponeElection();
  }

  private onVote(voter: Address): void {
    if (!this.isCandidate || this.votes.add(voter).size < this.majority) return;
    this.isCandidate = false;
    this.leader = this.host.self;
    this.host.record({ kind: 'elected', term: this.term });
    this.matchIndex.clear();
    this.matchIndex.set(this.host.self, this.log.length);
    for (const peer of this.peers) {
      this.nextIndex.set(peer, this.log.length + 1);
      this.replicate(peer);
    }
  }

  // Log replication

  private propose(operation: StoreOperation): void {
    const { term } = this;
    const index = this.log.length + 1;
    this.save({ kind: 'entry', index, entry: { term, operation } });
    for (const peer of this.peers) this.replicate(peer);
    // Like a follower's, the leader's own copy counts only once it is durable.
    this.sendDurably([this.host.self], { kind: 'appended', term, ok: true, index });
  }

  private replicate(peer: Address): void {
    const { term, commitIndex } = this;
    const previousIndex = this.nextIndex.get(peer)! - 1;
    const previousTerm = this.termAt(previousIndex);
    const entries = this.log.slice(previousIndex, previousIndex + BATCH);
    const message = { term, previousIndex, previousTerm, entries, commitIndex };
    this.host.send(peer, { kind: 'append', ...message });
  }

  private onAppend(leader: Address, message: Of<'append'>): void {
    const { term } = this;
    const isCurrent = message.term === term;
    if (isCurrent) {
      this.leader = leader;
      this.postponeElection();
    }
    let index = message.previousIndex;
    if (!isCurrent || this.termAt(index) !== message.previousTerm) {
      index = Math.max(0, Math.min(index - 1, this.log.length));
      this.host.send(leader, { kind: 'appended', term, ok: false, index });
      return;
    }
    for (const entry of message.entries)
      if (this.termAt(++index) !== entry.term) this.save({ kind: 'entry', index, entry });
    this.commit(Math.min(message.commitIndex, index));
    this.sendDurably([leader], { kind: 'appended', term, ok: true, index });
  }

  private onAppended(node: Address, { ok, index }: Of<'appended'>): void {
    if (!this.isLeader) return;
    const match = Math.max(this.matchIndex.get(node) ?? 0, ok ? index : 0);
    const next = Math.min(Math.max(match, index), this.log.length) + 1;
    const hasMoved = node !== this.host.self && next !== this.nextIndex.get(node);
    this.matchIndex.set(node, match);
    this.nextIndex.set(node, next);
    const stored = [...this.matchIndex.values()].sort((a, b) => b - a)[this.majority - 1] ?? 0;
    // A later leader can overwrite an earlier term's entry even if a majority stores it.
    if (stored > this.commitIndex && this.termAt(stored) === this.term) {
      this.commit(stored);
      this.host.record({ kind: 'committed', index: stored });
      for (const peer of this.peers) this.replicate(peer);
    } else if (hasMoved && next <= this.log.length) this.replicate(node);
  }

  private commit(index: number): void {
    for (const { operation } of this.log.slice(this.commitIndex, index)) {
      const id = idOf(operation);
      const result = this.results.get(id) ?? execute(this.values, operation);
      this.results.set(id, result);
      this.waiting.get(id)?.(...result);
      this.waiting.delete(id);
      this.commitIndex++;
    }
  }
}

function idOf({ client, request }: StoreOperation): string {
  return `${client}/${request}`;
}

/** The state machine. */
function execute(values: Map<string, string>, operation: StoreOperation): Result {
  const { type, key, expected } = operation;
  let { value } = operation;
  const current = values.get(key);
  if (type === 'increment') {
    const terms = [current ?? '0', value];
    if (!terms.every((each) => /^(0|-?[1-9]\d*)$/.test(each))) return ['notInteger'];
    const sum = BigInt(terms[0]!) + BigInt(value);
    if (BigInt.asIntN(64, sum) !== sum) return ['notInteger'];
    value = String(sum);
  } else if (type === 'create' || type === 'setIfAbsent') {
    if (current !== undefined) return ['exists'];
  } else if (type !== 'put' && current === undefined) return ['notFound'];
  if (type === 'read') return ['ok', current!];
  if (type === 'compareAndSet' && current !== expected) return ['mismatch'];
  if (type === 'delete') values.delete(key);
  else values.set(key, value);
  return ['ok', value];
}

type State = ReturnType<Raft['inspect']>;

/** Builds an invariant that must hold for every ordered pair of nodes. */
function forAllPairs(holds: (a: State, b: State, all: readonly State[]) => boolean) {
  return (nodes: ReadonlyMap<string, State>) => {
    const all = [...nodes.values()];
    for (const [first, a] of nodes)
      for (const [second, b] of nodes)
        if (!holds(a, b, all)) return `${first} and ${second} disagree`;
    return true;
  };
}

function hasCommittedEntries(node: State, { log, commitIndex }: State): boolean {
  return node.log[commitIndex - 1]?.term === log[commitIndex - 1]?.term;
}

/** Whether a majority would vote for the node if it started an election now. */
function isElectable({ log, majority }: State, nodes: readonly State[]): boolean {
  const lastTerm = (entries: Entry[]) => entries.at(-1)?.term ?? 0;
  const lead = (other: Entry[]) => lastTerm(log) - lastTerm(other) || log.length - other.length;
  return nodes.filter((voter) => lead(voter.log) >= 0).length >= majority;
}

export default keyValueStore({
  name: 'raft',
  messages,
  events,
  records,
  atomic: true,
  tolerates: [
    'loss',
    'delay',
    'duplicate',
    'reorder',
    'partition',
    'pause',
    'crash',
    'restart',
    'power-failure',
    'slow-disk',
  ],
  create: (host, options) => new Raft(host, options),
  invariants: {
    oneLeaderPerTerm: forAllPairs(
      (a, b) => a.term !== b.term || (a.leader ?? b.leader) === (b.leader ?? a.leader),
    ),
    acknowledgedEntriesSurvive: forAllPairs(
      (leader, { self, term, log }) =>
        leader.term !== term || log.length >= (leader.matchIndex[self] ?? 0),
    ),
    leaderHasCommittedEntries: forAllPairs(
      (a, b) => !a.isLeader || a.term < b.term || hasCommittedEntries(a, b),
    ),
    nextLeaderHasCommittedEntries: forAllPairs(
      (a, b, all) => hasCommittedEntries(a, b) || !isElectable(a, all),
    ),
  },
  // The invariants also hold in a cluster that never elects a leader.
  sometimes: { leaderElected: (nodes) => [...nodes.values()].some(({ isLeader }) => isLeader) },
});
