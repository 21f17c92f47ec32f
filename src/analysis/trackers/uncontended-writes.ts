/**
 * Tracks uncontended client writes. A write is uncontended if it overlaps no other write of its
 * key, every earlier write of the key was acknowledged, and none had a TTL. All retries of an
 * uncontended write must report the same previous value.
 */

import type { RequestKey } from '../../history/request-key';
import type {
  StoreCompletedEvent,
  StoreInvokedEvent,
} from '../../hash-table/messages/store-events';

export class UncontendedWrites {
  /** In-flight writes by key. */
  private readonly inFlight = new Map<string, Set<RequestKey>>();
  /** Keys whose replicas may disagree, so that no later write of them counts as uncontended. */
  private readonly uncertain = new Set<string>();
  private readonly uncontended = new Set<RequestKey>();

  has(name: RequestKey): boolean {
    return this.uncontended.has(name);
  }

  /**
   * Stops treating writes of a key as uncontended once the key is written with a TTL or directly by
   * the scenario. A write by the scenario has no client response, so this tracker cannot tell when
   * it ends.
   */
  onInvoked({ client, key, options }: Pick<StoreInvokedEvent, 'client' | 'key' | 'options'>): void {
    if (client !== 0 && (options?.ttlTicks ?? 0) === 0) return;
    this.uncertain.add(key);
    for (const other of this.inFlight.get(key) ?? []) this.uncontended.delete(other);
  }

  onAsked(name: RequestKey, { key }: Pick<StoreCompletedEvent, 'key'>): void {
    const others = this.inFlight.getOrInsertComputed(key, () => new Set());
    if (others.size === 0 && !this.uncertain.has(key)) this.uncontended.add(name);
    for (const other of others) this.uncontended.delete(other);
    others.add(name);
  }

  onAnswered(
    name: RequestKey,
    { key, outcome }: Pick<StoreCompletedEvent, 'key' | 'outcome'>,
  ): void {
    if (outcome !== 'ok') this.uncertain.add(key);
    const others = this.inFlight.get(key);
    others?.delete(name);
    if (others?.size === 0) this.inFlight.delete(key);
  }

  forget(name: RequestKey): void {
    this.uncontended.delete(name);
  }
}
