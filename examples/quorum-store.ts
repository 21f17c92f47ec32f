/**
 * A replicated hash table with quorums, a solution to the course's second assignment. The last
 * write wins. It ignores TTLs, never purges tombstones, and keeps the keys that it no longer replicates.
 *
 *     ringsim search examples/quorum-store.yaml
 *     ringsim grade testcases/{create,delete,read,update}.conf --store examples/quorum-store.ts
 */

import { fields, keyValueStore } from 'ringsim';
import type {
  Address,
  CustomStoreOptions,
  MessageOf,
  Respond,
  StoreHost,
  StoreNode,
  StoreOperation,
  StoreResult,
  TransparentNode,
} from 'ringsim';

const text = fields.text(1024);
const state = fields.oneOf('present', 'absent');
const entry = fields.struct({ state, value: text, time: fields.counter, writer: fields.address });
const result = fields.oneOf<StoreResult>('ok', 'notFound', 'exists');
const messages = {
  execute: { fields: { operation: fields.operation, time: fields.counter } },
  executed: { fields: { key: text, time: fields.counter, result, entry } },
  replicate: { fields: { key: text, entry } },
  replicated: { fields: { key: text, entry } },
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

class QuorumStore implements StoreNode<Message>, TransparentNode {
  private readonly entries = new Map<string, Entry>();
  /** For each key, the replicas that have yet to confirm this node's entry. */
  private readonly unconfirmed = new Map<string, Set<Address>>();
  /** The reply to each write. Executed again, a duplicate could succeed where the original failed. */
  private readonly replies = new Map<string, Reply>();
  private readonly pending = new Map<number, Pending>();
  /** The newest timestamp that this node has assigned. It also identifies the operation. */
  private time = 0;

  constructor(
    private readonly host: StoreHost<Message>,
    private readonly options: CustomStoreOptions,
  ) {
    this.resendRegularly();
  }

  onOperation(operation: StoreOperation, respond: Respond): void {
    const { host, pending } = this;
    const time = this.nextTime();
    pending.set(time, { operation, respond, replies: new Map() });
    for (const replica of host.replicasOf(operation.key))
      host.send(replica, { kind: 'execute', operation, time });
    host.setTimer(this.options.timeoutTicks, () => {
      if (pending.delete(time)) respond('unknown');
    });
  }

  onMessage(from: Address, message: Message): void {
    if (message.kind === 'execute') this.onRequest(from, message.operation, message.time);
    else if (message.kind === 'executed') this.onReply(from, message);
    else if (message.kind === 'replicate') this.onCopy(from, message.key, message.entry);
    else if (this.covers(message.entry, message.key))
      this.unconfirmed.get(message.key)?.delete(from);
  }

  /** Any replica may be new, or may have lost its keys in a restart. */
  onMembershipChange(): void {
    for (const key of this.entries.keys()) this.expectConfirmations(key);
    this.sendCopies();
  }

  inspect(): unknown {
    return Object.fromEntries(this.entries);
  }

  stored(): [string, string | undefined][] {
    const pairs: [string, string | undefined][] = [];
    for (const [key, { state, value }] of this.entries)
      pairs.push([key, state === 'present' ? value : undefined]);
    return pairs;
  }

  plant(key: string, value: string | undefined): void {
    const state = value === undefined ? 'absent' : 'present';
    const version = { time: this.nextTime(), writer: this.host.self };
    this.entries.set(key, { state, value: value ?? '', ...version });
  }

  /** Scales the clock, so that the operations of one tick get distinct timestamps. */
  private nextTime(): number {
    return (this.time = Math.max(this.time + 1, this.host.wallNow() * 1000));
  }

  /** Any copy or confirmation may be lost. */
  private resendRegularly(): void {
    this.sendCopies();
    this.host.setTimer(this.options.retryTicks, () => {
      this.resendRegularly();
    });
  }

  private sendCopies(): void {
    for (const [key, replicas] of this.unconfirmed) {
      if (replicas.size === 0) this.unconfirmed.delete(key);
      for (const replica of replicas)
        this.host.send(replica, { kind: 'replicate', key, entry: this.entries.get(key)! });
    }
  }

  private expectConfirmations(key: string): void {
    const { host } = this;
    this.unconfirmed.set(key, new Set(host.replicasOf(key).filter((node) => node !== host.self)));
  }

  private onCopy(from: Address, key: string, entry: Entry): void {
    this.store(key, entry);
    this.host.send(from, { kind: 'replicated', key, entry });
  }

  /** Whether an entry is at least as new as this node's. */
  private covers(entry: Entry, key: string): boolean {
    return newest(entry, this.entries.get(key) ?? NOTHING) === entry;
  }

  private onRequest(coordinator: Address, operation: StoreOperation, time: number): void {
    const id = `${coordinator} ${time} ${operation.key}`;
    const reply = this.replies.get(id) ?? this.execute(coordinator, operation, time);
    if (operation.type !== 'read') this.replies.set(id, reply);
    this.host.send(coordinator, reply);
  }

  private execute(coordinator: Address, operation: StoreOperation, time: number): Reply {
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
    return { kind: 'executed', key, time, result, entry };
  }

  /** Keeps the newer entry. Another replica may have missed it, so it is passed on. */
  private store(key: string, entry: Entry): void {
    const old = this.entries.get(key) ?? NOTHING;
    if (newest(old, entry) === old) return;
    this.entries.set(key, entry);
    this.expectConfirmations(key);
  }

  private onReply(from: Address, reply: Reply): void {
    const pending = this.pending.get(reply.time);
    // After a restart and a step of the clock, an old reply can have the same timestamp.
    if (pending?.operation.key !== reply.key) return;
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
  transparent: true,
  maxClockStepTicks: 60_000,
  messages,
  create: (host, options) => new QuorumStore(host, options),
});
