/**
 * A transparent quorum store with bugs that a test can switch on. It records each change to its
 * records as an event, so a test knows the true versions, which ringsim does not see.
 */

import { fields, keyValueStore } from 'ringsim';
import type {
  Address,
  CustomStoreOptions,
  MessageOf,
  Respond,
  StoreHost,
  StoreOperation,
} from 'ringsim';

export const STABILIZATION_BUGS = [
  'ignores every change',
  'ignores removals',
  'ignores joins',
  'sends each copy once',
  'sends no tombstones',
  'sends only the first ten keys',
  'hands off without a confirmation',
  'keeps an old version',
] as const;

export type Bug =
  | (typeof STABILIZATION_BUGS)[number]
  | 'breaks no ties'
  | 'counts a reply twice'
  | 'shrinks its quorum to its view'
  | 'takes an empty value for a delete'
  | 'recovers no tombstones'
  | 'confirms a copy before the sync'
  | 'acknowledges before the sync'
  | 'credits a sync with later writes'
  | 'lets its versions follow the clock back'
  | 'repairs no deletes'
  | 'reuses its request IDs after a restart';

export interface Variant {
  readonly bug?: Bug | undefined;
  /** Places a key on the members that follow the code of its last character, and not on the ring. */
  readonly placesKeys?: boolean;
  /** Sends each write on to the other replicas, until they confirm it. */
  readonly repairs?: boolean;
}

const text = fields.text(256);
const { counter, address } = fields;
const state = fields.oneOf('value', 'tombstone');
const expiresAt = fields.optional(fields.integer);
const record = {
  fields: { key: text, value: text, state, time: counter, writer: address, expiresAt },
};
const entry = fields.struct(record.fields);

export const DECLARATIONS = {
  name: 'ring',
  tolerates: [
    ...(['loss', 'delay', 'duplicate', 'reorder', 'partition', 'pause'] as const),
    ...(['crash', 'restart', 'membership', 'power-failure', 'slow-disk'] as const),
  ],
  operations: ['put', 'read', 'delete'] as const,
  messages: {
    request: { fields: { id: text, operation: fields.operation, entry } },
    reply: { fields: { id: text, entry } },
    copy: { fields: { entry } },
    confirm: { fields: { entry } },
  },
  events: { kept: record, dropped: record },
  records: { kept: record, dropped: record },
};

export type Message = MessageOf<typeof DECLARATIONS.messages>;
export type Change = MessageOf<typeof DECLARATIONS.events>;
export type Entry = Omit<Change, 'kind'>;

interface Pending {
  readonly operation: StoreOperation;
  readonly respond: Respond;
  readonly replies: [from: Address, entry: Entry][];
}

export class RingNode {
  protected readonly entries = new Map<string, Entry>();
  /** For each key, the replicas that have yet to confirm a copy. */
  private readonly owed = new Map<string, Set<Address>>();
  protected readonly pending = new Map<string, Pending>();
  private readonly bug: Bug | undefined;
  private readonly repairs: boolean;
  /** The messages that wait for the running sync. */
  private readonly unsynced: [Address, Message][] = [];
  private time = 0;
  private requests = 0;
  private hasTimer = false;
  readonly replicasOf?: (key: string) => Address[];

  constructor(
    protected readonly host: StoreHost<Message, Change, Change>,
    protected readonly options: CustomStoreOptions,
    { bug, placesKeys, repairs = false }: Variant,
  ) {
    this.bug = bug;
    this.repairs = repairs;
    if (placesKeys) this.replicasOf = (key) => ownPlacement(key, host.members(), options.replicas);
    for (const { kind, ...entry } of host.disk.recovered) {
      const isForgotten = bug === 'recovers no tombstones' && entry.state === 'tombstone';
      if (kind === 'kept' && !isForgotten) this.entries.set(entry.key, entry);
      else this.entries.delete(entry.key);
    }
    for (const entry of this.entries.values()) host.record({ kind: 'kept', ...entry });
  }

  *stored(): Generator<[string, string | undefined]> {
    for (const { key, state, value } of this.entries.values())
      yield [key, state === 'value' ? value : undefined];
  }

  plant(key: string, value: string | undefined): void {
    this.keep(this.newEntry(key, value));
  }

  onOperation(operation: StoreOperation, respond: Respond): void {
    const { host, pending } = this;
    const { type, key, value, ttlTicks } = operation;
    const expiry = ttlTicks > 0 && { expiresAt: host.wallNow() + ttlTicks };
    const entry = { ...this.newEntry(key, type === 'delete' ? undefined : value), ...expiry };
    const boot = this.bug === 'reuses its request IDs after a restart' ? 0 : host.boot;
    const id = `${boot} ${++this.requests}`;
    pending.set(id, { operation, respond, replies: [] });
    for (const node of this.place(key)) host.send(node, { kind: 'request', id, operation, entry });
    host.setTimer(this.options.timeoutTicks, () => {
      if (pending.delete(id)) respond('unknown');
    });
  }

  onMessage(from: Address, message: Message): void {
    const { entry } = message;
    if (message.kind === 'request') this.onRequest(from, message);
    else if (message.kind === 'reply') this.onReply(from, message.id, entry);
    else if (message.kind === 'confirm') this.onConfirm(from, entry);
    else {
      if (this.bug !== 'keeps an old version' || !this.entries.has(entry.key)) this.merge(entry);
      this.sendWhenDurable(from, { kind: 'confirm', entry });
    }
  }

  onMembershipChange({ joined, removed }: Record<'joined' | 'removed', readonly Address[]>): void {
    const { bug } = this;
    if (bug === 'ignores every change') return;
    if (bug === 'ignores removals' && joined.length === 0) return;
    if (bug === 'ignores joins' && removed.length === 0) return;
    const limit = bug === 'sends only the first ten keys' ? 10 : Infinity;
    for (const { key, state } of [...this.entries.values()].slice(0, limit))
      if (bug !== 'sends no tombstones' || state === 'value') this.owe(key);
    this.sendCopies();
  }

  private place(key: string): Address[] {
    return this.replicasOf?.(key) ?? this.host.replicasOf(key);
  }

  private newEntry(key: string, value: string | undefined): Entry {
    const now = this.host.wallNow() * 100;
    if (this.bug === 'lets its versions follow the clock back' && now < this.time - 100)
      this.time = 0;
    this.time = Math.max(this.time + 1, now);
    const isEmpty = this.bug === 'takes an empty value for a delete' && value === '';
    const state = value === undefined || isEmpty ? 'tombstone' : 'value';
    return { key, value: value ?? '', state, time: this.time, writer: this.host.self };
  }

  private isNewer(a: Entry, b: Entry | undefined): boolean {
    if (a.time !== b?.time) return a.time > (b?.time ?? 0);
    return this.bug !== 'breaks no ties' && a.writer > b.writer;
  }

  private onRequest(from: Address, { id, operation, entry }: Message & { kind: 'request' }): void {
    if (operation.type !== 'read') this.merge(entry);
    const isRepaired = operation.type === 'put' || this.bug !== 'repairs no deletes';
    if (this.repairs && operation.type !== 'read' && isRepaired) this.owe(entry.key);
    const found = this.entries.get(entry.key) ?? { ...entry, state: 'tombstone', time: 0 };
    const isMissing = operation.type === 'read' && found.state === 'tombstone';
    this.host.recordServed(operation, isMissing ? 'notFound' : 'ok', found.value);
    this.sendWhenDurable(from, { kind: 'reply', id, entry: found });
  }

  protected onReply(from: Address, id: string, entry: Entry): void {
    const { operation, respond, replies } = this.pending.get(id) ?? {};
    if (!operation || !respond || !replies) return;
    if (this.bug !== 'counts a reply twice' && replies.some(([node]) => node === from)) return;
    const most =
      this.bug === 'shrinks its quorum to its view' ? this.place(entry.key).length : Infinity;
    if (replies.push([from, entry]) < Math.min(operation.quorum, most)) return;
    this.pending.delete(id);
    const newest = replies.map(([, each]) => each).reduce((a, b) => (this.isNewer(b, a) ? b : a));
    if (operation.type !== 'read') respond('ok');
    else respond(newest.state === 'value' ? 'ok' : 'notFound', newest.value);
  }

  protected onConfirm(from: Address, entry: Entry): void {
    const { key } = entry;
    const waiting = this.owed.get(key);
    if (waiting === undefined || this.isNewer(this.entries.get(key)!, entry)) return;
    waiting.delete(from);
    if (waiting.size === 0) this.release(key);
  }

  private sendWhenDurable(to: Address, message: Message): void {
    if (this.bug === 'credits a sync with later writes') {
      if (this.unsynced.push([to, message]) > 1) return;
      this.host.disk.sync(() => {
        for (const each of this.unsynced.splice(0)) this.host.send(...each);
      });
      return;
    }
    const isEarly =
      this.bug === 'acknowledges before the sync' ||
      (this.bug === 'confirms a copy before the sync' && message.kind === 'confirm');
    if (isEarly) this.host.send(to, message);
    this.host.disk.sync(() => {
      if (!isEarly) this.host.send(to, message);
    });
  }

  /** The sender's view may have been out of date, so a node passes on a key that is not its own. */
  protected merge(entry: Entry): void {
    const { key } = entry;
    if (!this.isNewer(entry, this.entries.get(key))) return;
    this.keep(entry);
    if (!this.place(key).includes(this.host.self)) this.owe(key);
  }

  protected keep(entry: Entry): void {
    this.entries.set(entry.key, entry);
    this.log({ kind: 'kept', ...entry });
  }

  private log(change: Change): void {
    this.host.disk.append(change);
    this.host.record(change);
  }

  protected owe(key: string): void {
    const others = this.place(key).filter((node) => node !== this.host.self);
    if (others.length === 0) this.owed.delete(key);
    else this.owed.set(key, new Set(others));
    this.resendLater();
  }

  /** Stops sending a key, and drops it unless this node is one of its replicas. */
  protected release(key: string): void {
    this.owed.delete(key);
    if (!this.place(key).includes(this.host.self)) this.drop(this.entries.get(key)!);
  }

  protected drop(entry: Entry): void {
    this.owed.delete(entry.key);
    this.entries.delete(entry.key);
    this.log({ kind: 'dropped', ...entry });
  }

  private sendCopies(): void {
    const { host, bug } = this;
    for (const [key, waiting] of this.owed) {
      for (const node of waiting) host.send(node, { kind: 'copy', entry: this.entries.get(key)! });
      if (bug === 'sends each copy once') this.owed.delete(key);
      if (bug === 'hands off without a confirmation' && !this.place(key).includes(host.self))
        this.release(key);
    }
    if (this.owed.size > 0) this.resendLater();
  }

  private resendLater(): void {
    if (this.hasTimer) return;
    this.hasTimer = true;
    this.host.setTimer(this.options.retryTicks, () => {
      this.hasTimer = false;
      this.sendCopies();
    });
  }
}

/** The order of two members does not depend on the others, so a node with a partial view keeps its keys. */
export function ownPlacement(key: string, members: readonly Address[], count: number): Address[] {
  const first = key.charCodeAt(key.length - 1) % 6;
  const rank = (member: Address) => (member + 5 - first) % 6;
  return members.toSorted((a, b) => rank(a) - rank(b) || a - b).slice(0, count);
}

export function ringStore({ stepsClocks, ...variant }: Variant & { stepsClocks?: true } = {}) {
  return keyValueStore({
    ...DECLARATIONS,
    tolerates: [...DECLARATIONS.tolerates, ...(stepsClocks ? (['clock'] as const) : [])],
    transparent: true,
    create: (host, options) => new RingNode(host, options, variant),
  });
}
