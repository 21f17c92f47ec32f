/** Records, in a replay, why a replica lacks a key: since when, who held it, and what they sent. */

import { OwedCopies } from '../../analysis/state/owed-copies';
import { VIEW_CHANGES } from '../../analysis/state/unknown-losses';
import type { Address } from '../../host/base/address';
import { type EventSink, type EventView, hasKind } from '../../host/base/events';
import type { Message } from '../../host/base/message';
import { CustomStoreNode } from '../../plugins/running/custom-store-node';
import type { Scenario } from '../../scenario/model/scenario';
import type { Moment } from '../format/times';

/** Returns the live replicas that lack a key. */
export type FindLacking = (owed: OwedCopies, key: string, now: number) => readonly Address[];

export interface Act extends Moment {
  readonly node: Address;
}

/** A start or a failure, which gives keys other replicas. */
export interface Lifecycle extends Act {
  readonly kind: 'joined' | 'restarted' | 'crashed' | 'left';
}

/** A handler after which a node had another record of the key. */
export interface Rewrite extends Act {
  readonly isDrop: boolean;
  /** The values before and after. Undefined for a tombstone, and in the built-in store. */
  readonly before?: string | undefined;
  readonly value?: string | undefined;
}

/** The handler in which a node's store learned that its view had changed. */
export interface Notice extends Act {
  readonly added: readonly Address[];
  readonly removed: readonly Address[];
  /** The node's own idea of the key's replicas afterward; undefined in the built-in store. */
  replicas?: readonly Address[] | undefined;
}

/** A message that mentions the key, and that no handler of a client's operation has sent. */
export interface Copy extends Act {
  readonly to: Address;
  readonly kind: string;
  /** The ID of the event whose handler sent it. */
  readonly handler: number;
  /** False for an offer or a confirmation, which names the key but lacks its value. */
  readonly hasRecord: boolean;
  delivery?: Moment;
}

/** The time during which a replica has lacked the key without interruption. */
export interface Shortage {
  readonly since: Moment;
  readonly holders: readonly Address[];
  /** What began it. Undefined if the replica merely missed a write. */
  readonly cause: Lifecycle | Rewrite | undefined;
}

export class CopyTrace implements EventSink {
  readonly kinds;
  readonly owed: OwedCopies;
  readonly shortages = new Map<Address, Shortage>();
  readonly rewrites: Rewrite[] = [];
  readonly notices: Notice[] = [];
  readonly copies = new Map<number, Copy>();
  /** For each node, the ID of its latest start or failure. */
  readonly lastLifecycle = new Map<Address, number>();
  isDone = false;
  private lifecycle: Lifecycle | undefined;
  private readonly viewChanges = new Map<Address, { added: Address[]; removed: Address[] }>();
  /** The record of each node of a transparent store after its latest handler. */
  private readonly records = new Map<Address, { readonly value: string | undefined }>();
  private now = 0;
  /** The ID of the latest event whose handler began, executed or ended an operation. */
  private operating = -1;

  /** @param lastTick the tick at whose end the replica lacks the key */
  constructor(
    scenario: Scenario,
    private readonly key: string,
    private readonly lastTick: number,
    private readonly findLacking: FindLacking,
  ) {
    this.owed = new OwedCopies(scenario);
    this.kinds = [
      ...new Set([
        ...this.owed.kinds,
        ...VIEW_CHANGES,
        ...(['sent', 'delivered', 'timer'] as const),
      ]),
    ];
  }

  on(event: EventView): void {
    const { id, time, node, kind, data, cause } = event;
    if ((this.isDone ||= time > this.lastTick)) return;
    this.now = time;
    const act = { id, time, node };
    if (kind === 'invoked' || kind === 'served' || kind === 'completed') this.operating = cause;
    if (kind === 'sent' && data && cause !== this.operating && mentions(data, this.key))
      this.copies.set(id, {
        ...act,
        to: event.to,
        kind: data.kind,
        handler: cause,
        hasRecord: this.hasRecord(node, data),
      });
    else if (kind === 'delivered' && this.copies.has(cause))
      this.copies.get(cause)!.delivery ??= act;
    else if (kind === 'timer' && data === 'ringChange' && this.viewChanges.has(node)) {
      this.notices.push({ ...act, ...this.viewChanges.get(node)! });
      this.viewChanges.delete(node);
    } else if (hasKind(event, VIEW_CHANGES)) {
      const change = this.viewChanges.get(node) ?? { added: [], removed: [] };
      this.viewChanges.set(node, change);
      (kind === 'joined' || kind === 'returned' ? change.added : change.removed).push(
        event.data.member,
      );
    } else if (kind === 'handedOff' && data.key === this.key)
      this.rewrites.push({ ...act, isDrop: true });
    else if (kind === 'started' || kind === 'crashed' || kind === 'stopped') {
      const start = kind === 'started' && (event.boot > 1 ? 'restarted' : 'joined');
      this.lifecycle = { ...act, kind: start || (kind === 'crashed' ? 'crashed' : 'left') };
      this.records.delete(node);
      this.lastLifecycle.set(node, id);
    }
    if (hasKind(event, this.owed.kinds)) this.updateShortages(event);
  }

  /** Finds the handler that changed the key, even in a store whose looks are samples. */
  afterHandler(id: number, node: Address, reactor: object): void {
    if (this.isDone || !(reactor instanceof CustomStoreNode)) return;
    const { key, records } = this;
    const notice = this.notices.at(-1);
    if (notice?.id === id) notice.replicas = reactor.replicasOf(key);
    const now = reactor.records();
    const value = now?.get(key);
    const before = records.get(node);
    if (now?.has(key) === true) records.set(node, { value });
    else records.delete(node);
    if (before === undefined || (before.value === value && records.has(node))) return;
    const isDrop = !records.has(node);
    const cause = { id, time: this.now, node, isDrop, before: before.value, value };
    this.rewrites.push(cause);
    // The look that began the shortage came first.
    const shortage = this.shortages.get(node);
    if (shortage !== undefined && shortage.since.id >= id)
      this.shortages.set(node, { ...shortage, since: cause, cause });
  }

  private hasRecord(sender: Address, message: Message): boolean {
    if (this.owed.copies.order === undefined) return message.kind === 'copy';
    const value = this.records.get(sender)?.value;
    return value === undefined || mentions(message, value);
  }

  private updateShortages(event: Parameters<OwedCopies['on']>[0]): void {
    const { owed, key, shortages } = this;
    const replicas = owed.copies.liveReplicas(key);
    owed.on(event);
    const lacking = owed.copies.keys.has(key) ? this.findLacking(owed, key, event.time) : [];
    for (const node of shortages.keys()) if (!lacking.includes(node)) shortages.delete(node);
    for (const node of lacking) {
      if (shortages.has(node)) continue;
      const rewrite = this.rewrites.findLast((each) => each.node === node);
      const isOwnDoing = event.kind !== 'completed' && rewrite?.time === event.time;
      const cause = !replicas.includes(node) ? this.lifecycle : isOwnDoing ? rewrite : undefined;
      const holders = owed.writes.has(key) ? owed.holders(key) : owed.copies.holders(key);
      shortages.set(node, { since: cause ?? { id: event.id, time: event.time }, holders, cause });
    }
  }
}

/** A store's messages have no known form, so the key may be anywhere in them, or be a property name. */
function mentions(value: unknown, key: string): boolean {
  if (typeof value !== 'object' || value === null) return value === key;
  return Object.entries(value).some(
    ([name, each]) =>
      name !== 'kind' && ((name === key && !Array.isArray(value)) || mentions(each, key)),
  );
}
