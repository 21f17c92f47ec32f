/**
 * Counts the copies of a key that faults have destroyed, but that a node may still rely on. A node that
 * has had a confirmation cannot know better until its view reports the failure.
 */

import type { Address } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import { VIEW_CHANGES } from './views';

interface Loss {
  readonly time: number;
  /** The tick at which each node learned of it. */
  readonly learned: Map<Address, number>;
}

export class UnknownLosses {
  /** The failures of each node, oldest first. */
  private readonly failures = new Map<Address, Loss[]>();
  /** For each key, the latest failure in which each node lost it. */
  private readonly losses = new Map<string, Map<Address, Loss>>();
  private readonly startedAt = new Map<Address, number>();

  on(event: EventView): void {
    const { node, time } = event;
    if (event.kind === 'started') this.startedAt.set(node, time);
    else if (hasKind(event, VIEW_CHANGES))
      for (const { learned } of this.failures.get(event.data.member) ?? [])
        learned.getOrInsert(node, time);
  }

  /** Notes that a node has gone down with some keys. */
  add(node: Address, time: number, keys: readonly { readonly key: string }[]): void {
    if (keys.length === 0) return;
    const loss = { time, learned: new Map<Address, number>() };
    this.failures.getOrInsert(node, []).push(loss);
    for (const { key } of keys)
      this.losses.getOrInsertComputed(key, () => new Map()).set(node, loss);
  }

  /** Returns how many copies were lost while a node ran, and not known to it before a tick. */
  count(key: string, node: Address, tick: number): number {
    const startedAt = this.startedAt.get(node)!;
    return [...(this.losses.get(key) ?? [])].filter(
      ([holder, { time, learned }]) =>
        holder !== node && time >= startedAt && (learned.get(node) ?? Infinity) >= tick,
    ).length;
  }
}
