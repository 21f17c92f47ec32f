/**
 * The store of `ring-store.ts` with its own ring, and with the features and bugs that matter to the
 * rules for custom stores. It records each ring that it adopts, so a test knows its placement.
 */

import { fields, keyValueStore } from 'ringsim';
import type { Address, CustomStoreOptions, Respond, StoreHost, StoreOperation } from 'ringsim';
import { DECLARATIONS, type Entry, type Message, RingNode } from './ring-store';

export const FEATURES = ['TTLs', 'hints', 'purges', 'tokens in messages'] as const;
export const RULE_BUGS = [
  'acknowledges after one reply',
  'ignores deletes',
  'hides its hints',
  'hands off at the first confirmation',
  'lets a copy replace a newer one',
  'purges at once',
  'is silent after a timeout',
  'orders its ring by arrival',
] as const;

export type Trait = (typeof FEATURES)[number] | (typeof RULE_BUGS)[number];

export function placeOn(ring: readonly Address[], key: string, count: number): Address[] {
  const first = key.charCodeAt(key.length - 1) % ring.length;
  return [...ring.slice(first), ...ring.slice(0, first)].slice(0, count);
}

class TokenNode extends RingNode {
  private ring: Address[] = [];
  private readonly tokens = new Set<Address>();
  private readonly has: (trait: Trait) => boolean;
  override readonly replicasOf = (key: string) => placeOn(this.ring, key, this.options.replicas);

  constructor(host: StoreHost, options: CustomStoreOptions, traits: readonly Trait[]) {
    super(host as never, options, {});
    this.has = (trait) => traits.includes(trait);
    this.adoptRing();
    if (this.has('TTLs') || this.has('tokens in messages')) this.tick();
  }

  override *stored(): Generator<[string, string | undefined]> {
    for (const pair of super.stored())
      if (!this.has('hides its hints') || this.isReplica(pair[0])) yield pair;
  }

  override onOperation(operation: StoreOperation, respond: Respond): void {
    if (operation.type === 'delete' && this.has('ignores deletes')) respond('ok');
    else
      super.onOperation(operation, (result, value) => {
        if (result !== 'unknown' || !this.has('is silent after a timeout')) respond(result, value);
      });
  }

  override onMessage(from: Address, message: Message | { kind: 'token' }): void {
    if (message.kind === 'token') {
      this.tokens.add(from);
      if (this.adoptRing()) super.onMembershipChange({ joined: [from], removed: [] });
      return;
    }
    if (message.kind === 'copy' && this.has('lets a copy replace a newer one'))
      this.keep(message.entry);
    super.onMessage(from, message);
  }

  override onMembershipChange(change: Record<'joined' | 'removed', readonly Address[]>): void {
    this.adoptRing();
    super.onMembershipChange(change);
  }

  /** A hint is a copy on the coordinator, which counts toward the quorum until it is handed off. */
  protected override onReply(from: Address, id: string, entry: Entry): void {
    const type = this.pending.get(id)?.operation.type ?? 'read';
    const keepsHint = this.has('hints') || this.has('hides its hints');
    super.onReply(from, id, entry);
    if (type === 'read' || !this.pending.has(id)) return;
    if (this.has('acknowledges after one reply')) super.onReply(0, id, entry);
    if (!keepsHint || this.isReplica(entry.key)) return;
    this.merge(entry);
    super.onReply(this.host.self, id, entry);
  }

  protected override onConfirm(from: Address, entry: Entry): void {
    super.onConfirm(from, entry);
    const { key } = entry;
    if (this.has('hands off at the first confirmation') && this.entries.has(key)) this.release(key);
  }

  protected override keep(entry: Entry): void {
    super.keep(entry);
    if (entry.state === 'value') return;
    if (this.has('purges')) this.owe(entry.key);
    if (this.has('purges at once')) this.purgeAfter(1, entry);
  }

  /** All replicas have confirmed the key. */
  protected override release(key: string): void {
    super.release(key);
    const entry = this.entries.get(key);
    if (this.has('purges') && entry?.state === 'tombstone' && this.ring.length >= 3)
      this.purgeAfter(4 * this.options.retryTicks, entry);
  }

  private purgeAfter(ticks: number, entry: Entry): void {
    this.host.setTimer(ticks, () => {
      if (this.entries.get(entry.key) === entry) this.drop(entry);
    });
  }

  private isReplica(key: string): boolean {
    return this.replicasOf(key).includes(this.host.self);
  }

  /** Returns whether the ring has changed. */
  private adoptRing(): boolean {
    const { host, ring: before } = this;
    const isKnown = (node: Address) => !this.has('tokens in messages') || this.tokens.has(node);
    const members = [host.self, ...host.members().filter(isKnown)];
    this.ring = [...new Set([...before.filter((node) => members.includes(node)), ...members])];
    if (!this.has('orders its ring by arrival')) this.ring.sort((a, b) => a - b);
    if (this.ring.join() === before.join()) return false;
    host.record({ kind: 'ring', ring: this.ring } as never);
    return true;
  }

  private tick(): void {
    const { host, entries } = this;
    host.setTimer(this.options.retryTicks, this.tick.bind(this));
    if (this.has('tokens in messages'))
      for (const node of host.members()) host.send(node, { kind: 'token' } as never);
    for (const entry of this.has('TTLs') ? entries.values() : [])
      if (entry.state === 'value' && (entry.expiresAt ?? Infinity) <= host.wallNow())
        this.drop(entry);
  }
}

export function tokenStore(...traits: Trait[]) {
  return keyValueStore({
    ...DECLARATIONS,
    messages: { ...DECLARATIONS.messages, token: {} },
    events: {
      ...DECLARATIONS.events,
      ring: { fields: { ring: fields.listOf(fields.counter, 99) } },
    },
    tolerates: [...DECLARATIONS.tolerates, 'clock'],
    maxClockStepTicks: 500,
    transparent: true,
    create: (host, options) => new TokenNode(host as never, options, traits),
  });
}
