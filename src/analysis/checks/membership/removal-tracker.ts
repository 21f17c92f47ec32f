/** Tracks which nodes removed a given node (the subject) from their views, and when. */

import type { Address } from '../../../host/base/address';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { InitialViews } from './initial-views';

export class RemovalTracker implements EventSink {
  readonly kinds = [
    'started',
    'crashed',
    'stopped',
    'knewAll',
    'joined',
    'returned',
    'removed',
    'left',
  ] as const;
  /** The tick at which the tracked node failed; undefined if it never failed or has restarted. */
  failedAt: number | undefined;
  /** Live nodes that have had the tracked node in their membership views. */
  readonly observers = new Set<Address>();
  /**
   * The tick at which each observer removed the tracked node from its view, including false
   * removals. The entry is deleted if the observer adds the node back.
   */
  readonly removedAt = new Map<Address, number>();

  private readonly first = new InitialViews();

  constructor(private readonly subject: Address) {}

  on({ kind, node, time, data }: ViewFor<RemovalTracker>): void {
    if (kind === 'started' || kind === 'crashed' || kind === 'stopped')
      this.onLifecycle(kind, node, time);
    else if (kind === 'knewAll') {
      for (const observer of this.first.addTo(this.subject, node)) this.onKnown(observer);
    } else if (data.member === this.subject && node !== this.subject) {
      this.observers.add(node);
      if (kind === 'removed' || kind === 'left') this.removedAt.set(node, time);
      else this.removedAt.delete(node);
    }
  }

  private onKnown(observer: Address): void {
    if (observer !== this.subject) this.observers.add(observer);
  }

  private onLifecycle(kind: string, node: Address, time: number): void {
    if (node !== this.subject) {
      this.observers.delete(node);
      this.removedAt.delete(node);
      return;
    }
    this.failedAt = kind === 'started' ? undefined : time;
    // When the tracked node fails, stop waiting for observers that had already removed it by
    // mistake, because they will not remove it again.
    if (kind === 'started') return;
    for (const observer of this.removedAt.keys()) this.observers.delete(observer);
    this.removedAt.clear();
  }
}
