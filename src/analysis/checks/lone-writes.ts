/**
 * Tracks uncontended client writes. A write is uncontended if no other write of its key was in
 * flight, ended without an acknowledgment, or had a TTL. Every attempt at an uncontended write must
 * replace the same previous value.
 */

import type { RequestName } from '../../history/request-id';
import type { CompletedEvent, InvokedEvent } from '../../node/store/store-events';

export class LoneWrites {
  /** In-flight writes by key. */
  private readonly open = new Map<string, Set<RequestName>>();
  /** Keys whose replicas may disagree. */
  private readonly uncertain = new Set<string>();
  private readonly lone = new Set<RequestName>();

  has(name: RequestName): boolean {
    return this.lone.has(name);
  }

  /**
   * Marks the key as uncertain after a write with a TTL, or after a scripted write, which has no
   * `answered` event to mark its end.
   */
  onInvoked({ client, key, options }: Pick<InvokedEvent, 'client' | 'key' | 'options'>): void {
    if (client !== 0 && (options?.ttlTicks ?? 0) === 0) return;
    this.uncertain.add(key);
    for (const other of this.open.get(key) ?? []) this.lone.delete(other);
  }

  onAsked(name: RequestName, { key }: Pick<CompletedEvent, 'key'>): void {
    const others = this.open.get(key) ?? new Set();
    this.open.set(key, others);
    if (others.size === 0 && !this.uncertain.has(key)) this.lone.add(name);
    for (const other of others) this.lone.delete(other);
    others.add(name);
  }

  onAnswered(name: RequestName, { key, outcome }: Pick<CompletedEvent, 'key' | 'outcome'>): void {
    if (outcome !== 'ok') this.uncertain.add(key);
    const others = this.open.get(key);
    others?.delete(name);
    if (others?.size === 0) this.open.delete(key);
  }

  forget(name: RequestName): void {
    this.lone.delete(name);
  }
}
