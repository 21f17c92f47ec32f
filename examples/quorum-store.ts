/**
 * A replicated hash table with quorums, a solution to the course's second assignment. The last
 * write wins. It ignores TTLs and never purges tombstones.
 *
 *     ringsim grade testcases/{create,delete,read,update}.conf --store examples/quorum-store.ts
 */

import { fields, keyValueStore } from 'ringsim';
import type {
  Address,
  CustomStoreOptions,
  MembershipChange,
  MessageOf,
  Respond,
  StoreHost,
  StoreNode,
  StoreOperation,
  StoreResult,
} from 'ringsim';

const text = fields.text(1024);
const state = fields.oneOf('present', 'absent');
const entry = fields.struct({ state, value: text, time: fields.counter, writer: fields.address });
const result = fields.oneOf<StoreResult>('ok', 'notFound', 'exists');
const messages = {
  execute: { fields: { operation: fields.operation, time: fields.counter } },
  executed: { fields: { time: fields.counter, result, entry } },
  replicate: { fields: { key: text, entry } },
};
type Message = MessageOf<typeof messages>;
type Reply = Extract<Message, { kind: 'executed' }>;
/** A key's value or tombstone, and the version of the write that stored it. */
type Entry = Reply['entry'];

const NOTHING: Entry = { state: 'absent', value: '', time: 0, writer: 0 };

function newest(a: Entry, b: Entry): Entry {
  return (b.time - a.time || b.writer - a.writer) > 0 ? b : a;
}

interface Pending {
  readonly operation: StoreOperation;
  readonly respond: Respond;
  readonly replies: Map<Address, Reply>;
}

class QuorumStore implements StoreNode<Message> {
  private readonly entries = new Map<string, Entry>();
  /** The replicas that each stored key had when it was last written or re-replicated. */
  private readonly placements = new Map<string, Address[]>();
  private readonly pending = new Map<number, Pending>();
  /** The newest timestamp that this node has assigned. It also identifies the operation. */
  private time = 0;

  constructor(
    private readonly host: StoreHost<Message>,
    private readonly options: CustomStoreOptions,
  ) {
    this.repair();
  }

  onOperation(operation: StoreOperation, respond: Respond): void {
    const { host, pending } = this;
    // Scale the clock, so that the operations of one tick get distinct timestamps.
    const time = (this.time = Math.max(this.time + 1, host.wallNow() * 1000));
    pending.set(time, { operation, respond, replies: new Map() });
    for (const replica of host.replicasOf(operation.key))
      host.send(replica, { kind: 'execute', operation, time });
    host.setTimer(this.options.timeoutTicks, () => {
      if (pending.delete(time)) respond('unknown');
    });
  }

  onMessage(from: Address, message: Message): void {
    if (message.kind === 'execute') this.execute(from, message.operation, message.time);
    else if (message.kind === 'executed') this.onReply(from, message);
    else this.store(message.key, message.entry);
  }

  /** Copies each key to the nodes that have become its replicas, or that lost it in a restart. */
  onMembershipChange({ joined }: MembershipChange): void {
    for (const [key, entry] of this.entries) {
      const replicas = this.host.replicasOf(key);
      const before = this.placements.get(key)!;
      this.placements.set(key, replicas);
      for (const replica of replicas) {
        if (before.includes(replica) && !joined.includes(replica)) continue;
        this.host.send(replica, { kind: 'replicate', key, entry });
      }
    }
  }

  inspect(): unknown {
    return Object.fromEntries(this.entries);
  }

  /** Periodically sends every key to its other replicas, because any message may have been lost. */
  private repair(): void {
    const { host } = this;
    for (const [key, entry] of this.entries) {
      const others = host.replicasOf(key).filter((replica) => replica !== host.self);
      for (const replica of others) host.send(replica, { kind: 'replicate', key, entry });
    }
    host.setTimer(this.options.retryTicks, () => {
      this.repair();
    });
  }

  private execute(coordinator: Address, operation: StoreOperation, time: number): void {
    const { type, key, value } = operation;
    const entry = this.entries.get(key) ?? NOTHING;
    let result: StoreResult = 'ok';
    if (type === 'create' && entry.state === 'present') result = 'exists';
    if (type !== 'create' && type !== 'put' && entry.state === 'absent') result = 'notFound';
    if (type !== 'read' && result === 'ok') {
      const state = type === 'delete' ? 'absent' : 'present';
      this.store(key, { state, value, time, writer: coordinator });
    }
    this.host.recordServed(operation, result, entry.value);
    this.host.send(coordinator, { kind: 'executed', time, result, entry });
  }

  private store(key: string, entry: Entry): void {
    this.entries.set(key, newest(this.entries.get(key) ?? NOTHING, entry));
    this.placements.set(key, this.host.replicasOf(key));
  }

  private onReply(from: Address, reply: Reply): void {
    const pending = this.pending.get(reply.time);
    if (pending === undefined) return;
    const { operation, respond } = pending;
    const replies = [...pending.replies.set(from, reply).values()];
    const isRead = operation.type === 'read';
    const agreeing = isRead ? replies : replies.filter(({ result }) => result === reply.result);
    // A rejected write is certain to have had no effect only if every replica rejected it.
    const needed = isRead || reply.result === 'ok' ? operation.quorum : this.options.replicas;
    if (agreeing.length < needed) return;
    this.pending.delete(reply.time);
    const { state, value } = replies.map(({ entry }) => entry).reduce(newest);
    if (isRead) respond(state === 'present' ? 'ok' : 'notFound', value);
    else respond(reply.result);
  }
}

export default keyValueStore({
  name: 'quorum',
  messages,
  create: (host, options) => new QuorumStore(host, options),
});
