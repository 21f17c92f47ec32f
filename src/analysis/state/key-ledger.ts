/**
 * Knows the writes of one key of a transparent store, and which nodes hold each. The store's versions
 * are unknown, so a copy counts for every write that it can outrank: one that began before the copy's
 * own write ended, or within the clock skew of that.
 */

import type { RequestKey } from '../../history/request-key';
import type { Address } from '../../host/base/address';
import { compactValue } from './compact-value';

/** A value, or undefined for a tombstone. */
export type Content = string | undefined;

/** The attempts to write one content. A copy may stem from any of them. */
interface Attempts {
  count: number;
  /** The number in progress. One with an unknown outcome never ends. */
  open: number;
  endedAt: number;
  /** The earliest tick at which one expires, by correct clocks. */
  expiresAt: number;
  /** When each request was first attempted. Its retries may keep that version. */
  readonly starts: Map<RequestKey, number>;
}

interface Holding {
  /** Undefined if the node has no record of the key. */
  copy: { readonly content: Content } | undefined;
  /** The record before the latest change, and the tick of that change. */
  previous: Holding['copy'];
  changedAt: number;
  /** The copies that faults have destroyed, and when. */
  readonly lost: Map<Content, number>;
  /** The last ticks at which the node ceased to have a tombstone, and at which it dropped one. */
  tombstoneUntil: number;
  purgedAt: number;
}

/** An acknowledged write. */
export interface Owed {
  readonly start: number;
  /** The nodes that its coordinator took for replicas, and how many it knew at the least. */
  readonly replicas: readonly Address[];
  readonly fewestReplicas: number;
}

export class KeyLedger {
  private readonly writes = new Map<Content, Attempts>();
  private readonly expiring = new Set<Attempts>();
  private readonly holdings = new Map<Address, Holding>();

  begin(content: Content, request: RequestKey, time: number, ttlTicks: number): void {
    const attempts = this.writes.getOrInsertComputed(compactValue(content), () => ({
      count: 0,
      open: 0,
      endedAt: 0,
      expiresAt: Infinity,
      starts: new Map(),
    }));
    attempts.count++;
    attempts.open++;
    attempts.starts.getOrInsert(request, time);
    if (ttlTicks === 0) return;
    attempts.expiresAt = Math.min(attempts.expiresAt, time + ttlTicks);
    this.expiring.add(attempts);
  }

  /** Ends an attempt whose outcome is known. Returns when its request was first attempted. */
  end(content: Content, request: RequestKey, time: number): number {
    const attempts = this.writes.get(compactValue(content))!;
    attempts.open--;
    attempts.endedAt = time;
    return attempts.starts.get(request)!;
  }

  change(node: Address, held: Holding['copy'], time: number): void {
    const copy = held && { ...held, content: compactValue(held.content) };
    const holding = this.holdings.getOrInsertComputed(node, () => ({
      copy: undefined,
      previous: undefined,
      changedAt: 0,
      lost: new Map(),
      tombstoneUntil: -Infinity,
      purgedAt: -Infinity,
    }));
    if (isTombstone(holding.copy)) {
      holding.tombstoneUntil = time;
      if (copy === undefined) holding.purgedAt = time;
    }
    Object.assign(holding, { copy, previous: holding.copy, changedAt: time });
    // A node answers again for a copy that it has regained, unless an older one looks the same.
    if (copy && this.writes.get(copy.content)?.count === 1) holding.lost.delete(copy.content);
  }

  /** A node that leaves loses its copy anyway, so what it dropped in the same tick is lost too. */
  onDown(node: Address, time: number): void {
    const holding = this.holdings.get(node);
    if (holding === undefined) return;
    const { copy, previous, changedAt, lost } = holding;
    for (const each of [copy, changedAt === time ? previous : undefined])
      if (each) lost.set(each.content, time);
    if (isTombstone(copy)) holding.tombstoneUntil = time;
    holding.copy = undefined;
  }

  /** Returns the nodes that hold a write or would without the faults, in ascending order. */
  holders({ start, replicas }: Owed, skew: number): Address[] {
    const from = start - skew;
    const nodes = new Set([...replicas, ...this.holdings.keys()]);
    const holds = (node: Address) => {
      const { copy, lost = [], purgedAt = -Infinity } = this.holdings.get(node) ?? {};
      const mayLack = replicas.includes(node) || purgedAt >= from;
      if ((copy !== undefined || mayLack) && this.endsFrom(copy?.content, from)) return true;
      return [...lost].some(([content, time]) => time >= from && this.endsFrom(content, from));
    };
    return [...nodes].filter(holds).sort((a, b) => a - b);
  }

  /** Whether the write, or one that can outrank it, may have expired. */
  mayHaveExpired({ start }: Owed, skew: number, now: number): boolean {
    return this.expiring
      .values()
      .some((each) => each.expiresAt <= now + skew && endOf(each) >= start - skew);
  }

  /** Whether the write is a delete, or a delete can outrank it. */
  mayBeDeleted({ start }: Owed, skew: number): boolean {
    return this.endsFrom(undefined, start - skew);
  }

  /** Whether a node has dropped the write's tombstone, and as many nodes as it has replicas had it. */
  isPurged({ start, fewestReplicas }: Owed, skew: number): boolean {
    const from = start - skew;
    const had = [...this.holdings.values()].filter(
      ({ copy, tombstoneUntil }) => isTombstone(copy) || tombstoneUntil >= from,
    );
    return had.length >= fewestReplicas && had.some(({ purgedAt }) => purgedAt >= from);
  }

  private endsFrom(content: Content, tick: number): boolean {
    const attempts = this.writes.get(content);
    return attempts !== undefined && endOf(attempts) >= tick;
  }
}

function endOf({ open, endedAt }: Attempts): number {
  return open > 0 ? Infinity : endedAt;
}

function isTombstone(copy: Holding['copy']): boolean {
  return copy !== undefined && copy.content === undefined;
}
